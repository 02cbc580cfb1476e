// Rebalancing: how each namespace is spread, and the plans that change it, move by move.

import {html} from './lit-html.js';
import {button} from './action.js';
import {Answer} from './answer.js';
import {ago, clock, count, plural, who} from './format.js';
import {firstOf} from './more.js';
import {can} from './rights.js';
import {linkWith} from './shell.js';

export const balancePath = () => (can('ListRebalanceStatus', 'shard') ? 'meshkit/rebalance' : '');

const statuses = new Answer(balancePath);

export const plansAnswers = [statuses];

const ROWS_SHOWN = 100;
const CLOSED_MAX = 5;

const VERBS = {
  approve: ['ApproveRebalancePlan', 'Approve'],
  pause: ['PauseRebalancePlan', 'Pause'],
  resume: ['ResumeRebalancePlan', 'Resume'],
  cancel: ['CancelRebalancePlan', 'Cancel plan'],
  rollback: ['RollbackRebalancePlan', 'Roll back'],
};

/** What can be done in each state. */
const STEPS = {
  pending: ['approve', 'cancel'],
  executing: ['pause', 'cancel', 'rollback'],
  paused: ['resume', 'cancel', 'rollback'],
  completed: ['rollback'],
  failed: ['rollback'],
  cancelled: ['rollback'],
};

const isOpen = plan => ['pending', 'executing', 'paused'].includes(plan.state);

const EFFECTS = {
  plan: 'The plan waits for approval before any shard moves.',
  approve: 'The shards begin to move.',
  pause: 'No further move begins until the plan is resumed. Moves that have begun are finished.',
  resume: 'The remaining shards begin to move.',
  cancel: 'The remaining moves are dropped. Shards that have already moved stay where they are.',
  rollback: 'A new plan moves these shards back at once.',
};

function loads(plan) {
  const [changed, more] = firstOf('loads', plan.loads.filter(load => load.currentShards !== load.proposedShards), ROWS_SHOWN, 'node');
  return changed.length === 0 ? '' : html`
    <table class="list">
      <caption>Load per node, in shards</caption>
      <thead><tr><th>Node</th><th class="number">Before</th><th class="number">After</th><th class="number">Fair share</th></tr></thead>
      <tbody>${changed.map(load => html`
        <tr><td>${load.nodeId}</td><td class="number">${count(load.currentShards)}</td><td class="number"><b>${count(load.proposedShards)}</b></td>
          <td class="number">${load.fairShards.toFixed(1)}</td></tr>`)}</tbody>
    </table>
    ${more}`;
}

const isPending = move => move.state === 'pending';

/** @param before the plan as it is now, unless it is new */
const preview = (word, before) => ({rebalancePlan: plan}) => {
  if (!plan?.moves.length) {
    return html`<p>No shard needs to move.</p>`;
  }
  const stops = ['pause', 'cancel'].includes(word);
  const remaining = (stops ? before : plan).moves.filter(isPending);
  // The dry run skips the moves that are impossible now. A rollback is another plan.
  const impossible = stops ? [] : plan.moves.filter((move, i) => move.state === 'skipped' && (word === 'rollback' || isPending(before.moves[i])));
  const [listed, more] = firstOf('preview', [...impossible, ...remaining], ROWS_SHOWN, 'move');
  return html`
    ${impossible.length ? html`<p class="problem warning">${plural(impossible.length, 'move is', 'moves are')} impossible now, and will be skipped.</p>` : ''}
    <p>${remaining.length || stops ? `${plural(remaining.length, 'move')}. ${EFFECTS[word]}` : 'No shard would move.'}</p>
    <table class="list">
      <caption>Moves</caption>
      <thead><tr><th>Shard</th><th>From</th><th>To</th></tr></thead>
      <tbody>${listed.map(move => html`
        <tr title=${move.reason}><td>${move.shardId}</td><td>${move.fromNodeId || 'no owner'}</td><td>${move.toNodeId}${impossible.includes(move) ? html`<div class="bad">Impossible: ${move.detail}</div>` : ''}</td></tr>`)}</tbody>
    </table>
    ${more}
    ${stops || impossible.length ? '' : loads(plan)}`;
};

const change = (plan, word) => ({
  verb: VERBS[word][0],
  on: {name: plan.id, namespace: plan.namespace},
  label: VERBS[word][1],
  title: `${VERBS[word][1].replace(/ plan$/, '')} plan ${plan.id}`,
  path: `meshkit/rebalance-plans/${encodeURIComponent(plan.id)}:${word}`,
  // A running plan changes with each move, and it must be possible to stop it nevertheless.
  before: plan.state === 'executing' ? undefined : plan,
  preview: preview(word, plan),
  isPossible: tried => !['approve', 'rollback'].includes(word) || tried.rebalancePlan.moves.some(isPending),
  command: ['mesh', 'shards', 'rebalance', word, plan.id],
});

const newPlan = ({namespace}) => ({
  verb: 'CreateRebalancePlan',
  on: {namespace},
  label: 'Plan',
  title: `Plan the best moves for ${namespace}`,
  path: 'meshkit/rebalance-plans',
  body: {namespace},
  preview: preview('plan'),
  command: ['mesh', 'shards', 'rebalance', 'plan', namespace],
});

const ORDER = ['moving', 'failed', 'pending', 'skipped', 'done'];

const scores = move => Object.entries(move.scores)
    .filter(([, score]) => score !== 0)
    .map(([name, score]) => `${name} ${score > 0 ? '+' : ''}${score.toFixed(2)}`).join(', ');

function moves(plan) {
  const sorted = plan.moves.toSorted((a, b) => ORDER.indexOf(a.state) - ORDER.indexOf(b.state));
  const [listed, more] = firstOf(plan.id, sorted, ROWS_SHOWN, 'move');
  return html`${movesTable(listed)}${more}`;
}

const movesTable = listed => html`
  <table class="list moves">
    <thead><tr><th>Shard</th><th>From</th><th>To</th><th>State</th><th class="wide">Why</th><th class="wide">Better by</th></tr></thead>
    <tbody>${listed.map(move => html`
      <tr><td>${move.shardId}</td><td>${move.fromNodeId || 'no owner'}</td><td>${move.toNodeId}</td>
        <td class=${move.state === 'failed' ? 'bad' : move.state}>${move.state}${move.detail ? html`<div class="soft">${move.detail}</div>` : ''}</td>
        <td class="wide">${move.reason}</td><td class="wide soft">${scores(move)}</td></tr>`)}</tbody>
  </table>`;

function planCard(plan, isShown) {
  const done = plan.moves.filter(move => move.state === 'done').length;
  return html`
    <article class="plan">
      <header>
        <a href=${linkWith({plan: isShown ? '' : plan.id})} aria-expanded=${isShown}><b>${plan.id}</b></a>
        <span class=${plan.state === 'failed' ? 'bad' : ''}>${plan.state}</span>
        <span>${plan.summary?.detail} <meter min="0" max=${Math.max(1, plan.moves.length)} .value=${done} aria-label="Shards that have moved"></meter></span>
        <span class="soft">${plan.endedAt ? `ended ${ago(plan.endedAt)}` : `created ${clock(plan.createdAt)} by ${who(plan.createdBy)}`}</span>
        <span class="actions">${isShown || isOpen(plan) ? STEPS[plan.state].map(word => button(change(plan, word))) : ''}</span>
      </header>
      ${isShown ? moves(plan) : ''}
    </article>`;
}

const WORRYING = ['failed'];

export function plansSection(live, {plan: chosen, namespace}) {
  const isShown = each => !namespace || each.namespace === namespace;
  const list = statuses.look()?.statuses.filter(isShown) ?? [];
  const plans = live.list('rebalance_plan').filter(isShown).sort((a, b) => (a.createdAt < b.createdAt ? 1 : -1));
  const open = plans.filter(isOpen);
  const closed = plans.filter(plan => !isOpen(plan)).filter((plan, i) => i < CLOSED_MAX || plan.id === chosen);
  return list.length + plans.length === 0 && !statuses.problem ? '' : html`
    <section aria-labelledby="balance">
      <h2 id="balance">Balance</h2>
      ${statuses.problem ? html`<p class="problem">${statuses.problem.message}</p>` : ''}
      <table class="list">
        <thead><tr><th>Namespace</th><th>State</th><th class="number">Shards</th><th class="number wide">Moving</th><th class="number">Unowned</th><th class="number wide" title="How far the fullest node is above its share">Imbalance</th><th><span class="hidden">Actions</span></th></tr></thead>
        <tbody>${list.map(each => html`
          <tr><td><a href=${linkWith({namespace: each.namespace})}>${each.namespace}</a></td>
            <td><span class=${WORRYING.includes(each.state) ? 'bad' : ''}>${each.state.replace('-', ' ')}</span> <span class="soft wide">${each.detail}</span></td>
            <td class="number">${count(each.shards)}</td><td class="number wide">${count(each.movingShards)}</td>
            <td class="number ${each.unownedShards ? 'bad' : ''}">${count(each.unownedShards)}</td>
            <td class="number wide">${count(Math.round(each.imbalancePercent))} %</td>
            <td class="actions">${open.some(plan => plan.namespace === each.namespace) ? '' : button(newPlan(each))}</td></tr>`)}</tbody>
      </table>
      ${[...open, ...closed].map(plan => planCard(plan, chosen ? chosen === plan.id : isOpen(plan)))}
    </section>`;
}
