// Changes that wait for somebody else's consent.

import {html} from './lit-html.js';
import {button} from './action.js';
import {activity, inWords} from './activities.js';
import {Answer} from './answer.js';
import {get, post} from './api.js';
import {changedRecords} from './change.js';
import {numbersOf, pathOf as documentPath} from './content.js';
import {dropDraftOf} from './drafts.js';
import {clock, person, plural} from './format.js';
import {heading, linkTo} from './parts.js';
import {rejection, reviewsPath} from './requests.js';
import {canAll} from './rights.js';
import {announce, place, redraw, replace} from './shell.js';
import {Submission} from './submission.js';

const search = () => place().parameters.q ?? '';
const reviews = new Answer(() => reviewsPath({search: search(), withChanges: true}), 1000);

const purgeIn = ({changes}) => changes.find(change => change.after?.configPurge)?.after.configPurge;

/** The versions of the documents that would be purged, by name, because a purge knows only their revisions. */
const histories = new Answer(
    () => [...new Set(reviews.look()?.reviews.map(each => purgeIn(each)?.name).filter(Boolean))].join(' '), 1000,
    async names => new Map(await Promise.all(names.split(' ').map(async name => [name, await versionsOf(name)]))));

/** A document that was deleted long ago has none. */
const versionsOf = name => get(`${documentPath(name)}/history?withCandidates=true`)
    .then(({versions}) => versions.toReversed(), problem => (problem.status === 404 ? [] : Promise.reject(problem)));

function purgeReview(purge) {
  const versions = histories.look()?.get(purge.name);
  return html`
    <h3 class="long">Purge of ${linkTo('config', {name: purge.name}, purge.name)}</h3>
    ${versions ? html`
      <dl>
        <dt>Versions that would lose their content</dt><dd>${numbersOf(purge, versions).join(', ') || 'none that the history lists'}</dd>
        <dt>Versions that would keep it</dt><dd>${numbersOf(purge, versions, false).join(', ') || 'none'}</dd>
      </dl>
      ${purge.revisions.some(({first}) => versions.every(each => first < each.revision))
        ? html`<p>It also covers any older versions that the history no longer lists.</p>` : ''}`
    : html`<p class="soft">${histories.problem?.message ?? '…'}</p>`}`;
}

/** The attempts to apply each request, by its id. */
const submissions = new Map();

const pathOf = (id, word) => `meshkit/approvals/${encodeURIComponent(id)}:${word}`;

const request = ({requester, requesterName, verb}) => `${person(requester, requesterName)} asks to ${activity(verb)}`;

/** The registry sends no changes to a viewer who could not make them, or if they cannot be made at all. */
const content = ({approval, changes, problem}) => html`
  ${problem ? html`<p class="problem">${['REVISION_MISMATCH', 'ALREADY_EXISTS'].includes(problem.code)
    ? 'The record has changed since this was requested, so it cannot be applied. Reject it, and request the change again.'
    : `This change would now be refused: ${inWords(problem.message)}`}</p>` : ''}
  ${purgeIn({changes}) ? purgeReview(purgeIn({changes})) : changes.length ? changedRecords(changes) : html`<pre>${approval.mutation}</pre>`}`;

const decision = (review, label, isAllowed, effect) => ({
  isAllowed,
  label,
  title: `${label} ${review.approval.id}`,
  path: pathOf(review.approval.id, label.toLowerCase()),
  preview: () => html`<p>${effect}</p><p><b>${request(review.approval)}</b></p>${content(review)}`,
  command: ['mesh', 'approvals', label.toLowerCase(), review.approval.id],
  after: () => reviews.fetch(),
});

async function apply(id) {
  const submission = submissions.get(id) ?? submissions.set(id, new Submission()).get(id);
  const sending = submission.send(key => post(pathOf(id, 'apply'), {}, key));
  redraw();
  const result = (await sending)?.result;
  if (result) {
    dropDraftOf(id);
    announce(`Applied ${id}: ${result.changed ? `revision ${result.revision}` : 'nothing changed'}`);
  }
  reviews.fetch();
}

const failure = ([id, {problem, isUncertain, isBusy}]) => (problem ? html`
  <div class="problem" role="alert">
    <p>${isUncertain ? `It is unknown whether ${id} was applied. Send it again to find out; it is applied at most once.` : `${id} was not applied.`}</p>
    <p class="soft">${problem.message}</p>
    ${isUncertain ? html`<button type="button" ?disabled=${isBusy} @click=${() => apply(id)}>Send again</button>` : ''}
  </div>` : '');

function card(review, me) {
  const {approval, approvalsMissing: missing} = review;
  const {id, requester, requesterName, approvedBy: votes} = approval;
  const isMine = requester === me.principal;
  return html`
    <section class="approval">
      <h2 class="long">${request(approval)}: ${linkTo('audit', {kind: 'approval', name: id}, id)}</h2>
      ${content(review)}
      <dl>
        <dt>Requested by</dt><dd title=${requester}>${isMine ? 'you' : person(requester, requesterName)}</dd>
        ${review.reason ? html`<dt>Reason</dt><dd>${review.reason}</dd>` : ''}
        ${review.changeTicket ? html`<dt>Ticket</dt><dd>${review.changeTicket}</dd>` : ''}
        <dt>Policies</dt><dd>${approval.policies.join(', ')}</dd>
        <dt>State</dt><dd>${review.problem ? html`<span class="bad">Cannot be applied now</span>` : missing ? `Needs ${plural(missing, 'more approval')}` : html`<span class="good">Approved</span>`}</dd>
        ${votes.length ? html`<dt>Approved by</dt><dd>${votes.map(vote => html`
          <div title=${vote.principal}>${person(vote.principal, vote.name)} <span class="soft">${clock(vote.at)}</span> ${vote.reason}</div>`)}</dd>` : ''}
        <dt>Ends</dt><dd>${clock(approval.expiresAt)}</dd>
      </dl>
      ${isMine && !missing && !review.mayApply && !review.problem ? html`<p>Repeat the command that requested it, with <code>--approval ${id}</code>.</p>` : ''}
      ${!isMine && missing && review.mayReject && !review.mayApprove && !review.problem && !votes.some(vote => vote.principal === me.principal)
        ? html`<p class="soft long">Your approval would not count. The policy must list <code>${me.principal}</code> or one of your groups as an approver.</p>` : ''}
      <div class="actions">
        ${review.mayApply ? html`<button type="button" class="main" ?disabled=${submissions.get(id)?.isBusy} @click=${() => apply(id)}>Apply change</button>` : ''}
        ${button(decision(review, 'Approve', review.mayApprove, `You allow ${person(requester, requesterName)} to apply exactly this change, once:`))}
        ${button(decision(review, 'Reject', review.mayReject, 'The request is removed, and this change is not applied:'))}
      </div>
    </section>`;
}

export default {
  title: 'Approvals',
  answers: [reviews, histories],

  closed() {
    submissions.forEach(({isBusy, isUncertain}, id) => isBusy || isUncertain || submissions.delete(id));
  },

  draw(live, me) {
    const found = reviews.look();
    return html`
      ${heading('Approvals', !canAll('ListApprovals'))}
      <div class="filters">
        <input type="search" aria-label="Search" placeholder="Part of an id or a change" .value=${search()} @input=${e => replace({q: e.target.value})}>
      </div>
      ${reviews.problem ? html`<p class="problem" role="alert">${reviews.problem.message}</p>` : ''}
      ${[...submissions].map(failure)}
      ${found?.reviews.length === 0 ? html`<p class="soft">${search() ? 'No approval matches.' : 'No changes are waiting for approval.'}</p>` : ''}
      <div class="columns">${found?.reviews.map(each => card(each, me))}</div>
      ${found?.hasMore ? html`<p class="soft">There are more than these ${found.reviews.length}. Search for the one that you need.</p>` : ''}
      ${found?.rejections?.length ? html`
        <section><h2>Your rejected requests</h2><ul class="plain history">${found.rejections.map(each => html`<li>${rejection(each)}</li>`)}</ul></section>` : ''}`;
  },
};
