// The API's calls in plain words, so that no text has to name an RPC.

const IRREGULAR = {
  ApproveMutation: 'approve changes',
  Campaign: 'acquire locks',
  CountAudit: 'read the audit history',
  GetAuditEntry: 'read the audit history',
  GetCapacity: 'read the capacity',
  GetConfigStatus: 'read config documents',
  GetConfigVersion: 'read the history of config documents',
  GrantAccess: 'grant access',
  Join: 'join with a join token',
  KeepAlive: 'keep leases alive',
  LeavePeer: 'mark peers as left',
  ListAudit: 'read the audit history',
  ListAuditHeads: 'see who changed what',
  ListConfigHistory: 'read the history of config documents',
  MakeTokenRenewable: 'make tokens renewable',
  RejectMutation: 'reject changes',
  Resign: 'release locks',
  ResolveService: 'look up services',
  Restore: 'restore backups',
  RevokeAccess: 'revoke access',
  SetShardStatus: 'set the status of shards',
  Transact: 'run transactions',
  TransferLeadership: 'change the leader of the quorum',
  Watch: 'read records',
  WhoAmI: 'log in',
};

const SYNONYMS = {get: 'read', list: 'read', watch: 'read', put: 'save', upsert: 'save', patch: 'edit', rollback: 'roll back'};

const OBJECTS = {config: 'config documents', leadership: 'locks', leaderships: 'locks', replication: 'replication'};

/** The changes and reads that people look for in the audit history, or check someone's access for. */
export const CHANGES = [
  'AbortConfigRelease', 'ApproveMutation', 'ApproveRebalancePlan', 'AssignShard', 'Campaign', 'CancelRebalancePlan', 'ClaimShards', 'CordonPeer', 'CreateCluster',
  'CreateRebalancePlan', 'DeleteCluster', 'DeleteConfig', 'DeleteRole', 'DeleteService', 'DeleteShard', 'DemoteCluster', 'DeregisterPeer', 'DrainPeer',
  'FenceWrites', 'GrantAccess', 'IssueJoinToken', 'IssueToken', 'Join', 'LabelPeer', 'LeavePeer', 'PatchConfig', 'PromoteCluster', 'PromoteConfig', 'PromoteRegion',
  'PurgeConfig', 'PutActionPolicy', 'PutConfig', 'PutQuota', 'PutRebalancePolicy', 'PutRole', 'PutService', 'QuarantinePeer', 'RegisterPeer', 'RegisterWorker',
  'RejectMutation', 'ReleaseConfig', 'ReleaseShards', 'Resign', 'ResumePeer', 'RevokeAccess', 'RevokeCertificates', 'RevokeToken', 'Transact', 'UncordonPeer',
  'UnfenceWrites', 'UnquarantinePeer', 'UpdateCluster', 'UpdatePeer', 'UpsertShard',
];
export const READS = ['GetCluster', 'GetConfig', 'GetLeadership', 'GetPeer', 'GetShard', 'ListAudit', 'ResolveService'];

export const wordsOfVerb = verb => verb.split(/(?=[A-Z])/).map(word => word.toLowerCase());

/** What a call does, such as "cordon peers". */
export function activity(verb) {
  if (Object.hasOwn(IRREGULAR, verb)) {
    return IRREGULAR[verb];
  }
  if (!/^[A-Z][A-Za-z]*$/.test(verb)) {
    return verb.startsWith('/') ? `open ${verb}` : 'call the registry';
  }
  const [action, ...rest] = wordsOfVerb(verb);
  const object = rest.join(' ');
  const objects = OBJECTS[object] ?? (/(^|s)$/.test(object) ? object : `${object.replace(/(?<!e)y$/, 'ie').replace(/([cs]h)$/, '$1e')}s`);
  return `${SYNONYMS[action] ?? action} ${objects}`.trim();
}

export const activities = verbs => [...new Set(verbs.map(activity))].join(', ');

export const capitalized = text => text.charAt(0).toUpperCase() + text.slice(1);

/** The options of a menu of calls: pairs of the verb and its title, sorted by title. */
export const choicesOf = verbs => verbs.map(verb => [verb, capitalized(activity(verb))]).sort(([, a], [, b]) => a.localeCompare(b));

const KNOWN_VERB = new RegExp(`(?<![\\w"'./-])(${[...CHANGES, ...READS].filter(verb => wordsOfVerb(verb).length > 1).join('|')})(?![\\w"'/-])`, 'g');

/** A message of the registry, with the calls that it names put in words. Quoted names are the user's, and stay. */
export const inWords = message => message
    .replace(/\b(may(?: not)?) use ([A-Z][A-Za-z]+)( only)?( on)?/g, (_, may, verb, only = '', on) => `${may} ${activity(verb)}${only}${on ? ' for' : ''}`)
    .replace(/ for this record$/, ' like this one')
    .replace(/\bthe right to call ([A-Z][A-Za-z]+)/g, (_, verb) => `the right to ${activity(verb)}`)
    .replace(/\ban? ([A-Z][a-z][A-Za-z]+) request\b/g, (_, verb) => `a request to ${activity(verb)}`)
    .replace(KNOWN_VERB, verb => `“${activity(verb)}”`)
    .replace(/\b([Tt]his) RPC\b/g, '$1 action');
