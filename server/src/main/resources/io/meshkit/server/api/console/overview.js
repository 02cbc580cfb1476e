// The first page: whether the registry is healthy, and what needs attention.

import {html} from './lit-html.js';
import {Answer} from './answer.js';
import {get} from './api.js';
import {attentionSection} from './attention.js';
import {hasStatusOfAll, lookUpServices, STATUS_PATH} from './catalog.js';
import {keep} from './config.js';
import {ago, count, plural} from './format.js';
import {health, healthLabel} from './health.js';
import {Live} from './live.js';
import {loadCharts, startSampling, stopSampling} from './load.js';
import {peerCounts} from './mesh.js';
import {heading, linkTo} from './parts.js';
import {balancePath} from './plans.js';
import {recentChanges, recentSection} from './recent.js';
import {reviewsPath} from './requests.js';
import {canAll, hasView, mightOn, namesFor, pathIfAllowed, seesAll, seesAllHistory, watchOf} from './rights.js';
import {isDegraded, isIdle} from './services.js';
import {link} from './shell.js';

const DOCUMENTS_MAX = 8;

let peers = null;

/** The documents and locks of a viewer who may not read the registry's own counts. */
let own = null;

const services = new Answer(() => (hasView('services') && (hasStatusOfAll() || peers.whole) ? STATUS_PATH : ''), undefined,
    path => (hasStatusOfAll() ? get(path) : lookUpServices(peers)));
const reports = new Answer(() => own.list('config').slice(0, DOCUMENTS_MAX).map(each => each.name).filter(name => mightOn('GetConfig', 'config', name)).join(' '), 10_000,
    names => Promise.all(names.split(' ').map(name => get(`meshkit/config/${encodeURIComponent(name)}/status?limit=1`))));
const capacity = new Answer(pathIfAllowed('GetCapacity', 'meshkit/capacity'), 5000);
const balance = new Answer(balancePath, 10_000);
const leases = new Answer(pathIfAllowed('GetLeaseSummary', 'meshkit/leases:summary'));
const probes = new Answer(pathIfAllowed('ListProbes', 'omnirelay/control/probes'), 5000);
const replication = new Answer(pathIfAllowed('GetReplicationStatus', 'meshkit/replication'));
const reviews = new Answer(() => (hasView('approvals') ? reviewsPath() : ''));
const aborted = new Answer(() => (hasCounts('config') && canAll('ListConfig') ? `meshkit/config?releaseState=aborted&orderBy=modRevision%20desc&pageSize=${DOCUMENTS_MAX}` : ''), 5000);

const hasCounts = kind => canAll('GetCapacity') && seesAll(kind);

function records(kind) {
  if (hasCounts(kind)) {
    return capacity.look()?.records.find(each => each.kind === kind)?.records;
  }
  if (kind === 'shard') {
    return balance.look()?.statuses.reduce((sum, each) => sum + each.shards, 0);
  }
  return own.whole ? own.list(kind).length : undefined;
}

const nextSteps = () => html`
  <section><h2>The registry is empty. Next steps:</h2>
    <p>Register an instance of a service:</p>
    <pre>omnirelay mesh peers create orders-1 --role orders --endpoint grpc=10.0.0.7:8443</pre>
    <p><a href=${link('config', {create: 'yes'})}>Create a config document</a>, or store a file:</p>
    <pre>omnirelay mesh config put orders -f application.yml</pre>
    <p>Or import the sample mesh:</p>
    <pre>omnirelay mesh import samples/lakehouse-mesh.yaml</pre>
  </section>`;

const tile = (view, title, value, note, isBad = false) => (hasView(view) ? html`
  <a class="tile" href=${link(view)}><span class="soft">${title}</span><b>${value ?? '–'}</b><span class=${isBad ? 'bad' : 'soft'}>${note}</span></a>` : '');

const known = number => (number === undefined ? undefined : count(number));

const counted = numbers => Object.entries(numbers).filter(([, number]) => number).map(([words, number]) => `${count(number)} ${words}`).join(', ');

function tiles(live) {
  const all = services.look()?.services;
  const idle = all?.filter(isIdle).length;
  const degraded = all?.filter(isDegraded).length;
  const {out, stopped} = peerCounts(live);
  const unowned = balance.look()?.statuses.reduce((sum, each) => sum + each.unownedShards, 0);
  const verdict = {'healthy': 'Healthy', 'degraded': 'Degraded', 'no-quorum': 'No quorum', 'unreachable': 'Unreachable', 'disconnected': 'Unknown'}[health.state];
  return html`
    <div class="tiles">
      ${tile('quorum', 'Quorum', verdict, healthLabel() || (verdict ? `${plural(health.members.length, 'node')}, led by ${health.status.leader}` : ''), health.state !== 'healthy')}
      ${tile('services', 'Services', known(all?.length), counted({'without traffic': idle, 'degraded': degraded}), true)}
      ${tile('mesh', 'Peers', live.whole ? count(live.list('peer').length) : undefined, counted({'out of service': out, 'stopped': stopped}), out > 0)}
      ${hasCounts('shard') || balancePath() ? tile('shards', 'Shards', known(records('shard')), unowned ? `${count(unowned)} without an owner` : '', true) : ''}
      ${seesAll('config') ? tile('config', 'Config documents', known(records('config')), '') : ''}
      ${watchOf('leadership') ? tile('workers', 'Locks', known(records('leadership')), records('leadership') ? 'held or released' : '') : ''}
    </div>`;
}

function ownDocuments() {
  const documents = own.list('config');
  return hasView('config') && !seesAll('config') ? html`
    <section><h2>Your config documents</h2>
      <ul class="plain history">${documents.slice(0, DOCUMENTS_MAX).map(({name, meta}) => html`
        <li>${linkTo('config', {name}, name)} <span class="soft">version ${count(meta.version)}, changed ${ago(meta.updatedAt)}</span></li>`)}</ul>
      ${own.whole && documents.length === 0 ? html`<p class="soft">You have no config documents yet.</p>` : ''}
      <p class="actions">
        ${namesFor('PutConfig', 'config').length ? html`<button type="button" @click=${() => (location.hash = link('config', {create: 'yes'}))}>New document</button>` : ''}
        ${documents.length > DOCUMENTS_MAX ? linkTo('config', {}, `All ${count(documents.length)} documents`) : ''}
      </p>
    </section>` : '';
}

function probeResults() {
  const results = probes.look()?.results;
  return html`
    <section><h2>Probes${results?.[0]?.source ? ` of ${results[0].source}` : ''}</h2>
      ${results?.length ? html`
        <table class="list"><thead><tr><th>Probe</th><th>Result</th><th class="number">Latency</th><th class="number">Last run</th></tr></thead>
          <tbody>${results.map(each => html`
            <tr><td class="long">${each.probe}</td>
              <td class="long">${!each.time ? 'not run yet' : each.ok ? html`<span class="good">passed</span>` : html`<span class="bad">failed</span> ${each.message}`}</td>
              <td class="number">${each.latency ? `${count(Math.round(parseFloat(each.latency) * 1000))} ms` : ''}</td><td class="number">${ago(each.time)}</td></tr>`)}</tbody></table>`
        : html`<p class="soft">${probes.problem?.message ?? (results ? 'This node runs no probes.' : '…')}</p>`}
    </section>`;
}

export default {
  title: 'Overview',
  answers: [services, reports, capacity, balance, recentChanges, leases, probes, replication, reviews, aborted],
  isLoading: () => !own.whole,

  opened(moved) {
    own = new Live(['config', 'leadership'].filter(kind => !hasCounts(kind)), moved, record => (record.scope ? {} : keep(record))).start();
    if (canAll('/metrics')) {
      startSampling();
    }
  },

  closed() {
    own.stop();
    stopSampling();
  },

  draw(live) {
    peers = live;
    const isEmpty = canAll('RegisterPeer') && live.whole && live.list('peer').length === 0 && capacity.look() && !['shard', 'config', 'leadership'].some(records);
    const found = {services: services.look()?.services, reports: reports.look(), balance: balance.look(), leases: leases.look(), probes: probes.look(),
      replication: replication.look(), approvals: reviews.look(), documents: aborted.look()?.configs ?? own.list('config')};
    const isLimited = ['peer', 'config', 'shard', 'leadership'].some(kind => watchOf(kind) && !seesAll(kind)) || (hasView('audit') && !seesAllHistory());
    const columns = [
      [ownDocuments()],
      [recentSection()],
      [canAll('/metrics') && loadCharts(), canAll('ListProbes') && probeResults()],
    ].map(sections => sections.filter(Boolean)).filter(sections => sections.length);
    return html`
      ${heading('Overview', isLimited)}
      ${attentionSection(live, found, [services, reports, balance, probes, replication, reviews, aborted])}
      ${isEmpty ? nextSteps() : ''}
      ${tiles(live)}
      <div class="columns">${columns.map(sections => html`<div>${sections}</div>`)}</div>`;
  },
};
