// Who holds which lock or shard, since when and with which token, and who waits for it.

import {html} from './lit-html.js';
import {ago, clock, count, matcherOf, plural} from './format.js';
import {derived, Live} from './live.js';
import {accessEnded, heading, linkTo} from './parts.js';
import {hasView, seesAll, watchOf} from './rights.js';
import {rows} from './rows.js';
import {link, linkWith, place, replace} from './shell.js';
import {describe} from './signs.js';

/** A registry may have a million shards, so only what is shown is kept. */
const keep = record => (record.shardId ? {namespace: record.namespace, id: record.shardId, owner: record.ownerNodeId, holder: record.holder} : record);

/** Locks have their own watch, so that they appear without waiting for the shards. */
const newWatches = () => ({locks: new Live(['leadership'], () => onMove()), shards: new Live(['worker', 'shard'], () => onMove(), keep)});

let watches = null;
let onMove = null;
let running = null;

const heldShards = derived(live => live.list('shard').filter(shard => shard.holder));

const workers = derived(live => {
  const held = Map.groupBy(heldShards(live), shard => `${shard.namespace}/${shard.holder.nodeId}`);
  const awaited = Map.groupBy(heldShards(live).filter(shard => shard.owner !== shard.holder.nodeId), shard => `${shard.namespace}/${shard.owner}`);
  return live.list('worker').map(worker => {
    const id = `${worker.namespace}/${worker.nodeId}`;
    return {...worker, summary: worker.summary, id, holds: held.get(id)?.length ?? 0, awaits: awaited.get(id)?.length ?? 0};
  });
});

const peer = id => linkTo('mesh', {peer: id}, id);
const since = time => html`<span title=${clock(time)}>${ago(time)}</span>`;
const none = html`<span class="soft">none</span>`;

const TABS = {
  locks: {
    title: 'Locks',
    kind: 'leadership',
    empty: 'There are no locks. A lock appears when a process campaigns for the leadership of a scope.',
    items: live => live.list('leadership'),
    key: lock => lock.scope,
    texts: lock => [lock.scope, lock.kind, lock.leaderId, ...lock.candidates.map(each => each.candidateId)],
    columns: [
      {title: 'Lock', cell: lock => html`<a href=${linkWith({lock: lock.scope})}>${lock.scope}</a>`},
      {title: 'Held by', cell: lock => lock.leaderId || none},
      {title: 'Since', class: 'wide', cell: lock => (lock.leaderId ? since(lock.issuedAt) : '')},
      {title: 'Fencing token', class: 'wide', cell: lock => (lock.leaderId ? lock.fencingToken : '')},
      {title: 'Waiting', cell: lock => lock.candidates.map(each => each.candidateId).join(', ') || none},
    ],
  },
  workers: {
    title: 'Workers',
    kind: 'worker',
    empty: 'There are no workers. A worker appears when a process begins to own shards with the SDK.',
    items: workers,
    key: worker => worker.id,
    texts: worker => [worker.namespace, worker.nodeId],
    columns: [
      {title: 'Worker', cell: worker => html`${peer(worker.nodeId)} <span class=${worker.summary?.needsAttention ? 'bad' : 'soft'}>${describe(worker)}</span>`},
      {title: 'Namespace', cell: worker => worker.namespace},
      {title: 'Since', class: 'wide', cell: worker => since(worker.lease?.grantedAt)},
      {title: 'Waits for', class: 'wide', cell: worker => (worker.awaits ? plural(worker.awaits, 'shard') : '')},
      {title: 'Holds', cell: worker => html`<a href=${link('shards', {namespace: worker.namespace, owner: worker.nodeId})}>${plural(worker.holds, 'shard')}</a>`},
    ],
  },
  shards: {
    title: 'Held shards',
    kind: 'shard',
    empty: 'No worker holds a shard.',
    items: heldShards,
    key: shard => `${shard.namespace}/${shard.id}`,
    texts: shard => [shard.namespace, shard.id, shard.owner, shard.holder.nodeId],
    columns: [
      {title: 'Shard', cell: shard => linkTo('audit', {kind: 'shard', name: `${shard.namespace}/${shard.id}`}, `${shard.namespace}/${shard.id}`)},
      {title: 'Held by', cell: shard => peer(shard.holder.nodeId)},
      {title: 'Since', class: 'wide', cell: shard => since(shard.holder.since)},
      {title: 'Fencing token', class: 'wide', cell: shard => shard.holder.epoch},
      {title: 'Waiting', cell: shard => (shard.owner && shard.owner !== shard.holder.nodeId ? peer(shard.owner) : none)},
    ],
  },
};

const lockPanel = (lock, scope) => html`
  <aside class="side open" aria-labelledby="lock">
    <a class="close" href=${linkWith({lock: ''})}>Close</a>
    <h2 id="lock">${scope}</h2>
    ${lock ? html`
      <dl>
        <dt>Held by</dt><dd>${lock.leaderId || none}</dd>
        ${lock.leaderId ? html`
          <dt>Since</dt><dd>${clock(lock.issuedAt)} <span class="soft">${ago(lock.issuedAt)}</span></dd>
          <dt>Lease TTL</dt><dd>${lock.ttl}</dd>` : ''}
        <dt>${lock.leaderId ? 'Fencing token' : 'Last token'}</dt><dd>${lock.fencingToken}</dd>
        <dt>Elections</dt><dd>${count(lock.term)}</dd>
        ${Object.keys(lock.leaderLabels).length ? html`<dt>Labels</dt><dd>${Object.entries(lock.leaderLabels).map(pair => html`<span class="tag">${pair.join('=')}</span>`)}</dd>` : ''}
      </dl>
      <h3>Waiting, in order</h3>
      ${lock.candidates.length ? html`<ol>${lock.candidates.map(each => html`<li>${each.candidateId} <span class="soft">since ${clock(each.queuedAt)}</span></li>`)}</ol>` : html`<p class="soft">No candidates are waiting.</p>`}
      ${hasView('audit', {kind: 'leadership'}) ? html`<p><a href=${link('audit', {kind: 'leadership', name: scope})}>Earlier holders</a></p>` : ''}` : html`<p class="soft">There is no such lock.</p>`}
  </aside>`;

let filtered = {};

function follow(live) {
  if (live !== running) {
    running?.stop();
    running = live?.start();
  }
}

export default {
  title: 'Workers and locks',
  answers: [],

  isLoading: () => !running?.whole,

  reset() {
    watches = newWatches();
  },

  opened(moved) {
    onMove = moved;
  },

  closed: () => follow(undefined),

  draw() {
    const {parameters: {q = '', lock = '', tab: asked}} = place();
    const names = Object.keys(TABS).filter(each => watchOf(TABS[each].kind));
    const name = names.includes(asked) ? asked : names[0];
    const tab = TABS[name];
    const live = name === 'locks' ? watches.locks : watches.shards;
    follow(live);
    const all = tab.items(live);
    if (filtered.all !== all || filtered.q !== q) {
      filtered = {all, q, items: all.filter(matcherOf(q, tab.texts, each => ({...each.meta?.labels, ...each.leaderLabels})))};
    }
    const {items} = filtered;
    return html`
      ${heading('Workers and locks', !seesAll(tab.kind))}
      <div class="filters" role="search">
        <input type="search" aria-label="Filter" placeholder="Name, holder or namespace" .value=${q} @input=${e => replace({q: e.target.value})}>
        <div class="states" role="group" aria-label="Kind">${names.map(key => html`
          <a href=${linkWith({tab: key, lock: ''})} aria-current=${key === name ? 'true' : 'false'}>${TABS[key].title}</a>`)}</div>
      </div>
      ${accessEnded(live)}
      <div class="split">
        <div class="main">
          ${rows({id: 'holders', label: tab.title, columns: tab.columns, items, key: tab.key, current: each => each.scope === lock})}
          ${live.whole && items.length === 0 ? html`<p class="soft">${all.length ? 'Nothing matches.' : tab.empty}</p>` : ''}
        </div>
        ${lock && name === 'locks' && live.whole ? lockPanel(live.get('leadership', lock), lock) : ''}
      </div>`;
  },
};
