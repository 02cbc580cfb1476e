// Shards: who owns them, who works on them, and where they are many.

import {html} from './lit-html.js';
import {count, plural} from './format.js';
import {Live} from './live.js';
import {CellMap} from './map.js';
import {accessEnded, choice, heading, linkTo, mapSection} from './parts.js';
import {plansAnswers, plansSection} from './plans.js';
import {seesAll} from './rights.js';
import {rows} from './rows.js';
import {linkWith, place, replace} from './shell.js';

/** A registry may hold a million: only what is shown is kept. */
const keep = ({namespace, shardId, ownerNodeId, holder, lastFailure, status, ownerEpoch, capacityHint}) => ({
  namespace, id: shardId, owner: ownerNodeId, holder: holder?.nodeId ?? '', status, epoch: ownerEpoch, size: capacityHint,
  work: workOf(ownerNodeId, holder, lastFailure), reason: lastFailure?.reason ?? '',
});

/** What the workers have reported, unless the shard is being served. */
function workOf(owner, holder, failure) {
  if (!owner && parseFloat(failure?.quarantine) > 0) {
    return 'quarantined';
  }
  if (!holder) {
    return failure?.kind === 'start' ? 'failed' : '';
  }
  return ['preparing', 'releasing', 'failed'].includes(holder.state) ? holder.state : '';
}

let live = null;

/** Its owner is named, and another still works on it. */
const isMoving = shard => shard.holder !== '' && shard.holder !== shard.owner;

const STATES = {
  moving: isMoving,
  preparing: shard => shard.work === 'preparing',
  failed: shard => shard.work === 'failed',
  quarantined: shard => shard.work === 'quarantined',
  unowned: shard => shard.owner === '',
  inactive: shard => shard.status !== 'active',
};

const LEVELS = 5;

const map = new CellMap((context, node, x, y, size, colours) => {
  context.globalAlpha = 0.16 + 0.84 * node.level / LEVELS;
  context.fillStyle = colours['--accent'];
  context.fillRect(x, y, size, size);
  context.globalAlpha = 1;
  if (node.moving) {
    context.fillStyle = colours['--suspect'];
    context.beginPath();
    context.moveTo(x + size - size / 3, y);
    context.lineTo(x + size, y);
    context.lineTo(x + size, y + size / 3);
    context.fill();
  }
  if (size > 30) {
    context.fillStyle = colours[node.level > 2 ? '--ground' : '--text'];
    context.textAlign = 'center';
    context.fillText(String(node.shards), x + size / 2, y + size / 2 - 5);
    context.textAlign = 'start';
  }
}, ['--accent', '--suspect', '--ground'], nodes => (nodes <= 200 ? 40 : nodes <= 2000 ? 18 : 9));

let shown = {key: '', shards: [], counts: {}, bands: []};

function select(peers, {q = '', namespace = '', state = '', owner = ''}) {
  const key = [live.version, peers.version, q, namespace, state, owner].join('\n');
  if (key !== shown.key) {
    const words = q.toLowerCase().split(/\s+/).filter(Boolean);
    const all = live.list('shard');
    const namespaces = [...new Set(all.map(shard => shard.namespace))];
    const within = all.filter(shard => (!namespace || shard.namespace === namespace)
        && (!owner || shard.owner === owner || shard.holder === owner)
        && words.every(word => [shard.id, shard.owner, shard.holder].some(each => each.toLowerCase().includes(word))));
    const counts = Object.fromEntries(Object.entries(STATES).map(([name, test]) => [name, within.filter(test).length]));
    const shards = STATES[state] ? within.filter(STATES[state]) : within;
    shown = {key, shards, counts, all: within.length, namespaces, bands: bandsOf(shards, peers)};
  }
  return shown;
}

/** The owners by region and zone, each with how much it has. */
function bandsOf(shards, peers) {
  const nodes = new Map();
  for (const shard of shards) {
    const node = nodes.get(shard.owner) ?? nodes.set(shard.owner, {id: shard.owner, shards: 0, moving: 0}).get(shard.owner);
    node.shards++;
    node.moving += isMoving(shard) ? 1 : 0;
  }
  const most = Math.max(...[...nodes.values()].map(node => node.shards), 1);
  const regions = new Map();
  for (const node of [...nodes.values()].sort((a, b) => (a.id < b.id ? -1 : 1))) {
    node.level = Math.ceil(node.shards / most * LEVELS);
    const peer = peers.get('peer', node.id);
    const region = node.id ? peer?.region || 'no region' : 'no owner';
    const zones = regions.get(region) ?? regions.set(region, new Map()).get(region);
    const zone = peer?.zone ?? '';
    (zones.get(zone) ?? zones.set(zone, []).get(zone)).push(node);
  }
  const total = list => list.reduce((sum, node) => sum + node.shards, 0);
  return [...regions].sort(([a], [b]) => (a < b ? -1 : 1)).map(([title, zones]) => ({
    title,
    note: `${plural(total([...zones.values()].flat()), 'shard')} on ${plural([...zones.values()].flat().length, 'node')}`,
    zones: [...zones].sort(([a], [b]) => (a < b ? -1 : 1)).map(([zone, items]) => ({title: `${zone} ${count(total(items))}`, items})),
  }));
}

const node = id => (id ? linkTo('mesh', {peer: id}, id) : html`<span class="bad">none</span>`);

const stateOf = shard => (['failed', 'quarantined'].includes(shard.work)
  ? html`<span class="bad" title=${shard.reason}>${shard.work}</span>`
  : shard.work || (isMoving(shard) ? 'moving' : shard.status));

const columns = [
  {title: 'Shard', class: 'name', cell: shard => linkTo('audit', {kind: 'shard', name: `${shard.namespace}/${shard.id}`}, shard.id)},
  {title: 'Namespace', class: 'wide', cell: shard => shard.namespace},
  {title: 'Owner', cell: shard => node(shard.owner)},
  {title: 'Worked on by', cell: shard => (isMoving(shard) ? html`<span class="moving">${shard.holder}</span>` : shard.holder || html`<span class="soft">no worker</span>`)},
  {title: 'State', class: 'wide', cell: stateOf},
  {title: 'Epoch', class: 'number wide', cell: shard => count(shard.epoch)},
];

const filters = ({q = '', state = '', owner = ''}, {namespaces, counts, all}) => html`
  <div class="filters" role="search">
    <input type="search" aria-label="Filter shards" placeholder="Shard, owner or worker" .value=${q} @input=${e => replace({q: e.target.value})}>
    ${choice('namespace', 'Namespace', [['', 'All namespaces'], ...namespaces.map(each => [each, each])])}
    <div class="states" role="group" aria-label="State">
      <a href=${linkWith({state: ''})} aria-current=${state ? 'false' : 'true'}>all <b>${count(all)}</b></a>
      ${Object.keys(STATES).filter(name => counts[name] || name === state).map(name => html`
        <a href=${linkWith({state: name === state ? '' : name})} aria-current=${name === state ? 'true' : 'false'}>${name} <b>${count(counts[name])}</b></a>`)}
      ${owner ? html`<a href=${linkWith({owner: ''})} aria-current="true" title="Show those of every node">of ${owner} ×</a>` : ''}
    </div>
  </div>`;

export default {
  title: 'Shards',
  answers: plansAnswers,

  isLoading: () => !live.whole,

  reset() {
    live = null;
    shown = {key: ''};
  },

  /** The stream is followed only while somebody looks; then it goes on where it was. */
  opened(moved) {
    live ??= new Live(['shard'], moved, keep);
    live.start();
  },

  closed() {
    live.stop();
  },

  draw(peers) {
    const {parameters} = place();
    const selection = select(peers, parameters);
    return html`
      ${heading('Shards', !seesAll('shard'))}
      ${accessEnded(live)}
      ${plansSection(peers, parameters)}
      ${filters(parameters, selection)}
      ${mapSection('Map of the owners by region and zone', 'Each square is an owner, and a darker one has more shards. A marked corner means that shards are moving to it.', html`
        <canvas id="heat" role="img" aria-label=${`Shards by node and zone; the table below lists ${count(selection.shards.length)}`}
          @click=${e => open(map.at(e))} @pointermove=${point} @pointerleave=${() => point()}></canvas>`)}
      ${selection.shards.length === 0 && live.state !== 'refused' ? html`<p class="soft">${live.state === 'live' ? 'No shard matches.' : 'Loading…'}</p>` : ''}
      ${rows({id: 'shards', label: 'Shards', columns, items: selection.shards, key: each => `${each.namespace}/${each.id}`})}`;
  },

  drawn() {
    const canvas = document.getElementById('heat');
    if (canvas) {
      map.show(canvas, shown.bands, shown.key);
    }
  },
};

function open(found) {
  if (found?.id) {
    location.hash = linkWith({owner: found.id});
  }
}

function point(event) {
  const found = event && map.at(event);
  const canvas = document.getElementById('heat');
  canvas.style.cursor = found ? 'pointer' : '';
  map.tell(document.getElementById('tip'), event, found
    && `${found.id || 'no owner'} · ${plural(found.shards, 'shard')}${found.moving ? `, ${found.moving} moving` : ''}`);
  map.show(canvas, shown.bands, shown.key, found);
}
