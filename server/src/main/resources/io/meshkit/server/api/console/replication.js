// The regions: which takes the writes, how far the others are behind, and moving the writes to another.

import {html} from './lit-html.js';
import {button} from './action.js';
import {Answer} from './answer.js';
import {sides} from './change.js';
import {brief, clock, count, plural, shell, span, who} from './format.js';
import {heading, linkTo} from './parts.js';
import {elsewhere} from './primary.js';
import {canAll, hasView} from './rights.js';
import {sentence} from './sentences.js';
import {link} from './shell.js';

const status = new Answer('meshkit/replication', 1000);
const lost = new Answer(() => (status.value?.own.role === 'invalidated' && canAll('ListLostChanges') ? 'meshkit/replication/lost' : ''), 30_000);

const LOST_SHOWN = 50;
const EPOCHS_SHOWN = 10;

const STEPS = {
  'writes-stopped': ({to}) => `Writes wait until ${to} has the last change`,
  'handed-over': ({to}) => `Handed over: writes wait until ${to} learns that it is the primary`,
  'done': () => 'Done',
  'aborted': ({from, to}) => `Aborted: ${to} did not catch up in time, and ${from} remains the primary`,
};

const isRunning = failover => ['writes-stopped', 'handed-over'].includes(failover?.step);

const preflight = ({checks}) => html`
  <table class="list" aria-label="Checks"><tbody>${checks.map(each => html`
    <tr><th scope="row">${each.name}</th><td class=${each.passed ? 'good' : 'bad'}>${each.passed ? 'passed' : 'failed'}</td>
      <td class="long">${each.found}${each.hint ? html`<div class="soft">${each.hint}</div>` : ''}</td></tr>`)}</tbody></table>`;

const promotion = region => ({
  verb: 'PromoteRegion',
  on: {},
  label: 'Promote',
  title: `Promote ${region}`,
  path: `meshkit/replication/regions/${encodeURIComponent(region)}:promote`,
  needsTicket: true,
  preview: tried => html`<p>Writes pause until ${region} has the last change; then it accepts writes. Nothing is lost.</p>${preflight(tried)}`,
  isPossible: tried => tried.checks.every(each => each.passed),
  done: 'begun',
  command: ['mesh', 'clusters', 'promote', region],
});

function fencing(record) {
  const word = record.fenced ? 'Unfence' : 'Fence';
  return {
    verb: `${word}Writes`,
    on: {},
    label: `${word} writes`,
    title: `${word} writes`,
    path: `meshkit/replication:${word.toLowerCase()}`,
    preview: tried => html`
      <p>${record.fenced ? 'Clients can write again.' : 'No region accepts writes to replicated records until you unfence. Leases are not affected.'}</p>
      ${sides(record, tried.replication)}`,
    command: ['mesh', 'replication', word.toLowerCase()],
  };
}

function connection(each, own) {
  if (each.region === own.region) {
    return 'this region';
  }
  return each.reachable
    ? html`answers <span class="soft">${each.transport}</span>`
    : html`<span class="bad">silent for ${span(parseFloat(each.silentFor ?? 0))}</span>`;
}

const table = (regions, own, decides) => html`
  <table class="list" aria-label="Regions">
    <thead><tr><th>Region</th><th>Role</th><th>Link</th><th class="number wide">Epoch</th><th class="number wide">Changes</th>
      <th class="number">Behind</th><th class="number">Lag</th><th><span class="hidden">Actions</span></th></tr></thead>
    <tbody>${regions.map(each => html`
      <tr>
        <td><b>${each.region}</b></td>
        <td class=${each.state?.role === 'invalidated' ? 'bad' : ''}>${each.state?.role ?? 'unknown'}${each.state && !each.reachable ? html` <span class="soft">as last known</span>` : ''}</td>
        <td>${connection(each, own)}</td>
        <td class="number wide">${each.state?.position?.epoch ?? '–'}</td>
        <td class="number wide">${each.state ? count(each.state.position?.sequence) : '–'}</td>
        <td class="number">${each.state?.role === 'follower' ? count(each.lagRecords) : '–'}</td>
        <td class="number">${each.state?.role === 'follower' ? brief(parseFloat(each.lag ?? 0)) : '–'}</td>
        <td class="actions">${decides && each.region !== own.region ? button(promotion(each.region)) : ''}</td>
      </tr>`)}</tbody>
  </table>`;

/** What is wrong with the regions, as sentences. */
export const warnings = ({own, regions, drift}) => [
  own.replication?.fenced && 'Writes are fenced: no client can change a replicated record.',
  ...regions.flatMap(({region, reachable, problem, state}) => [
    !reachable && `${region} does not answer: ${problem}`,
    state?.trouble && `${region}: ${state.trouble}`,
    state?.role === 'invalidated' && html`${region} is invalidated, with ${plural(state.lostRecords, 'change')} that the primary lacks.
      To save those changes and resume replication: <code>${shell(['omnirelay', 'mesh', 'replication', 'rejoin', region])}</code>`,
  ]),
  ...drift.map(each => `Drift: ${each}`),
].filter(Boolean);

const failover = it => html`
  <section><h2>${isRunning(it) ? 'Failover in progress' : 'Last failover'}</h2>
    <dl>
      <dt>Way</dt><dd>${it.from} to ${it.to}, ${it.forced ? 'forced' : 'planned'}</dd>
      <dt>State</dt><dd><span role="status" class=${it.step === 'done' ? '' : 'bad'}>${STEPS[it.step](it)}</span></dd>
      <dt>Began</dt><dd>${clock(it.startedAt)}</dd>
      ${it.step === 'writes-stopped' ? html`<dt>Gives up</dt><dd>${clock(it.abortAt)}</dd>` : ''}
      ${it.endedAt && !it.forced ? html`<dt>Writes paused</dt><dd>${brief((new Date(it.endedAt) - new Date(it.startedAt)) / 1000)}</dd>` : ''}
      <dt>By</dt><dd title=${it.requestedBy}>${who(it.requestedBy)}</dd>
      <dt>Why</dt><dd>${it.reason} <span class="soft">${it.changeTicket}</span></dd>
    </dl>
  </section>`;

const epochs = record => html`
  <section><h2>Primaries</h2>
    <table class="list"><thead><tr><th>Region</th><th class="number">Epoch</th><th class="number">After change</th></tr></thead>
      <tbody>${record.epochs.slice(-EPOCHS_SHOWN).reverse().map(each => html`
        <tr><td>${each.region}</td><td class="number">${each.epoch}</td><td class="number">${count(each.afterSequence)}</td></tr>`)}</tbody></table>
    ${hasView('audit', {kind: 'replication'}) ? html`<p><a href=${link('audit', {kind: 'replication'})}>The whole history</a></p>` : ''}
  </section>`;

const scope = record => html`
  <section><h2>What is replicated</h2>
    <dl>
      <dt>Kinds</dt><dd>${record.scope?.kinds.join(', ') || 'all'}</dd>
      <dt>Namespaces</dt><dd>${record.scope?.namespaces.join(', ') || 'all'}</dd>
    </dl>
  </section>`;

function losses(own) {
  const entries = lost.look()?.entries.slice(0, LOST_SHOWN) ?? [];
  if (lost.problem) {
    return html`<p class="problem">${lost.problem.message}</p>`;
  }
  return entries.length === 0 ? '' : html`
    <section><h2>Changes that the primary lacks</h2>
      <table class="list"><thead><tr><th>When</th><th>What happened</th><th class="wide">Why</th></tr></thead>
        <tbody>${entries.map(entry => html`
          <tr><td class="time">${clock(entry.time)}</td><td class="long">${linkTo('audit', {revision: entry.revision}, sentence(entry))}</td>
            <td class="long wide">${entry.reason}</td></tr>`)}</tbody></table>
      <p class="soft">The oldest first, at most ${LOST_SHOWN}. All of them: <code>${shell(['omnirelay', 'mesh', 'replication', 'lost', own.region])}</code></p>
    </section>`;
}

/** Where changes are made if not here. A forced promotion loses changes, so it is left to the command line. */
function wayToPrimary({own, regions}) {
  const region = own.replication.epochs.at(-1).region;
  const isSilent = regions.some(each => each.region === region && !each.reachable);
  return html`
    ${elsewhere({region, nodes: own.replication.regions.find(each => each.name === region)?.nodes ?? []})}
    ${isSilent && own.role === 'follower' ? html`<p>If ${region} is lost, this command shows what a forced failover would lose:
      <code>${shell(['omnirelay', 'mesh', 'clusters', 'promote', own.region, '--force', '--dry-run', '--reason', 'WHY', '--ticket', 'TICKET'])}</code></p>` : ''}`;
}

function content(found) {
  const {own, regions} = found;
  const record = own.replication;
  if (!own.region) {
    return html`<p>Replication is not configured for this quorum.</p>
      <p class="soft"><code>omnirelay mesh replication start NAME</code> makes it the first region.</p>`;
  }
  const decides = own.role === 'primary' && !isRunning(record.failover);
  return html`
    ${warnings(found).map(each => html`<p class="problem long">${each}</p>`)}
    <section>
      ${table(regions, own, decides)}
      ${decides ? html`<p class="actions">${button(fencing(record))}</p>` : ''}
      ${own.role === 'primary' ? '' : wayToPrimary(found)}
    </section>
    ${losses(own)}
    <div class="columns">${record.failover ? failover(record.failover) : ''}${epochs(record)}${scope(record)}</div>`;
}

export default {
  title: 'Replication',
  answers: [status, lost],

  draw() {
    const found = status.look();
    return html`
      ${heading('Replication')}
      ${status.problem ? html`<p class="problem" role="alert">${status.problem.message}</p>` : ''}
      ${found ? content(found) : ''}`;
  },
};
