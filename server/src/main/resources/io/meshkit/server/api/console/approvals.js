// Changes that wait for somebody else's consent.

import {html} from './lit-html.js';
import {button} from './action.js';
import {activity} from './activities.js';
import {Answer} from './answer.js';
import {query} from './api.js';
import {clock, who} from './format.js';
import {heading, linkTo} from './parts.js';
import {place, replace} from './shell.js';

const SHOWN = 50;
const search = () => place().parameters.q ?? '';
const approvals = new Answer(() => `meshkit/approvals?${query({search: search(), pageSize: SHOWN})}`, 1000);

const request = ({requester, verb}) => `${who(requester)} asks to ${activity(verb)}`;

const decision = (approval, label, effect) => ({
  verb: `${label}Mutation`,
  on: {},
  label,
  title: `${label} ${approval.id}`,
  path: `meshkit/approvals/${encodeURIComponent(approval.id)}:${label.toLowerCase()}`,
  preview: () => html`<p>${effect}</p><p><b>${request(approval)}</b></p><pre>${approval.mutation}</pre>`,
  command: ['mesh', 'approvals', label.toLowerCase(), approval.id],
});

function card(approval, me) {
  const {id, requester, approvedBy: votes, approvalsRequired: required} = approval;
  const isMine = requester === me.principal;
  const mayVote = !isMine && !votes.some(vote => vote.principal === me.principal);
  return html`
    <section class="approval">
      <h2>${request(approval)}: ${linkTo('audit', {kind: 'approval', name: id}, id)}</h2>
      <pre>${approval.mutation}</pre>
      <dl>
        <dt>Requested by</dt><dd title=${requester}>${isMine ? 'you' : who(requester)}</dd>
        <dt>Policies</dt><dd>${approval.policies.join(', ')}</dd>
        <dt>Approvals</dt><dd><span class=${votes.length >= required ? 'good' : ''}>${votes.length} of ${required}</span>${votes.map(vote => html`
          <div title=${vote.principal}>${who(vote.principal)} <span class="soft">${clock(vote.at)}</span> ${vote.reason}</div>`)}</dd>
        <dt>Ends</dt><dd>${clock(approval.expiresAt)}</dd>
      </dl>
      ${isMine && votes.length >= required ? html`<p>Submit the change again, with the same reason and ticket and the approval ${id}.</p>` : ''}
      <div class="actions">
        ${mayVote ? button(decision(approval, 'Approve', `You allow ${who(requester)} to apply exactly this change, once:`)) : ''}
        ${button(decision(approval, 'Reject', 'The request is removed, and this change is not applied:'))}
      </div>
    </section>`;
}

export default {
  title: 'Approvals',
  answers: [approvals],

  draw(live, me) {
    const found = approvals.look();
    return html`
      ${heading('Approvals')}
      <div class="filters">
        <input type="search" aria-label="Search" placeholder="Part of an id or a change" .value=${search()} @input=${e => replace({q: e.target.value})}>
      </div>
      ${approvals.problem ? html`<p class="problem" role="alert">${approvals.problem.message}</p>` : ''}
      ${found?.approvals.length === 0 ? html`<p class="soft">${search() ? 'No approval matches.' : 'No changes are waiting for approval.'}</p>` : ''}
      <div class="columns">${found?.approvals.map(each => card(each, me))}</div>
      ${found?.nextCursor ? html`<p class="soft">There are more than these ${SHOWN}: search for yours.</p>` : ''}`;
  },
};
