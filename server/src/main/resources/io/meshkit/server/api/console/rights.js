// What the viewer's role bindings allow. This decides which views, links and calls exist; the registry enforces the rights.

const SCOPES = ['observe', 'read', 'operate', 'admin'];

/** The calls that need only mesh.observe. A path stands for a route that is not an RPC. */
const OBSERVING = /^(\/|GetCapacity|GetQuorumStatus|ListQuorumMembers|GetTransportStats|ListDowngradeEvents|GetLeaseSummary|GetReplicationStatus|ListProbes)/;

const LIMITS = ['namespaces', 'clusters', 'configs', 'peerRoles', 'locks'];

/** The limits that a record of each kind can meet. A binding with any other limit covers no record of that kind. */
const LIMITS_OF_KIND = {
  peer: ['clusters', 'peerRoles'],
  cluster: ['clusters'],
  service: ['peerRoles'],
  config: ['configs'],
  leadership: ['locks'],
  shard: ['namespaces'],
  worker: ['namespaces'],
  rebalance_plan: ['namespaces'],
  rebalance_policy: ['namespaces'],
};

/** The watches of one kind of record. Credentials of applications have these, but not the watch of all kinds. */
const WATCHES = {
  peer: ['WatchPeers', 'meshkit/peers:watch'],
  cluster: ['WatchClusters', 'meshkit/clusters:watch'],
  shard: ['WatchShards', 'meshkit/shards:watch'],
  config: ['WatchConfig', 'meshkit/config:watch'],
  leadership: ['WatchLeaderships', 'meshkit/leaders:watch'],
};

export const WATCH_OF_ALL_KINDS = 'meshkit/events';

let held = [];
let principal = '';

/** @param me the viewer, as the registry describes them */
export function useRights(me) {
  held = me.rights;
  principal = me.principal;
}

export const isMe = other => other === principal;

const scopeOf = verb => (OBSERVING.test(verb) ? 'observe' : /^(Get|List|Watch|Resolve)/.test(verb) ? 'read' : 'operate');

const limitsOf = right => LIMITS.filter(limit => right[limit]?.length);

const isUnlimited = right => limitsOf(right).length === 0 && !right.labelSelector;

/** The rights that allow the call, on at least some records of the kind if one is given. */
const rightsFor = (verb, kind) => held.filter(right => SCOPES.indexOf(right.scope) >= SCOPES.indexOf(scopeOf(verb))
    && (right.verbs.length === 0 || right.verbs.includes(verb))
    && (!kind || limitsOf(right).every(limit => LIMITS_OF_KIND[kind]?.includes(limit))));

/** Whether the viewer may make the call on at least some records, of this kind if one is given. */
export const can = (verb, kind) => rightsFor(verb, kind).length > 0;

/** Whether the viewer may make the call on all records, as calls that concern no record require. */
export const canAll = verb => rightsFor(verb).some(isUnlimited);

/** The path for an Answer, which is empty unless the viewer may make the call on all records. */
export const pathIfAllowed = (verb, path) => () => (canAll(verb) ? path : '');

/** The names of config documents, locks or services on which the viewer may make the call. A * matches any suffix. */
export const namesFor = (verb, kind) => [...new Set(rightsFor(verb, kind).filter(right => !right.labelSelector)
    .flatMap(right => (isUnlimited(right) ? ['*'] : right[LIMITS_OF_KIND[kind][0]])))];

/** Whether its name alone shows that the viewer may make the call on a config document, lock or service. */
export const canOn = (verb, kind, name) => namesFor(verb, kind)
    .some(pattern => (pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : pattern === name));

/** Like canOn, but also true if the answer depends on the record's labels. */
export const mightOn = (verb, kind, name) => canOn(verb, kind, name) || rightsFor(verb, kind).some(right => right.labelSelector);

/** The peer roles that the viewer's bindings name for the call. */
export const rolesFor = verb => [...new Set(rightsFor(verb, 'peer').flatMap(right => right.peerRoles ?? []))];

/** The path of the watch that shows the viewer most records of the kind; undefined if there is none. */
export function watchOf(kind) {
  const [verb, path] = WATCHES[kind] ?? [];
  if (canAll('Watch')) {
    return WATCH_OF_ALL_KINDS;
  }
  if (verb && rightsFor(verb, kind).some(right => right.verbs.length > 0)) {
    return path;
  }
  return kind in LIMITS_OF_KIND && can('Watch', kind) ? WATCH_OF_ALL_KINDS : undefined;
}

export const seesAll = kind => canAll('Watch') || (kind in WATCHES && canAll(WATCHES[kind][0]));

/** The path of the audit history that the viewer may read, with the records' content if possible; empty if there is none. */
export function auditPath(kind) {
  if (canAll('ListAudit') || (can('ListAudit', kind) && !canAll('ListAuditHeads'))) {
    return 'meshkit/audit';
  }
  return can('ListAuditHeads', kind) ? 'meshkit/audit:heads' : '';
}

export const seesAllHistory = () => canAll('ListAudit') || canAll('ListAuditHeads');

const VIEWS = {
  overview: () => true,
  services: () => can('ResolveService', 'service'),
  mesh: () => watchOf('peer'),
  config: () => watchOf('config') && can('GetConfig', 'config'),
  shards: () => watchOf('shard'),
  workers: () => watchOf('leadership') || watchOf('shard'),
  quorum: () => canAll('GetQuorumStatus'),
  replication: () => canAll('GetReplicationStatus'),
  transport: () => canAll('GetTransportStats'),
  audit: ({kind}) => auditPath(kind),
  approvals: () => canAll('ListApprovals') || can('RejectMutation'),
  access: () => true,
};

/** Whether the viewer has anything to see in the view. */
export const hasView = (view, parameters = {}) => Boolean(VIEWS[view](parameters));
