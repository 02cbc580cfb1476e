// The audit history: search, and each change with both sides.

import {html} from './lit-html.js';
import {capitalized, CHANGES, choicesOf, inWords} from './activities.js';
import {Answer} from './answer.js';
import {get, query} from './api.js';
import {changedRecords} from './change.js';
import {ago, clock, count, who} from './format.js';
import {choice, heading} from './parts.js';
import {auditPath, seesAllHistory} from './rights.js';
import {nounOf, refusal, sentence} from './sentences.js';
import {linkWith, place, redraw, replace} from './shell.js';

const PAGE = 50;
const NEWER_PAGES_MAX = 10;

/** Spans of time back from now, by what the address says. */
const SINCE = {'15m': [15, 'last 15 minutes'], '1h': [60, 'last hour'], '1d': [1440, 'last day'], '7d': [10_080, 'last 7 days']};

const since = word => (SINCE[word] ? new Date(Math.floor(Date.now() / 60_000 - SINCE[word][0]) * 60_000).toISOString() : '');

/** The local midnight that begins the day, or a later one. Empty if the text is not a date. */
function midnight(day, laterDays = 0) {
  const time = new Date(`${day}T00:00`);
  time.setDate(time.getDate() + laterDays);
  return time.toJSON() ?? '';
}

function filter() {
  const {actor = '', kind, name, q, verb, ticket, outcome, first, last} = place().parameters;
  return `${auditPath()}?${query({
    [actor.includes('://') ? 'actor' : 'actorName']: actor, kind, name: kind && name, search: kind && q, verb, changeTicket: ticket, outcome,
    since: first && midnight(first), until: last && midnight(last, 1), descending: true, pageSize: PAGE,
  })}`;
}

/** Whether the filter has asked for this change of an entry by its name. */
function isSought(change) {
  const {kind, name, q} = place().parameters;
  return change.kind === kind && (name ? change.name === name : Boolean(q) && change.name.toLowerCase().includes(q.toLowerCase()));
}

/**
 * The listed entries, the cursor for older ones, and the revision up to which the list is complete. The time filter is
 * only named in the key, because its start changes every minute.
 */
const list = new Answer(() => `${filter()} ${place().parameters.time}`, undefined, read);

async function read() {
  const shown = list.value;
  const address = `${filter()}&${query({since: place().parameters.first ? '' : since(place().parameters.time)})}`;
  // Reading the list again would drop its older pages, or repeat a long search.
  if (shown && (shown.hasOlderPages || shown.entries.length < PAGE)) {
    const newer = shown.isBehind ? null : await newerThan(shown);
    if (newer) {
      return Object.assign(shown, {entries: [...newer.entries, ...shown.entries], revision: newer.revision});
    }
    if (shown.hasOlderPages) {
      return Object.assign(shown, {isBehind: true});
    }
  }
  return {address, ...await page(address, '')};
}

/** The entries that were added since the list was read; null if there are too many to add. */
async function newerThan(shown) {
  const address = `${shown.address}&fromRevision=${shown.revision + 1}`;
  const newer = await page(address, '');
  for (let pages = 1; newer.cursor && pages < NEWER_PAGES_MAX; pages++) {
    const {entries, cursor} = await page(address, newer.cursor);
    Object.assign(newer, {entries: [...newer.entries, ...entries], cursor});
  }
  return newer.cursor ? null : {entries: newer.entries.filter(entry => entry.revision > shown.revision), revision: Math.max(shown.revision, newer.revision)};
}

function showNewest() {
  list.forget();
  redraw();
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

const detail = entry => html`
  <aside class="side open" aria-labelledby="entry">
    <a class="close" href=${linkWith({revision: ''})}>Close</a>
    <h2 id="entry">${sentence(entry, isSought)}</h2>
    <dl>
      <dt>Revision</dt><dd>${count(entry.revision)}</dd>
      <dt>When</dt><dd>${clock(entry.time)} <span class="soft">${ago(entry.time)}</span></dd>
      ${entry.denied.length ? '' : html`<dt>Who</dt><dd class="long">${entry.actor}${entry.credential ? html` <span class="soft">with ${entry.credential}</span>` : ''}</dd>`}
      ${entry.reason ? html`<dt>Why</dt><dd>${entry.reason}</dd>` : ''}
      ${entry.changeTicket ? html`<dt>Ticket</dt><dd><a href=${linkWith({ticket: entry.changeTicket, revision: ''})}>${entry.changeTicket}</a></dd>` : ''}
    </dl>
    ${entry.denied.map(each => html`<p>${refusal(each)}, last at ${clock(each.lastAt)}.<br><span class="soft">${inWords(each.message)}</span></p>`)}
    ${changedRecords(entry.changes.toSorted((a, b) => isSought(b) - isSought(a)), ({kind, name}, title) => html`<a href=${linkWith({kind, name, q: '', revision: entry.revision})}>${title}</a>`)}
  </aside>`;

/** The entry that is open. Unlike those of the list, it is read again, because a purge can change it. */
const single = new Answer(() => {
  const revision = Number(place().parameters.revision);
  return Number.isSafeInteger(revision) && revision > 0 ? `${auditPath()}?${query({fromRevision: revision, toRevision: revision})}` : '';
});

const row = (entry, isChosen) => html`
  <tr class=${isChosen ? 'current' : ''}>
    <td class="time">${clock(entry.time)}</td>
    <td class="long what"><a class="sentence ${entry.denied.length ? 'bad' : ''}" href=${linkWith({revision: entry.revision})}>${sentence(entry, isSought)}</a></td>
    <td class="wide long soft">${entry.reason}${entry.changeTicket ? html` <span class="tag">${entry.changeTicket}</span>` : ''}</td>
    <td class="wide number soft">${count(entry.revision)}</td>
  </tr>`;

/** @param parameters gets the typed text, and returns what it changes in the address */
const text = (label, value, parameters) => html`
  <input type="search" aria-label=${label} placeholder=${label} .value=${value ?? ''} @change=${e => replace({...parameters(e.target.value.trim()), revision: ''})}>`;

const menu = (name, label, options, more) => choice(name, label, [['', label], ...options], {revision: '', ...more});

const day = (name, label) => html`
  <label class="inline">${label} <input type="date" name=${name} .value=${place().parameters[name] ?? ''} @change=${e => replace({[name]: e.target.value, time: '', revision: ''})}></label>`;

function nameFilter({name, q, exact}) {
  const typed = name ?? q ?? '';
  const isExact = Boolean(name ?? exact);
  const find = (value, whole) => (whole ? {name: value, q: '', exact: 'yes'} : {name: '', q: value, exact: ''});
  return html`
    ${text('Name', typed, value => find(value, isExact))}
    <label class="choice"><input type="checkbox" name="exact" .checked=${isExact} @change=${e => replace({...find(typed, e.target.checked), revision: ''})}> Whole name</label>`;
}

const KINDS = ['peer', 'cluster', 'shard', 'config', 'service', 'leadership', 'role', 'binding', 'token', 'member', 'rebalance_plan', 'rebalance_policy', 'worker', 'approval', 'action_policy', 'experiment'];

export default {
  title: 'Audit',
  answers: [list, single],

  draw() {
    const {parameters} = place();
    const shown = list.look();
    const startMs = Date.parse(since(parameters.time)) || 0;
    const all = shown?.entries.filter(entry => Date.parse(entry.time) >= startMs) ?? [];
    const revision = Number(parameters.revision);
    const chosen = single.look()?.entries[0];
    return html`
      ${heading('Audit', !seesAllHistory())}
      <div class="filters compact" role="search">
        ${menu('kind', 'Any kind', KINDS.filter(auditPath).map(kind => [kind, capitalized(nounOf(kind))]))}
        ${parameters.kind ? nameFilter(parameters) : ''}
        ${text('Who', who(parameters.actor), actor => ({actor}))}
        ${menu('verb', 'Any action', choicesOf([...new Set([...CHANGES, parameters.verb || CHANGES[0]])]))}
        ${text('Ticket', parameters.ticket, ticket => ({ticket}))}
        ${menu('time', 'Any time', Object.entries(SINCE).map(([key, [, title]]) => [key, title]), {first: '', last: ''})}
        <div class="actions">${day('first', 'First day')}${day('last', 'Last day')}</div>
        ${seesAllHistory() ? menu('outcome', 'Any outcome', [['applied', 'Applied'], ['denied', 'Refused']]) : ''}
      </div>
      ${list.problem ? html`<p class="problem" role="alert">${list.problem.message}</p>` : ''}
      ${shown?.isBehind ? html`<p class="actions banner">There are many newer entries. <button type="button" @click=${showNewest}>Show the newest</button></p>` : ''}
      <div class="split">
        <div class="main">
          <table class="list audit">
            <thead><tr><th>When</th><th>What happened</th><th class="wide">Why</th><th class="wide number">Revision</th></tr></thead>
            <tbody>${all.map(entry => row(entry, entry.revision === revision))}</tbody>
          </table>
          ${all.length === 0 && !list.problem ? html`<p class="soft">${shown ? 'Nothing matches.' : 'Searching…'}</p>` : ''}
          ${shown?.cursor ? html`<p><button type="button" @click=${() => addOlder(shown)}>Older</button></p>` : ''}
        </div>
        ${chosen ? detail(chosen) : ''}
      </div>`;
  },
};
