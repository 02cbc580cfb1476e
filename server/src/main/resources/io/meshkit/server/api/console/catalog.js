// The services that the viewer may see. The status of all services needs access to all, so others look up each of theirs.

import {get} from './api.js';
import {can, canAll, canOn, rolesFor} from './rights.js';

/** Each lookup is a request that is repeated, so the remaining services are listed by name only. */
const LOOKUPS_MAX = 20;

export const STATUS_PATH = 'meshkit/service-status';

export const hasStatusOfAll = () => canAll('GetServiceStatus');

/** The services whose instances the viewer may register. */
export const ownServices = () => rolesFor('RegisterPeer').filter(name => canOn('ResolveService', 'service', name));

/** The names of the services that the viewer may look up, with their own first. */
export async function serviceNames(live) {
  if (hasStatusOfAll()) {
    return (await get(STATUS_PATH)).services.map(service => service.name);
  }
  if (!can('ResolveService', 'service')) {
    return [];
  }
  const records = can('ListServices', 'service') ? (await get('meshkit/services?pageSize=500')).services : [];
  const roles = [...new Set([...rolesFor('ResolveService'), ...live.list('peer').map(peer => peer.role)])]
      .filter(name => /^[A-Za-z0-9][\w.-]*$/.test(name) && canOn('ResolveService', 'service', name));
  return [...new Set([...ownServices(), ...[...roles, ...records.map(record => record.name)].sort()])];
}

async function lookUp(name) {
  try {
    const {summary, findings, endpoints} = await get(`meshkit/services/${encodeURIComponent(name)}/endpoints?withSummaries=true`);
    return {name, summary, findings, endpoints: endpoints.filter(each => !each.leftOut).length};
  } catch (problem) {
    if (problem.status !== 404) {
      throw problem;
    }
    return {name, findings: [], endpoints: 0, isMissing: true};
  }
}

/** The viewer's services, in the form of the status of all services. */
export async function lookUpServices(live) {
  const names = await serviceNames(live);
  const found = await Promise.all(names.slice(0, LOOKUPS_MAX).map(lookUp));
  return {services: [...found, ...names.slice(LOOKUPS_MAX).map(name => ({name, findings: [], isUnchecked: true}))]};
}
