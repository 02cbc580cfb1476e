// Audit entries as sentences: who did what to which record.

import {activities, wordsOfVerb} from './activities.js';
import {isReleasing} from './content.js';
import {count, named, plural, who} from './format.js';
import {recordsOf} from './requests.js';

const NOUNS = {access_end: 'the access of', config: 'config document', config_purge: 'config document', leadership: 'lock', binding: 'role binding', approval: 'approval request', namespace_quota: 'quota'};

export const nounOf = kind => NOUNS[kind] ?? kind.replaceAll('_', ' ');

/** One side of a change. It is undefined if the record did not exist, or if the viewer may not read records. */
export const recordOf = side => (side ? Object.values(side)[0] : undefined);

/** The records to which a binding or a right is limited; empty if it applies to all. */
export const limitsOf = binding => [
  ['clusters', 'cluster'], ['namespaces', 'namespace'], ['configs', 'document'], ['peerRoles', 'peer role'], ['locks', 'lock'],
].filter(([field]) => binding[field]?.length)
    .map(([field, noun]) => `${noun}${binding[field].length > 1 || binding[field][0].endsWith('*') ? 's' : ''} ${binding[field].join(', ')}`)
    .concat(binding.labelSelector ? [`labels ${binding.labelSelector}`] : []).join(' and ');

const ACCESS = {'mesh.observe': 'monitoring', 'mesh.read': 'read', 'mesh.operate': 'operator', 'mesh.admin': 'administrator', 'mesh.lock': 'lock'};

const holderOf = binding => (binding.group ? `the group ${who(binding.group)}` : who(binding.principal));

function accessOf(binding) {
  if (binding.blocked) return 'a block of all access';
  const access = Object.hasOwn(ACCESS, binding.role) ? `${binding.verbs.length ? 'restricted ' : ''}${ACCESS[binding.role]} access` : `the role ${binding.role}`;
  return limitsOf(binding) ? `${access} to ${limitsOf(binding)}` : access;
}

/** The key is the first word of the verb. Any other verb is described by what it did to the record. */
const PAST = {
  approve: 'approved', cancel: 'cancelled', claim: 'claimed', cordon: 'cordoned', create: 'created', delete: 'deleted', demote: 'demoted',
  deregister: 'deregistered', drain: 'began to drain', issue: 'issued', label: 'changed the labels of', move: 'moved', patch: 'edited', pause: 'paused',
  promote: 'promoted', put: 'saved', quarantine: 'quarantined', register: 'registered', reject: 'rejected', release: 'released', remove: 'removed',
  renew: 'renewed', resign: 'gave up', resume: 'resumed', retire: 'retired', revoke: 'revoked', rollback: 'rolled back', start: 'started', stop: 'stopped',
  uncordon: 'uncordoned', unquarantine: 'lifted the quarantine of', update: 'updated', upsert: 'saved',
};

const marked = ({name, after}) => after?.status && `marked ${name} as ${after.status}`;

/** Each gets the record's name, its kind and its two sides, and returns nothing if it cannot tell more than the general rule. */
const PHRASES = {
  GrantAccess: ({name, after}) => (after?.role ? `gave ${holderOf(after)} ${accessOf(after)}` : `granted access with ${name}`),
  RevokeAccess: ({name, before}) => (before?.role ? `took ${accessOf(before)} from ${holderOf(before)}` : `revoked the access of ${name}`),
  IssueToken: ({after}) => after && `issued a token for ${who(after.principal)}`,
  RenewToken: ({after}) => after && `renewed a token of ${who(after.principal)}`,
  RevokeToken: ({before}) => before && `revoked a token of ${who(before.principal)}`,
  RecordTokenUse: () => 'recorded when tokens were last used',
  SeedAccess: () => 'set up access from its access file',
  LeavePeer: change => marked(change) || `marked ${change.name} as left`,
  SettleLeases: change => marked(change) || `updated the lease of ${change.name}`,
  FinishDrain: ({name}) => `finished draining ${name}`,
  AssignShard: ({name, after}) => `assigned ${name}${after?.ownerNodeId ? ` to ${after.ownerNodeId}` : ''}`,
  BalanceShards: ({name, kind}) => kind === 'shard' && `rebalanced ${name}`,
  Campaign: ({name, before, after}) => (after?.leaderId && after.leaderId !== before?.leaderId ? `acquired ${name} for ${after.leaderId}` : `asked for ${name}`),
  ReleaseConfig: ({name, before}) => `${!before ? 'planned a' : isReleasing(before) ? 'changed the plan of the' : 'started a'} release of ${name}`,
  AdvanceConfigRelease: ({name}) => `updated the steps and instances of the release of ${name}`,
  PromoteConfig: ({name}) => `promoted the candidate of ${name}`,
  AbortConfigRelease: ({name}) => `aborted the release of ${name}`,
  EndConfigRelease: ({name, after, action}) => `${{abort: 'aborted', promotion: 'promoted'}[action] ?? after?.release?.state ?? 'ended'} the release of ${name}`,
  PutConfig: ({name, action}) => action === 'rollback' && `rolled back ${name}`,
  PurgeConfig: ({name}) => `purged versions of ${name}`,
  FenceWrites: () => 'fenced writes in all regions',
  UnfenceWrites: () => 'allowed writes again in all regions',
  PromoteRegion: ({after}) => `began a failover${after?.failover ? ` to ${after.failover.to}` : ''}`,
  AdvanceFailover: () => 'took the next step of a failover',
  Restore: ({name}) => `restored ${name} from a backup`,
};

/** Entries that change no record. */
const NOTES = {
  ContinuePurge: 'removed purged content from the audit history',
  NoteReload: 'reloaded the settings of a node',
  RaiseFeatureLevel: 'raised the feature level',
  RecordAuthorities: 'recorded the certificate authorities',
  Recover: 'recovered the quorum',
  Restore: 'restored a backup',
  RewindLogTime: 'repaired the clock of the log',
};

/** An action such as a drain changes records of several kinds, and its verb names the main one. */
const mainChange = ({verb, changes}) => changes.find(change => wordsOfVerb(verb).includes(change.kind.split('_').at(-1)))
    ?? changes.find(change => change.kind !== 'approval') ?? changes[0];

function failover({verb, action, changes}) {
  const clusters = changes.filter(change => change.kind === 'cluster');
  const became = state => clusters.filter(({before, after}) => after?.cluster.state === state && before && before.cluster.state !== state).map(each => each.name).join(', ');
  if (['Transact', 'FailOverCluster'].includes(verb) && became('passive') && became('active')) {
    return `failed over from cluster ${became('passive')} to ${became('active')}`;
  }
  return (action === 'failover' || verb === 'FailOverCluster') && `failed over between the clusters ${clusters.map(each => each.name).join(' and ')}`;
}

function phrase(entry, isSought) {
  const [action] = wordsOfVerb(entry.verb);
  const change = entry.changes.find(isSought) ?? mainChange(entry);
  if (!change) {
    return NOTES[entry.verb] ?? 'updated the internal state';
  }
  const [before, after] = [change.before, change.after].map(recordOf);
  const others = entry.changes.length - 1;
  // One entry can make some peers suspect and remove others, and the sentence must be true of all that it counts.
  const isUniform = entry.changes.every(each => each.kind === change.kind
      && Boolean(each.before) === Boolean(before) && Boolean(each.after) === Boolean(after) && recordOf(each.after)?.status === after?.status);
  const name = `${nounOf(change.kind)} ${change.name}${others && isUniform ? ` and ${count(others)} more` : ''}`;
  // A change that needs approval creates only the request.
  if (change.kind === 'approval' && !before && !others && !['approve', 'reject', 'forget'].includes(action)) {
    return `asked for approval${after?.verb ? ` to ${activities([after.verb])}` : ''} (${[change.name, ...after ? recordsOf(after).slice(0, 3) : []].join(', ')})`;
  }
  const told = PHRASES[entry.verb]?.({name, kind: change.kind, before, after, action: entry.action})
      || `${PAST[action] ?? (after && !before ? 'created' : before && !after ? 'deleted' : 'changed')} ${name}`;
  return isUniform ? told : `${told}, and changed ${plural(others, 'other record')}`;
}

export const actorOf = principal => (/^(system|meshkit):/.test(principal) ? 'The registry' : who(principal));

/** One kind of refused attempts. */
export function refusal({actor, verb, code, count: times}) {
  const attempt = code !== 'UNAUTHENTICATED' ? `${who(actor) || 'Several callers'} tried to ${activities([verb])} without permission`
    : `${['', 'nobody', 'unknown caller'].includes(actor) ? 'Someone' : who(actor)} called without a valid credential`;
  return `${attempt}${times > 1 ? ` (${count(times)} times)` : ''}`;
}

/**
 * What an audit entry records, with or without the content of its records.
 *
 * @param isSought selects the change to name, if the entry has several
 */
export function sentence(entry, isSought = () => false) {
  const {denied} = entry;
  if (denied.length > 0) {
    return `${refusal(denied[0])}${denied.length > 1 ? `, and ${plural(denied.length - 1, 'other attempt was', 'other attempts were')} refused` : ''}`;
  }
  return `${entry.actorName ? named(entry.actor, entry.actorName) : actorOf(entry.actor)} ${failover(entry) || phrase(entry, isSought)}`;
}
