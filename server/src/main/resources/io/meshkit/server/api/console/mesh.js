// The mesh: clusters and their peers, and what is wrong with them.

import {html} from './lit-html.js';
import {clusterPanel} from './cluster.js';
import {clock, count, matcherOf, plural} from './format.js';
import {derived} from './live.js';
import {CellMap} from './map.js';
import {choice, heading, mapSection} from './parts.js';
import {peerPanel, panelAnswers} from './peer.js';
import {seesAll} from './rights.js';
import {rows} from './rows.js';
import {link, linkWith, place, replace} from './shell.js';
import {CONDITIONS, colourOf, conditionOf, describe, shapeOf, sign, trouble} from './signs.js';

const paths = Object.fromEntries(Object.keys(CONDITIONS).map(name => [name, new Path2D(shapeOf(name))]));

const map = new CellMap((context, peer, x, y, size, colours) => {
  const condition = conditionOf(peer);
  context.fillStyle = colours[`--${colourOf(condition)}`];
  if (condition === 'alive') {
    context.fillRect(x, y, size, size);
    return;
  }
  context.save();
  context.translate(x, y);
  context.scale(size / 10, size / 10);
  context.fill(paths[condition] ?? paths.suspect);
  context.restore();
}, Object.keys(CONDITIONS).map(name => `--${colourOf(name)}`));

let pointed = null;

export const matcher = text => matcherOf(text,
    peer => [peer.id, peer.role, peer.zone, peer.clusterId, peer.meshVersion, ...peer.endpoints.map(each => each.address)]);

let shown = {key: '', peers: [], bands: [], counts: {}};

/** What the filters leave, worked out again only when it can have changed. */
function select(live, {q = '', region = '', cluster = '', status = ''}) {
  const key = [live.version, q, region, cluster, status].join('\n');
  if (key !== shown.key) {
    const matches = matcher(q);
    const found = live.list('peer').filter(peer => (!region || peer.region === region) && (!cluster || peer.clusterId === cluster) && matches(peer));
    const counts = {};
    found.forEach(peer => (counts[conditionOf(peer)] = (counts[conditionOf(peer)] ?? 0) + 1));
    const troubled = found.filter(peer => peer.summary?.needsAttention);
    counts.attention = troubled.length;
    const peers = status === 'attention' ? troubled : found.filter(peer => !status || conditionOf(peer) === status);
    shown = {key, peers, counts, all: found.length, bands: bandsOf(peers, live)};
  }
  return shown;
}

function bandsOf(peers, live) {
  const bands = new Map();
  for (const peer of peers) {
    const name = `${peer.region}\n${peer.clusterId}`;
    const band = bands.get(name) ?? bands.set(name, {peer, zones: new Map(), size: 0}).get(name);
    const zone = band.zones.get(peer.zone) ?? band.zones.set(peer.zone, []).get(peer.zone);
    zone.push(peer);
    band.size++;
  }
  return [...bands].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, {peer, zones, size}]) => {
    const state = live.get('cluster', peer.clusterId)?.summary?.state;
    return {
      title: peer.region || 'no region',
      note: `${peer.clusterId || 'no cluster'}${state ? `, ${state}` : ''} · ${plural(size, 'peer')}`,
      zones: [...zones].sort(([a], [b]) => (a < b ? -1 : 1)).map(([title, items]) => ({title: title || 'no zone', items})),
    };
  });
}

/** Things that somebody should look at, the worst first; each leads to where it is. */
export const wrongs = derived(live => {
  const found = live.list('peer').filter(peer => peer.summary?.needsAttention);
  const order = Object.keys(CONDITIONS);
  const peers = found.sort((a, b) => order.indexOf(conditionOf(a)) - order.indexOf(conditionOf(b)) || (a.meta.updatedAt < b.meta.updatedAt ? 1 : -1));
  const clusters = live.list('cluster').filter(cluster => cluster.summary?.needsAttention);
  return {peers, clusters};
});

/** How many peers get no calls, because of their own state or their cluster's, and how many were stopped on purpose. */
export const peerCounts = derived(live => {
  const expected = live.list('peer').filter(peer => conditionOf(peer) !== 'stopped');
  const out = expected.filter(peer => peer.summary?.outOfService || conditionOf(peer) === 'excluded');
  return {out: out.length, stopped: live.list('peer').length - expected.length};
});

const regions = derived(live => [...new Set(live.list('peer').map(peer => peer.region))].sort());

const WRONGS_MAX = 12;

function attention(live) {
  const {peers, clusters} = wrongs(live);
  return html`
    <aside class="side" aria-labelledby="attention">
      <h2 id="attention">Needs attention</h2>
      ${peers.length + clusters.length === 0 ? html`<p class="soft">${!live.whole ? '…' : live.list('peer').length ? (live.list('peer').some(peer => conditionOf(peer) === 'stopped') ? 'Nothing needs attention.' : 'Every peer is in service.')
        : 'No peer is registered yet.'}</p>` : ''}
      <ul class="plain">
        ${clusters.map(cluster => html`<li><a href=${link('mesh', {cluster: cluster.id})}>${cluster.id}</a> <span class="soft">${describe(cluster)}</span></li>`)}
        ${peers.slice(0, WRONGS_MAX).map(peer => html`
          <li>${sign(conditionOf(peer))} <a href=${linkWith({peer: peer.id})}>${peer.id}</a>
            <span class="soft">${trouble(peer)}</span></li>`)}
      </ul>
      ${peers.length > WRONGS_MAX ? html`<p><a href=${link('mesh', {status: 'attention'})}>and ${plural(peers.length - WRONGS_MAX, 'more peer')}</a></p>` : ''}
      <h2 ?hidden=${live.list('cluster').length === 0}>Clusters</h2>
      <ul class="plain">${live.list('cluster').map(cluster => html`
        <li><a href=${link('mesh', {cluster: cluster.id})}>${cluster.id}</a> <span class="soft">${conditionOf(cluster)}, priority ${cluster.priority}</span></li>`)}
      </ul>
    </aside>`;
}

const filters = (live, {q = '', cluster = '', status = ''}, {counts, all}) => html`
  <div class="filters" role="search">
    <input type="search" aria-label="Filter peers" placeholder="Name, address, role, or label=value" .value=${q} @input=${e => replace({q: e.target.value})}>
    ${choice('region', 'Region', [['', 'All regions'], ...regions(live).filter(Boolean).map(each => [each, each])])}
    <div class="states" role="group" aria-label="State">
      <a href=${linkWith({status: ''})} aria-current=${status ? 'false' : 'true'}>all <b>${count(all)}</b></a>
      ${counts.attention || status === 'attention' ? html`
        <a href=${linkWith({status: 'attention'})} aria-current=${status === 'attention' ? 'true' : 'false'}>need attention <b>${count(counts.attention)}</b></a>` : ''}
      ${Object.keys(CONDITIONS).filter(name => counts[name] || name === status).map(name => html`
        <a href=${linkWith({status: name === status ? '' : name})} title=${CONDITIONS[name][1]} aria-current=${name === status ? 'true' : 'false'}>${sign(name)}${name} <b>${count(counts[name])}</b></a>`)}
      ${cluster ? html`<a href=${linkWith({cluster: '', from: ''})} aria-current="true" title="Show those of every cluster">of ${cluster} ×</a>` : ''}
    </div>
  </div>`;

const columns = [
  {title: 'Peer', class: 'name', cell: peer => html`${sign(conditionOf(peer))}<a class="id" href=${linkWith({peer: peer.id})}><bdi>${peer.id}</bdi></a>`},
  {title: 'State', cell: describe},
  {title: 'Role', cell: peer => peer.role},
  {title: 'Zone', class: 'wide', cell: peer => peer.zone},
  {title: 'Version', class: 'wide minor', cell: peer => peer.meshVersion},
  {title: 'Changed', class: 'wide minor', cell: peer => html`<span title=${who(peer)}>${clock(peer.meta.updatedAt)}</span>`},
];

const who = peer => `by ${peer.meta.updatedBy}`;

export default {
  title: 'Peers',
  answers: panelAnswers,

  reset() {
    shown = {key: ''};
  },

  draw(live) {
    const {parameters} = place();
    const selection = select(live, parameters);
    const peer = parameters.peer && live.get('peer', parameters.peer);
    return html`
      ${heading('Peers', !seesAll('peer'))}
      ${filters(live, parameters, selection)}
      <div class="split">
        <div class="main">
          ${mapSection('Map by region and zone', 'Each symbol is a peer, drawn with the sign of its state. Point at one to see its name.', html`
            <canvas id="map" role="img" aria-label=${`Map of ${plural(selection.peers.length, 'peer')}; the table below lists them`}
              @click=${e => open(map.at(e))} @pointermove=${point} @pointerleave=${() => point()}></canvas>`)}
          ${selection.peers.length === 0 && live.state === 'live' ? html`<p class="soft">No peer matches.</p>` : ''}
          ${rows({id: 'peers', label: 'Peers', columns, items: selection.peers, key: each => each.id, current: each => each === peer, wraps: true})}
        </div>
        ${parameters.peer ? peerPanel(peer, parameters.peer, live.state) : parameters.cluster ? clusterPanel(live, parameters.cluster) : attention(live)}
      </div>`;
  },

  drawn(live) {
    const {parameters} = place();
    const marked = pointed ?? (parameters.peer && live.get('peer', parameters.peer));
    const canvas = document.getElementById('map');
    if (canvas) {
      map.show(canvas, shown.bands, shown.key, marked);
    }
  },
};

function open(peer) {
  if (peer) {
    location.hash = linkWith({peer: peer.id});
  }
}

/** Names the cell under the pointer, without drawing the whole page. */
function point(event) {
  const canvas = document.getElementById('map');
  pointed = event && map.at(event);
  canvas.style.cursor = pointed ? 'pointer' : '';
  map.tell(document.getElementById('tip'), event, pointed && `${pointed.id} · ${pointed.role} · ${describe(pointed)}`);
  map.show(canvas, shown.bands, shown.key, pointed);
}
