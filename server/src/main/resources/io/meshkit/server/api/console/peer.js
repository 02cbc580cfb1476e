// One peer: how it is, since when, what it has, and who changed it.

import {html} from './lit-html.js';
import {button} from './action.js';
import {Answer} from './answer.js';
import {get, query} from './api.js';
import {ago, author, clock, count, plural} from './format.js';
import {field, linkTo} from './parts.js';
import {auditPath, can, canOn, seesAll, watchOf} from './rights.js';
import {sentence} from './sentences.js';
import {link, linkWith, place} from './shell.js';
import {CONDITIONS, colourOf, conditionOf, describe, reasonOf, sign} from './signs.js';

const HISTORY = 8;
const name = () => (place().view === 'mesh' && place().parameters.peer) || '';
const history = new Answer(() => name() && auditPath('peer') && `${auditPath('peer')}?${query({kind: 'peer', name: name(), descending: true, pageSize: HISTORY})}`);
const shards = new Answer(() => name() && can('ListShards', 'shard') && `meshkit/shards?${query({ownerNodeId: name(), pageSize: 500})}`);

const forecastPath = id => (can('ListRebalanceStatus', 'shard') ? `meshkit/rebalance?${query({drainedNodeId: id})}` : '');

/** The peer of the panel, while the registry is moving its shards. */
let drained = '';
const remaining = new Answer(() => drained && forecastPath(drained));

export const panelAnswers = [history, shards, remaining];

const actions = {
  active: [
    ['CordonPeer', 'cordon', 'Cordon'],
    ['DrainPeer', 'drain', 'Drain', {handOver: true}],
  ],
  cordoned: [
    ['UncordonPeer', 'uncordon', 'Uncordon'],
    ['DrainPeer', 'drain', 'Drain', {handOver: true}],
  ],
  draining: [['ResumePeer', 'resume', 'Resume']],
  drained: [['ResumePeer', 'resume', 'Resume']],
};

const actionsOf = peer => (peer.quarantined
  ? [['UnquarantinePeer', 'unquarantine', 'Unquarantine']]
  : [...actions[peer.adminState], ['QuarantinePeer', 'quarantine', 'Quarantine']]);

const deregister = peer => ({
  verb: 'DeregisterPeer',
  on: {name: peer.id, clusterId: peer.clusterId},
  label: 'Deregister',
  title: `Deregister ${peer.id}`,
  method: 'DELETE',
  path: `meshkit/peers/${encodeURIComponent(peer.id)}`,
  before: peer,
  command: ['mesh', 'peers', 'delete', peer.id],
});

const forecast = ({namespace, shards: owned, strandedShards: stranded}) => html`
  <tr><td class="long">${namespace}</td><td class="number">${count(owned - stranded)}</td><td class="number ${stranded ? 'bad' : ''}">${count(stranded)}</td></tr>`;

function shardMoves({drainForecasts: forecasts, readInfo}) {
  const stranded = forecasts.reduce((sum, each) => sum + each.strandedShards, 0);
  const moving = forecasts.reduce((sum, each) => sum + each.shards, 0) - stranded;
  return forecasts.length === 0 ? html`<p>It owns no shards${readInfo.limited ? ' that you can see' : ''}.</p>` : html`
    ${moving ? html`<p>${plural(moving, 'shard')} will move to other peers, which the registry chooses during the drain.</p>` : ''}
    ${stranded ? html`<p class="problem">${plural(stranded, 'shard has', 'shards have')} nowhere to go. The drain does not finish until another peer can take ${stranded === 1 ? 'it' : 'them'}.</p>` : ''}
    <table class="list">
      <thead><tr><th>Namespace</th><th class="number">Can move</th><th class="number">Nowhere to go</th></tr></thead>
      <tbody>${forecasts.map(forecast)}</tbody>
    </table>
    ${readInfo.limited ? html`<p class="soft">It may own further shards that you cannot see.</p>` : ''}`;
}

/** The dry run of a drain returns only the peer, so the registry is asked separately about its shards. */
const drainPreview = peer => ({
  load: () => forecastPath(peer.id) && get(forecastPath(peer.id)).catch(problem => ({problem})),
  preview: (tried, found) => html`
    <p>${peer.id} stops getting calls and new shards.</p>
    ${!found ? html`<p>Any shards that it owns will move if other peers can take them.</p>`
      : found.problem ? html`<p class="problem">It is unknown whether its shards can move: ${found.problem.message}</p>` : shardMoves(found)}`,
});

const EFFECTS = {
  cordon: 'stops getting calls and new shards. It keeps the shards that it has.',
  uncordon: 'can get calls and new shards again.',
  resume: 'can get calls and shards again.',
  quarantine: 'stops getting calls, and gives up its shards. That lasts until an operator lifts the quarantine, even if it registers again.',
};

const changeOf = (peer, [verb, word, label, body]) => ({
  verb,
  on: {name: peer.id, clusterId: peer.clusterId},
  label,
  title: `${label} ${peer.id}`,
  path: `meshkit/peers/${encodeURIComponent(peer.id)}:${word}`,
  body,
  before: peer,
  command: ['mesh', 'peers', word, peer.id],
  ...(word === 'drain' ? drainPreview(peer) : EFFECTS[word] && {preview: () => html`<p>${peer.id} ${EFFECTS[word]}</p>`}),
});

const pairs = map => Object.entries(map).map(([key, value]) => html`<span class="tag">${key}=${value}</span>`);

function load() {
  const found = shards.look();
  if (!can('ListShards', 'shard')) {
    return '';
  }
  if (!found) {
    return shards.problem ? shards.problem.message : '…';
  }
  const more = found.nextCursor ? 'more than ' : '';
  return linkTo('shards', {owner: name()}, `${more}${plural(found.shards.length, 'shard')}${found.readInfo.limited ? ' that you can see' : ''}`);
}

/** When it came into this condition, as far as its latest changes tell. */
function since(peer) {
  const known = peer.down?.since ?? peer.adminStateSince;
  if (known) {
    return html`since ${clock(known)}, ${ago(known)}`;
  }
  if (conditionOf(peer) === 'excluded') {
    return '';
  }
  const turn = history.value?.entries.find(({changes: [change]}) => change?.after?.peer
    && (!change.before || ['status', 'adminState', 'quarantined'].some(each => change.before.peer[each] !== change.after.peer[each])));
  return turn ? html`since ${clock(turn.time)}, ${ago(turn.time)}` : html`last changed ${ago(peer.meta.updatedAt)} by ${author(peer.meta)}`;
}

function lease({lease: held, status}) {
  if (held) {
    return `${held.ttl}, granted ${clock(held.grantedAt)}`;
  }
  return status === 'left' ? 'ended' : 'none, so a failure of this peer is not detected';
}

const health = reported => (reported
  ? `p99 ${count(reported.latencyP99Ms)} ms, ${(reported.errorRate * 100).toFixed(1)} % errors, ${plural(reported.pending, 'request')} queued, ${ago(reported.reportedAt)}`
  : '');

function changes() {
  const found = history.look();
  if (!found) {
    return html`<p class="soft">${history.problem ? history.problem.message : '…'}</p>`;
  }
  return html`<ul class="plain history">${found.entries.map(entry => html`
    <li><a class="sentence" href=${link('audit', {kind: 'peer', name: name(), revision: entry.revision})}>${
      sentence({...entry, changes: entry.changes.filter(change => change.kind === 'peer' && change.name === name())})}</a>
      <span class="soft time">${clock(entry.time)}</span>
      ${entry.reason ? html`<div class="soft">${entry.reason}</div>` : ''}</li>`)}</ul>`;
}

/** @param peer undefined if there is none of that name */
export function peerPanel(peer, id, state) {
  const close = html`<a class="close" href=${linkWith({peer: ''})} aria-label="Close">Close</a>`;
  if (!peer) {
    return html`<aside class="side open">${close}<h2>${id}</h2><p class="soft">${
      state !== 'live' ? '…' : seesAll('peer') ? 'There is no such peer.' : 'None of the peers that you have access to has this name.'}</p></aside>`;
  }
  const condition = conditionOf(peer);
  drained = peer.handsOver ? peer.id : '';
  return html`
    <aside class="side open" aria-labelledby="peer">
      ${close}
      <h2 id="peer">${peer.id}</h2>
      <p class="verdict ${colourOf(condition)}">${sign(condition)} ${describe(peer)} <span class="soft">${since(peer)}</span></p>
      ${condition in CONDITIONS && condition !== 'alive' ? html`<p class="soft">${CONDITIONS[condition][1]}.</p>` : ''}
      ${remaining.look() ? shardMoves(remaining.value) : ''}
      <div class="actions">
        ${actionsOf(peer).map(each => button(changeOf(peer, each)))}${peer.status === 'left' && !peer.quarantined ? button(deregister(peer)) : ''}
      </div>
      <dl>
        ${field('Reason', peer.down && reasonOf(peer.down))}
        ${field('Details', peer.down?.message)}
        ${field('Owns', load())}
        ${field('Role', peer.role && (canOn('ResolveService', 'service', peer.role) ? linkTo('services', {name: peer.role}, peer.role) : peer.role))}
        ${field('Cluster', peer.clusterId && (watchOf('cluster') ? linkTo('mesh', {cluster: peer.clusterId}, peer.clusterId) : peer.clusterId))}
        ${field('Place', [peer.region, peer.zone].filter(Boolean).join(' / '))}
        ${field('Version', peer.meshVersion)}
        ${field('Administration', peer.quarantined ? 'quarantined' : peer.adminState)}
        ${field('Lease', lease(peer))}
        ${field('Health', health(peer.health))}
        ${field('Addresses', peer.endpoints.length > 0 && peer.endpoints.map(each => html`<div>${each.address} <span class="soft">${each.transport}</span></div>`))}
        ${field('Labels', Object.keys(peer.meta.labels).length ? pairs(peer.meta.labels) : '')}
      </dl>
      ${auditPath('peer') ? html`<h3>Who changed it</h3>${changes()}` : ''}
    </aside>`;
}
