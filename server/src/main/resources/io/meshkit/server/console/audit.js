// The audit history: search, and each change with both sides.

import {html} from './lit-html.js';
import {sides} from './action.js';
import {get, query} from './api.js';
import {Answer} from './answer.js';
import {ago, clock, count, who} from './format.js';
import {linkWith, place, redraw, replace} from './shell.js';

const PAGE = 50;

/** Spans of time back from now, by what the address says. */
const SINCE = {'15m': [15, 'last 15 minutes'], '1h': [60, 'last hour'], '1d': [1440, 'last day'], '7d': [10_080, 'last 7 days']};

const since = word => (SINCE[word] ? new Date(Math.floor(Date.now() / 60_000 - SINCE[word][0]) * 60_000).toISOString() : '');

function filter() {
  const {actor, kind, name, verb, ticket, outcome} = place().parameters;
  return `meshkit/audit?${query({actor, kind, name: kind && name, verb, changeTicket: ticket, outcome, descending: true, pageSize: PAGE})}`;
}

/**
 * The listed entries, the cursor for older ones, and the revision up to which the list is complete. The time filter is
 * only named in the key, because its start changes every minute.
 */
const list = new Answer(() => `${filter()} ${place().parameters.time}`, undefined, read);

async function read() {
  const shown = list.value;
  const address = `${filter()}&${query({since: since(place().parameters.time)})}`;
  // Reading the list again would drop its older pages, or repeat a long search.
  if (shown && (shown.hasOlderPages || shown.entries.length < PAGE)) {
    const newer = await get(`${shown.address}&fromRevision=${shown.revision + 1}`).catch(() => null);
    if (newer && !newer.nextCursor) {
      const entries = [...newer.entries.filter(entry => entry.revision > shown.revision), ...shown.entries];
      return Object.assign(shown, {entries, revision: Math.max(shown.revision, newer.readInfo.revision)});
    }
  }
  return {address, ...await page(address, '')};
}

/** Skips empty pages, which the registry returns when it has scanned much of the history without a match. */
async function page(address, start) {
  const {asked} = list;
  let found = await get(`${address}&${query({cursor: start})}`);
  const {revision} = found.readInfo;
  while (found.entries.length === 0 && found.nextCursor && list.asked === asked) {
    found = await get(`${address}&${query({cursor: found.nextCursor})}`);
  }
  return {entries: found.entries, cursor: found.nextCursor, revision};
}

async function addOlder(shown) {
  const {asked} = list;
  const start = shown.cursor;
  try {
    const {entries, cursor} = await page(shown.address, start);
    if (list.asked === asked && shown.cursor === start) {
      list.set(Object.assign(shown, {entries: [...shown.entries, ...entries], cursor, hasOlderPages: true}));
      // That may have replaced a newer list.
      list.moved();
    }
  } catch (problem) {
    list.problem = problem;
  }
  redraw();
}

const what = entry => (entry.denied.length
  ? html`<span class="bad">refused</span> ${entry.denied.map(each => `${each.verb} ×${count(each.count)}`).join(', ')}`
  : `${entry.changes[0]?.kind ?? ''} ${entry.changes[0]?.name ?? ''}${entry.changes.length > 1 ? ` and ${entry.changes.length - 1} more` : ''}`);

const recordOf = side => (side ? Object.values(side)[0] : undefined);

const detail = entry => html`
  <aside class="side open" aria-labelledby="entry">
    <a class="close" href=${linkWith({revision: ''})}>Close</a>
    <h2 id="entry">${entry.verb || 'Refused attempts'}</h2>
    <dl>
      <dt>Revision</dt><dd>${count(entry.revision)}</dd>
      <dt>When</dt><dd>${clock(entry.time)} <span class="soft">${ago(entry.time)}</span></dd>
      <dt>Who</dt><dd class="long">${entry.actor}${entry.credential ? html` <span class="soft">by ${entry.credential}</span>` : ''}</dd>
      ${entry.reason ? html`<dt>Why</dt><dd>${entry.reason}</dd>` : ''}
      ${entry.changeTicket ? html`<dt>Ticket</dt><dd><a href=${linkWith({ticket: entry.changeTicket, revision: ''})}>${entry.changeTicket}</a></dd>` : ''}
    </dl>
    ${entry.denied.map(each => html`<p>${each.actor || 'several'}: ${each.verb}, ${count(each.count)} times until ${clock(each.lastAt)}<br><span class="soft">${each.message}</span></p>`)}
    ${entry.changes.slice(0, 20).map(change => html`
      <h3><a href=${linkWith({kind: change.kind, name: change.name, revision: entry.revision})}>${change.kind} ${change.name}</a></h3>
      ${sides(recordOf(change.before), recordOf(change.after))}`)}
    ${entry.changes.length > 20 ? html`<p class="soft">and ${entry.changes.length - 20} more records</p>` : ''}
  </aside>`;

const single = new Answer(() => place().view === 'audit' && place().parameters.revision && `meshkit/audit/${place().parameters.revision}`, 1e9);

const text = (name, label, value) => html`
  <input type="search" aria-label=${label} placeholder=${label} .value=${value ?? ''} @change=${e => replace({[name]: e.target.value.trim(), revision: ''})}>`;

const choice = (name, label, options, value) => html`
  <select aria-label=${label} @change=${e => replace({[name]: e.target.value, revision: ''})}>
    <option value="">${label}</option>
    ${options.map(([key, title]) => html`<option value=${key} ?selected=${key === value}>${title}</option>`)}
  </select>`;

const KINDS = ['peer', 'cluster', 'shard', 'config', 'service', 'leadership', 'role', 'binding', 'token', 'member', 'rebalance_plan', 'rebalance_policy', 'worker', 'approval', 'action_policy', 'experiment'];

export default {
  title: 'Audit',
  answers: [list],

  draw() {
    const {parameters} = place();
    const shown = list.look();
    const startMs = Date.parse(since(parameters.time)) || 0;
    const all = shown?.entries.filter(entry => Date.parse(entry.time) >= startMs) ?? [];
    const revision = Number(parameters.revision);
    const chosen = revision && (all.find(entry => entry.revision === revision) ?? single.look()?.entry);
    return html`
      <h1 class="hidden">Audit</h1>
      <div class="filters" role="search">
        ${choice('kind', 'Any kind', KINDS.map(kind => [kind, kind.replace('_', ' ')]), parameters.kind)}
        ${parameters.kind ? text('name', 'Name', parameters.name) : ''}
        ${text('actor', 'Who', parameters.actor)}
        ${text('verb', 'Verb, as CordonPeer', parameters.verb)}
        ${text('ticket', 'Ticket', parameters.ticket)}
        ${choice('time', 'Any time', Object.entries(SINCE).map(([key, [, title]]) => [key, title]), parameters.time)}
        ${choice('outcome', 'Applied and refused', [['applied', 'Applied'], ['denied', 'Refused']], parameters.outcome)}
      </div>
      ${list.problem ? html`<p class="problem" role="alert">${list.problem.message}</p>` : ''}
      <div class="split">
        <div class="main">
          <table class="list audit">
            <thead><tr><th>Revision</th><th>When</th><th>Verb</th><th>What</th><th class="wide">Who</th><th class="wide">Why</th></tr></thead>
            <tbody>${all.map(entry => html`
              <tr class=${entry === chosen ? 'current' : ''}>
                <td class="number"><a href=${linkWith({revision: entry.revision})}>${count(entry.revision)}</a></td>
                <td class="time">${clock(entry.time)}</td><td>${entry.verb}</td><td class="long what">${what(entry)}</td>
                <td class="wide long who" title=${entry.actor}>${who(entry.actor)}</td><td class="wide long">${entry.reason}</td>
              </tr>`)}</tbody>
          </table>
          ${all.length === 0 && !list.problem ? html`<p class="soft">${shown ? 'Nothing matches.' : 'Searching…'}</p>` : ''}
          ${shown?.cursor ? html`<p><button type="button" @click=${() => addOlder(shown)}>Older</button></p>` : ''}
        </div>
        ${chosen ? detail(chosen) : ''}
      </div>`;
  },
};
