// What is wrong in the registry, and what to do about it.

import {html} from './lit-html.js';
import {activity, capitalized} from './activities.js';
import {ownServices} from './catalog.js';
import {clock, count, person, plural} from './format.js';
import {diskProblems, health, healthLabel, isDown} from './health.js';
import {wrongs} from './mesh.js';
import {linkTo} from './parts.js';
import {abortOf} from './release.js';
import {warnings} from './replication.js';
import {rejection} from './requests.js';
import {can, canOn, hasView, seesAll} from './rights.js';
import {isIdle, signOf} from './services.js';
import {conditionOf, describe, sign, trouble} from './signs.js';

const PER_KIND_MAX = 5;
const DAY_MS = 86_400_000;

const item = (condition, name, detail, advice) => html`
  <li><span class="finding">${sign(condition)}${name} ${detail}</span><span class="advice">${advice}</span></li>`;

const run = command => html`Run <code>omnirelay ${command}</code>.`;

/** The problems of one kind, and how many there are. A long list is cut short. */
const group = (list, draw, noun, view, parameters = {}) => ({
  size: list.length,
  items: [
    ...list.slice(0, PER_KIND_MAX).map(draw),
    ...(list.length > PER_KIND_MAX ? [html`<li><span class="more">${linkTo(view, parameters, `and ${plural(list.length - PER_KIND_MAX, `more ${noun}`)}`)}</span></li>`] : []),
  ],
});

function ofQuorum({leases, probes}) {
  const {status} = health;
  const quorum = linkTo('quorum', {}, 'The quorum');
  const items = [
    ...(isDown() && health.state !== 'disconnected' ? [item('left', quorum, `is down: ${healthLabel()}`, 'Start the nodes that are down, or repair the network between them.')] : []),
    ...health.lost.map(node => item('left', linkTo('quorum', {}, node), 'is unreachable', 'Start it, or replace it if its machine is lost.')),
    ...diskProblems().map(({node, text}) => item('left', linkTo('quorum', {}, node), `has a disk problem. ${text}`, run('doctor'))),
    ...[...status?.warnings ?? [], status?.trouble, status && !status.ready && !isDown() && `${status.node} is not ready.`,
      status?.diskLow && `The disk of ${status.node} is nearly full.`].filter(Boolean)
        .map(warning => item('suspect', quorum, `has a warning: ${warning}`, run('doctor'))),
    ...(leases?.guardEngaged ? [hold(leases)] : []),
    ...(probes?.results ?? []).filter(each => each.state === 'failing').map(each => item('left', `The probe ${each.probe}`, `is failing: ${each.message}`, run('doctor'))),
  ];
  return {size: items.length, items};
}

const hold = ({held, heldUntil, guardReason}) => item('suspect', linkTo('services', {state: 'findings'}, 'The mass-expiry guard'),
    `is holding ${plural(held, 'overdue peer')} until ${heldUntil ? clock(heldUntil) : 'they return or an operator releases it'}${guardReason ? `, because ${guardReason}` : ''}`,
    'Check the network between these peers and the registry.');

const ownFinding = service => service.findings.find(each => each.kind !== 'expiry-held');

const passiveCalls = service => service.findings.filter(each => each.kind === 'passive-cluster').map(each => `; ${each.message}`).join('');

function ofService(service) {
  const name = linkTo('services', {name: service.name}, service.name);
  if (service.isMissing) {
    return item('left', name, 'has no instances', 'Start an instance, and check that it registers with this role.');
  }
  return service.summary?.needsAttention
    ? item(signOf(service), name, `is ${describe(service)}${passiveCalls(service)}`, `Open it to see ${isIdle(service) ? 'why it gets no calls' : 'which instances are affected, and why'}.`)
    : item(signOf(service), name, `has a warning: ${ownFinding(service).message}`, 'Open it, and check its instances and its split.');
}

const operatorMust = (verb, action) => (can(verb, 'peer') ? `${capitalized(action)}.` : `An operator can ${action}.`);

const PEER_ADVICE = {
  left: () => 'Restart it, or deregister it if it is gone for good.',
  suspect: () => 'Check that it is running and can reach the registry.',
  quarantined: () => operatorMust('UnquarantinePeer', 'lift the quarantine once it is repaired'),
  cordoned: () => operatorMust('UncordonPeer', 'uncordon it after the maintenance'),
  draining: () => 'Open it to see whether its shards can move.',
  drained: () => operatorMust('ResumePeer', 'resume it after the maintenance'),
};

const ofPeer = peer => item(conditionOf(peer), linkTo('mesh', {peer: peer.id}, peer.id), html`<span class="soft">${trouble(peer)}</span>`,
    PEER_ADVICE[conditionOf(peer)]?.() ?? 'Open it to see the details.');

/** Nothing assigns these shards, although the namespace counts as steady. */
const lacksOwners = ({state, unownedShards}) => state === 'steady' && unownedShards > 0;

const ofUnowned = ({namespace, unownedShards}) => item('left', linkTo('shards', {namespace, state: 'unowned'}, `Shards of ${namespace}`),
    `include ${count(unownedShards)} without an owner`, 'Start a worker for this namespace, or assign the shards.');

const ofNamespace = ({state, namespace, detail}) => item(state === 'failed' ? 'left' : 'draining', linkTo('shards', {namespace}, `Shards of ${namespace}`),
    html`<span class="soft">${detail}</span>`, state !== 'plan-pending' ? 'Open the shards to see which moves or workers have failed.'
      : can('ApproveRebalancePlan', 'rebalance_plan') ? 'Review the plan, and approve or cancel it.' : 'An operator can approve the plan.');

const ofDocument = ({name, rejected, current}) => item('left', linkTo('config', {name}, name), `has a version that ${plural(rejected, 'instance')} rejected`,
    `Open it to see the reason, and ${canOn('PutConfig', 'config', name) ? 'correct or roll back' : 'ask an operator to correct'} version ${count(current.version)}.`);

const isRecent = (time, days) => Date.now() - Date.parse(time) < days * DAY_MS;

const ofAbort = ({name, release}) => item('suspect', linkTo('config', {name}, `The release of ${name}`), abortOf(release),
    'Open it, and find the cause before the next release.');

const ofRejection = rejected => item('stopped', '', rejection(rejected), linkTo('approvals', {}, 'See your requests.'));

const ofCluster = cluster => item('suspect', linkTo('mesh', {cluster: cluster.id}, `Cluster ${cluster.id}`), `is ${describe(cluster)}`, 'Ask its owners whether this is planned.');

const ofRegions = warning => item('left', linkTo('replication', {}, 'Replication:'), warning, 'Open it to see the regions, and what you can do.');

const ofApproval = ({approval: {id, requester, requesterName, verb}, mayApprove, mayApply}) => item('draining', linkTo('approvals', {q: id}, `Request ${id}`),
    `of ${person(requester, requesterName)} to ${activity(verb)} is ${mayApply ? 'approved' : 'waiting'}`,
    mayApply ? 'Open it, and apply the change.' : mayApprove ? 'Open it, and approve or reject it.' : 'Someone else must approve or reject it.');

/** A team that may discover other teams' services is not responsible for them. */
function problems(live, found) {
  const own = can('CordonPeer', 'peer') ? [] : ownServices();
  const isOwn = name => own.length === 0 || own.includes(name);
  const {peers, clusters} = wrongs(live);
  const services = (found.services ?? []).filter(each => isOwn(each.name) && (each.isMissing ? own.length > 0 : each.summary?.needsAttention || ownFinding(each)));
  return [
    ofQuorum(found),
    group(found.replication ? warnings(found.replication) : [], ofRegions, 'warning', 'replication'),
    group(services.sort((a, b) => isIdle(b) - isIdle(a) || a.endpoints - b.endpoints), ofService, 'service', 'services', {state: 'attention'}),
    group(found.documents.filter(({release, meta}) => release?.state === 'aborted' && isRecent(meta.updatedAt, 7)), ofAbort, 'release', 'config'),
    group((found.reports ?? []).filter(each => each.rejected), ofDocument, 'document', 'config'),
    group((found.balance?.statuses ?? []).filter(each => ['failed', 'plan-pending'].includes(each.state) || each.failingNodeIds?.length), ofNamespace, 'namespace', 'shards'),
    group((found.balance?.statuses ?? []).filter(lacksOwners), ofUnowned, 'namespace', 'shards', {state: 'unowned'}),
    group(clusters, ofCluster, 'cluster', 'mesh'),
    group(peers.filter(peer => isOwn(peer.role)), ofPeer, 'peer', 'mesh', {status: 'attention'}),
    group((found.approvals?.reviews ?? []).filter(each => !each.problem && (each.approvalsMissing || each.mayApply)), ofApproval, 'approval', 'approvals'),
    group((found.approvals?.rejections ?? []).filter(each => isRecent(each.rejectedAt, 1)), ofRejection, 'rejection', 'approvals'),
  ];
}

/**
 * @param found services, documents and the reports on them, balance, leases, probes, replication and approvals, as far as they are known
 * @param answers from which they come
 */
export function attentionSection(live, found, answers) {
  if (!['services', 'mesh', 'shards', 'quorum'].some(view => hasView(view)) && !found.reports && !found.approvals) {
    return '';
  }
  const groups = problems(live, found);
  const size = groups.reduce((sum, each) => sum + each.size, 0);
  const unread = answers.find(answer => answer.problem);
  const isComplete = live.whole && !isDown() && !unread && !answers.some(answer => answer.isLoading) && (health.state !== 'unknown' || !can('ListQuorumMembers') || !hasView('quorum'));
  const calm = seesAll('peer') && ownServices().length === 0 ? 'Nothing needs attention' : 'Nothing that you can see needs attention';
  return html`
    <section class="attention ${size ? 'troubled' : isComplete ? 'calm' : ''}">
      <h2>${size ? `${count(size)} ${size === 1 ? 'thing needs' : 'things need'} attention` : isComplete ? calm : 'Checking…'}</h2>
      ${size ? html`<ul class="plain">${groups.flatMap(each => each.items)}</ul>` : ''}
      ${unread ? html`<p class="soft">This list may be incomplete: ${unread.problem.message}</p>` : ''}
    </section>`;
}
