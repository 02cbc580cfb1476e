// Who may do what, and whether somebody may do one thing.

import {html} from './lit-html.js';
import {activities, CHANGES, choicesOf, inWords, READS} from './activities.js';
import {Answer} from './answer.js';
import {post} from './api.js';
import {clock, span, who} from './format.js';
import {heading, linkTo} from './parts.js';
import {canAll, pathIfAllowed} from './rights.js';
import {limitsOf} from './sentences.js';
import {redraw} from './shell.js';

const bindings = new Answer(pathIfAllowed('ListBindings', 'meshkit/access/bindings?pageSize=500&withSummaries=true'));
const roles = new Answer(pathIfAllowed('ListRoles', 'meshkit/access/roles?pageSize=500'));
const tokens = new Answer(pathIfAllowed('ListTokens', 'meshkit/access/tokens?pageSize=500&withSummaries=true'));

let answer = null;

async function ask(event) {
  event.preventDefault();
  const fields = [...new FormData(event.target)].map(([name, value]) => [name, value.trim()]);
  try {
    answer = await post('meshkit/access/can-i', Object.fromEntries(fields));
  } catch (problem) {
    answer = {problem};
  }
  redraw();
}

const verdict = ({problem, allowed, reason, bindings: by, requirements, scope}) => (problem
  ? html`<p class="problem">${problem.message}</p>`
  : html`
    <p><b class=${allowed ? 'good' : 'bad'}>${allowed ? 'Yes' : 'No'}</b>, ${allowed ? `by ${by.join(', ')}` : inWords(reason)} <span class="soft">(needs ${scope})</span></p>
    ${requirements.map(each => html`<p>${each.policy}: ${each.detail}</p>`)}`);

const question = me => html`
  <section><h2>Check access</h2>
    <form class="fields" @submit=${ask}>
      <label class="double">Action <select name="verb">${choicesOf([...CHANGES, ...READS]).map(([verb, title]) => html`<option value=${verb}>${title}</option>`)}</select></label>
      ${me.rights.some(right => right.scope === 'admin') ? html`<label>Principal <input name="principal" placeholder="you" spellcheck="false"></label>` : ''}
      <label>Record <input name="name" placeholder="any" spellcheck="false"></label>
      <label>Cluster <input name="clusterId" placeholder="any" spellcheck="false"></label>
      <label>Namespace <input name="namespace" placeholder="any" spellcheck="false"></label>
      <button type="submit" class="main">Check</button>
    </form>
    <div aria-live="polite">${answer ? verdict(answer) : ''}</div>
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

const mine = me => html`
  <section><h2>You</h2>
    <dl>
      <dt>Name</dt><dd class="long">${me.principal}</dd>
      <dt>Credential</dt><dd>${me.method} <span class="soft long">${me.credentialId}</span></dd>
      <dt>Ends</dt><dd>${end(me.expiresAt)}</dd>
      <dt>Rights</dt><dd>${me.rights.map(right => html`<div>mesh.${right.scope} ${limitsOf(right) ? 'for ' : ''}${where(right)}</div>`)}</dd>
    </dl>
  </section>`;

const problemOf = each => (each.problem ? html`<p class="problem">${each.problem.message}</p>` : '');

function granted() {
  const found = bindings.look()?.bindings;
  return !canAll('ListBindings') ? '' : html`
    <section class="whole"><h2>Who has which role</h2>${problemOf(bindings)}
      ${found ? html`
        <table class="list"><thead><tr><th>Who</th><th>Role</th><th>Where</th><th>Ends</th><th class="wide">Given</th></tr></thead>
          <tbody>${found.toSorted((a, b) => (a.principal ?? a.group).localeCompare(b.principal ?? b.group)).map(each => html`
            <tr><td class="long who" title=${each.principal ?? each.group}>${each.group ? 'group ' : ''}${who(each.principal ?? each.group)}</td><td>${each.role}</td><td>${where(each)}</td><td class="time">${end(each.expiresAt, bindings.value.summaries?.byId[each.id])}</td>
              <td class="wide">${linkTo('audit', {kind: 'binding', name: each.id}, clock(each.meta.updatedAt))}</td></tr>`)}</tbody></table>` : ''}
    </section>`;
}

function issued() {
  const found = tokens.look()?.tokens;
  return !canAll('ListTokens') ? '' : html`
    <section class="whole"><h2>Tokens</h2>${problemOf(tokens)}
      ${found ? html`
        <table class="list"><thead><tr><th>Who</th><th>Id</th><th>Ends</th><th>Last used</th><th class="wide">Batch</th></tr></thead>
          <tbody>${found.map(each => html`
            <tr><td class="long who" title=${each.principal}>${who(each.principal)}</td><td class="long who">${each.id}</td><td class="time">${end(each.expiresAt, tokens.value.summaries?.byId[each.id])}</td><td>${clock(each.lastUsedAt) || 'never'}</td><td class="wide">${each.batchId}</td></tr>`)}</tbody></table>` : ''}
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
  answers: [bindings, roles, tokens],

  reset() {
    answer = null;
  },

  draw: (live, me) => html`
    ${heading('Access')}
    <div class="columns">${mine(me)}${question(me)}${made()}</div>
    ${granted()}
    ${issued()}`,
};
