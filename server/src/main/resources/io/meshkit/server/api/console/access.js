// Who may do what, and whether somebody may do one thing.

import {html} from './lit-html.js';
import {button} from './action.js';
import {activities, CHANGES, choicesOf, inWords, READS} from './activities.js';
import {Answer} from './answer.js';
import {may, post} from './api.js';
import {clock, plural, principalOf, shell, span, who} from './format.js';
import {heading, linkTo} from './parts.js';
import {canAll, pathIfAllowed} from './rights.js';
import {limitsOf} from './sentences.js';
import {redraw} from './shell.js';

const bindings = new Answer(pathIfAllowed('ListBindings', 'meshkit/access/bindings?pageSize=500&withSummaries=true'));
const roles = new Answer(pathIfAllowed('ListRoles', 'meshkit/access/roles?pageSize=500'));
const tokens = new Answer(pathIfAllowed('ListTokens', 'meshkit/access/tokens?pageSize=500&withSummaries=true'));

/** The tokens of a principal that have not expired. */
const tokensOf = principal => (tokens.value?.tokens ?? []).filter(each => each.principal === principal && !tokens.value.summaries?.byId[each.id]?.outOfService);

const canI = question => post('meshkit/access/can-i', {withKnownGroups: !question.groups, ...question});

/** The submitted form. It is asked again while it is shown, because rights change. */
let asked = '';
const answer = new Answer(() => asked, undefined, fields => check(JSON.parse(fields)));

/** An auditor reads the history with another call, which leaves out the contents of the records. */
async function check(question) {
  const found = await canI(question);
  const heads = question.verb === 'ListAudit' && !found.allowed && await canI({...question, verb: 'ListAuditHeads'});
  return heads?.allowed ? {...heads, limit: 'without the contents of records, '} : found;
}

function setAsked(value) {
  asked = value;
  redraw();
}

function ask(event) {
  event.preventDefault();
  const fields = [...new FormData(event.target)].map(([name, value]) => [name, name === 'principal' ? principalOf(value.trim()) : value.trim()]);
  answer.forget();
  setAsked(JSON.stringify(Object.fromEntries(fields)));
}

const verdict = ({problem, allowed, reason, bindings: by, requirements, scope, limit = ''}) => (problem
  ? html`<p class="problem">${problem.message}</p>`
  : html`
    <p><b class=${allowed ? 'good' : 'bad'}>${allowed ? 'Yes' : 'No'}</b>, ${allowed ? `${limit}by ${by.join(', ')}` : inWords(reason)} <span class="soft">(needs ${scope})</span></p>
    ${requirements.map(each => html`<p>The policy ${each.policy} requires ${each.detail}.</p>`)}`);

const question = me => html`
  <section><h2>Check access</h2>
    <form class="fields" @submit=${ask} @input=${() => setAsked('')}>
      <label class="double">Action <select name="verb">${choicesOf([...CHANGES, ...READS]).map(([verb, title]) => html`<option value=${verb}>${title}</option>`)}</select></label>
      ${me.rights.some(right => right.scope === 'admin') ? html`<label>Principal <input name="principal" placeholder="you" spellcheck="false"></label>` : ''}
      <label>Record <input name="name" placeholder="any" spellcheck="false"></label>
      <label>Cluster <input name="clusterId" placeholder="any" spellcheck="false"></label>
      <label>Namespace <input name="namespace" placeholder="any" spellcheck="false"></label>
      <button type="submit" class="main">Check</button>
    </form>
    <div aria-live="polite">${answer.look() || answer.problem ? verdict({...answer.value, problem: answer.problem}) : ''}</div>
  </section>`;

const where = each => html`${limitsOf(each) || 'everywhere'}${each.verbs.length ? html`<div class="soft">May only ${activities(each.verbs)}</div>` : ''}`;

/** The server decides what has expired. If the browser's clock disagrees with it, the time itself is shown. */
function end(time, summary) {
  if (!time) {
    return 'never';
  }
  const seconds = (new Date(time) - Date.now()) / 1000;
  if (summary?.outOfService) {
    return html`<span class="bad" title=${time}>${summary.state} ${seconds <= -1 ? `${span(-seconds)} ago` : `at ${clock(time)}`}</span>`;
  }
  return html`<span class=${seconds < 7 * 86_400 ? 'bad' : ''} title=${time}>${seconds >= 1 ? `in ${span(seconds)}` : `at ${clock(time)}`}</span>`;
}

const rightsList = rights => rights.map(right => html`<div>mesh.${right.scope} ${limitsOf(right) ? 'for ' : ''}${where(right)}</div>`);

const mine = me => html`
  <section><h2>You</h2>
    <dl>
      <dt>Name</dt><dd class="long">${me.principal}</dd>
      <dt>Credential</dt><dd>${me.method} <span class="soft long">${me.credentialId}</span></dd>
      <dt>Ends</dt><dd>${end(me.expiresAt)}</dd>
      <dt>Rights</dt><dd>${rightsList(me.rights)}</dd>
    </dl>
  </section>`;

const problemOf = each => (each.problem ? html`<p class="problem">${each.problem.message}</p>` : '');

const more = (each, command) => (each.value?.nextCursor ? html`<p class="soft">There are more. To list all, run <code>omnirelay mesh access ${command} list</code>.</p>` : '');

/** What a principal or a group has apart from the binding or the token with this id. */
function remains({id, principal, group}, rights) {
  const others = rights.filter(right => right.binding !== id);
  const valid = tokensOf(principal).filter(each => each.id !== id);
  return html`
    <p>${group ? `The members of ${who(group)} keep, as its members` : `${who(principal)} keeps`}:</p>
    <dl>
      <dt>Rights</dt><dd>${others.length ? rightsList(others) : 'none'}</dd>
      ${principal ? html`<dt>Tokens</dt><dd>${valid.length ? plural(valid.length, 'valid token') : 'none'}</dd>` : ''}
    </dl>
    ${principal?.includes(':') ? html`<p class="soft">Its certificates stay valid, and an identity provider may put it into further groups. To end all of its access, run
      <code>${shell(['omnirelay', 'mesh', 'access', 'end', principal])}</code>.</p>` : ''}`;
}

/** @param kind bindings or tokens */
const revocation = (kind, verb, record, effect) => button({
  isAllowed: may(verb, {}, redraw) ?? false,
  label: record.blocked ? 'Unblock' : 'Revoke',
  title: record.blocked ? `Unblock ${who(record.principal)}` : `Revoke ${effect}`,
  method: 'DELETE',
  subject: record.id,
  // A token's record changes whenever it is used, and its id is never used again.
  before: kind === 'bindings' ? record : undefined,
  path: `meshkit/access/${kind}/${encodeURIComponent(record.id)}`,
  load: () => canI({verb: 'WhoAmI', ...(record.group ? {principal: `a member of ${record.group}`, groups: [record.group]} : {principal: record.principal})}),
  preview: (tried, {rights}) => (record.blocked ? html`<p>Its credentials are accepted again, with the rights of their groups.</p>` : remains(record, rights)),
  command: ['mesh', 'access', kind, 'delete', record.id],
  after: () => [bindings, tokens, answer].forEach(each => each.fetch()),
});

const actionsHead = html`<th><span class="hidden">Actions</span></th>`;

function granted() {
  const found = bindings.look()?.bindings;
  return !canAll('ListBindings') ? '' : html`
    <section class="whole"><h2>Who has which role</h2>${problemOf(bindings)}
      ${found ? html`
        <table class="list stacked"><thead><tr><th>Who</th><th>Role</th><th>Where</th><th>Ends</th><th class="wide">Given</th>${actionsHead}</tr></thead>
          <tbody>${found.toSorted((a, b) => (a.principal ?? a.group).localeCompare(b.principal ?? b.group)).map(each => html`
            <tr><td class="long who" title=${each.principal ?? each.group}>${each.group ? 'group ' : ''}${who(each.principal ?? each.group)}</td><td>${each.blocked ? 'blocked' : each.role}</td><td>${where(each)}</td><td class="time">${end(each.expiresAt, bindings.value.summaries?.byId[each.id])}</td>
              <td class="wide">${linkTo('audit', {kind: 'binding', name: each.id}, clock(each.meta.updatedAt))}</td>
              <td class="actions">${revocation('bindings', 'RevokeAccess', each, `${each.role} from ${who(each.principal ?? each.group)}`)}</td></tr>`)}</tbody></table>` : ''}
      ${more(bindings, 'bindings')}
    </section>`;
}

function issued() {
  const found = tokens.look()?.tokens;
  return !canAll('ListTokens') ? '' : html`
    <section class="whole"><h2>Tokens</h2>${problemOf(tokens)}
      ${found ? html`
        <table class="list stacked"><thead><tr><th>Who</th><th>Id</th><th>Ends</th><th>Last used</th><th class="wide">Batch</th>${actionsHead}</tr></thead>
          <tbody>${found.map(each => html`
            <tr><td class="long who" title=${each.principal}>${who(each.principal)}</td><td class="long who">${each.id}</td><td class="time">${end(each.expiresAt, tokens.value.summaries?.byId[each.id])}</td><td>${clock(each.lastUsedAt) || 'never'}</td><td class="wide">${each.batchId}</td>
              <td class="actions">${revocation('tokens', 'RevokeToken', each, `token ${each.id} of ${who(each.principal)}`)}</td></tr>`)}</tbody></table>` : ''}
      ${more(tokens, 'tokens')}
    </section>`;
}

function made() {
  const found = roles.look()?.roles;
  return found?.length ? html`
    <section><h2>Custom roles</h2>
      <dl>${found.map(role => html`<dt>${role.name}</dt><dd>${role.permissions.map(each => html`
        <div>mesh.${each.scope}${each.verbs.length ? `: ${activities(each.verbs)}` : ''}</div>`)}<span class="soft">${role.description}</span></dd>`)}</dl>
    </section>` : '';
}

export default {
  title: 'Access',
  answers: [bindings, roles, tokens, answer],

  closed() {
    asked = '';
  },

  draw: (live, me) => html`
    ${heading('Access')}
    <div class="columns">${mine(me)}${question(me)}${made()}</div>
    ${granted()}
    ${issued()}`,
};
