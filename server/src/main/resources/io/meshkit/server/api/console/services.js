// Services: their instances, and which of them get traffic and why.

import {html} from './lit-html.js';
import {Answer} from './answer.js';
import {get, query} from './api.js';
import {hasStatusOfAll, lookUpServices, STATUS_PATH} from './catalog.js';
import {count, percent, plural} from './format.js';
import {fromEachNode} from './health.js';
import {heading, linkTo, noAccess, OTHER_RELEASE} from './parts.js';
import {canAll, mightOn} from './rights.js';
import {rows} from './rows.js';
import {link, linkWith, place, replace} from './shell.js';
import {conditionOf, describe, reasonOf, sign, whyDown} from './signs.js';
import {splitSection, trial} from './split.js';

const chosen = () => place().parameters.name ?? '';

/** Each node counts its own clients, and knows only their refusals. */
async function statusOfAllNodes(path) {
  const answers = await fromEachNode(prefix => get(prefix + path, {signal: AbortSignal.timeout(10_000)}));
  const merged = new Map();
  for (const service of answers.flatMap(answer => answer.services)) {
    const first = merged.get(service.name);
    if (first) {
      first.summary ??= service.summary;
      first.clients += service.clients;
      const byPrincipal = new Map(Object.entries(first.clientsByPrincipal ?? {}));
      Object.entries(service.clientsByPrincipal ?? {}).forEach(([name, clients]) => byPrincipal.set(name, (byPrincipal.get(name) ?? 0) + clients));
      first.clientsByPrincipal = Object.fromEntries(byPrincipal);
      first.findings.push(...service.findings.filter(finding => finding.kind === 'refused'));
    } else {
      merged.set(service.name, service);
    }
  }
  return {nodes: answers.map(answer => answer.node), services: [...merged.values()]};
}

let peers = null;

/** A viewer without the status of all services needs none on the page of one, and needs the peers' roles for the list. */
const statuses = new Answer(() => (hasStatusOfAll() || (!chosen() && peers.whole) ? `${STATUS_PATH}?${query({name: chosen()})}` : ''), 3000,
    path => (hasStatusOfAll() ? statusOfAllNodes(path) : lookUpServices(peers)));
const resolved = new Answer(() => chosen() && mightOn('ResolveService', 'service', chosen())
    && `meshkit/services/${encodeURIComponent(chosen())}/endpoints?${query({region: place().parameters.region, zone: place().parameters.zone, withSummaries: true})}`, 1000);
const dns = new Answer(() => chosen() && canAll('/console/dns') && 'console/dns', 60_000);

export const isIdle = service => Boolean(service.summary?.outOfService);

export const isDegraded = service => conditionOf(service) === 'degraded';

const needsAttention = service => Boolean(service.summary?.needsAttention) || service.findings.length > 0;

const STATES = {
  attention: ['need attention', needsAttention],
  findings: ['with findings', service => service.findings.length > 0],
  degraded: ['degraded', isDegraded],
  idle: ['without traffic', isIdle],
};

/** A finding is a warning even if all instances are healthy. */
export const signOf = service => (service.findings.length && !isIdle(service) ? 'suspect' : conditionOf(service));

const listColumns = [
  {title: 'Service', cell: service => html`${service.isUnchecked ? '' : sign(signOf(service))}<a href=${link('services', {name: service.name})}>${service.name}</a>`},
  {title: 'State', cell: service => (service.isUnchecked ? html`<span class="soft">open it to see</span>`
    : html`<span class=${isIdle(service) ? 'bad' : ''}>${service.isMissing ? 'no instances' : describe(service)}</span>`)},
  {title: 'Clients', class: 'wide', isOfStatus: true, cell: service => count(service.clients)},
  {title: 'Defined by', class: 'wide', isOfStatus: true, cell: service => (service.hasRecord ? 'record' : 'peer role')},
  {title: 'Findings', cell: ({findings}) => html`<span title=${findings.map(each => each.message).join('\n')}>${findings.map(each => each.message).join('; ')}</span>`},
];

const clientsOf = status => html`${count(status.clients)}
  <span class="soft">connected to ${statuses.value.nodes.join(', ')}. Clients that use DNS or poll cannot be seen.</span>
  ${Object.entries(status.clientsByPrincipal ?? {}).sort().map(([principal, clients]) => html`<div>${principal}: ${count(clients)}</div>`)}`;

function list({q = '', state = ''}) {
  const all = statuses.look()?.services;
  const named = (all ?? []).filter(service => service.name.toLowerCase().includes(q.trim().toLowerCase()));
  const items = STATES[state] ? named.filter(STATES[state][1]) : named;
  return html`
    ${heading('Services', !canAll('ResolveService'))}
    <div class="filters" role="search">
      <input type="search" aria-label="Filter services" placeholder="Name" .value=${q} @input=${e => replace({q: e.target.value})}>
      <div class="states" role="group" aria-label="State">
        <a href=${linkWith({state: ''})} aria-current=${state ? 'false' : 'true'}>all <b>${count(named.length)}</b></a>
        ${Object.entries(STATES).map(([name, [title, test]]) => html`
          <a href=${linkWith({state: name})} aria-current=${name === state ? 'true' : 'false'}>${title} <b>${count(named.filter(test).length)}</b></a>`)}
      </div>
    </div>
    ${statuses.problem ? html`<p class="problem" role="alert">${statuses.problem.message}</p>` : ''}
    <div class=${hasStatusOfAll() ? '' : 'brief'}>
      ${rows({id: 'services', label: 'Services', columns: listColumns.filter(each => hasStatusOfAll() || !each.isOfStatus), items, key: each => each.name, wraps: true})}
    </div>
    ${all && items.length === 0 ? html`<p class="soft">${all.length ? 'No service matches.' : 'There are no services yet. Every peer role becomes a service, so register a peer with a role.'}</p>` : ''}`;
}

/** Each endpoint with its share of the calls, and the reason for it. */
function explain({endpoints, traffic}) {
  const shares = new Map(traffic.map(each => [each.name, each.share]));
  const reason = ({leftOut, priority, summary, subset, share}) => {
    if (leftOut) {
      return `Excluded: ${leftOut}`;
    }
    if (priority > 0) {
      return `Standby at priority ${priority}: ${summary.detail}`;
    }
    return share ? `Highest priority${subset ? ` in ${subset}, which gets ${percent(shares.get(subset))}` : ''}` : `Its subset ${subset} has weight 0`;
  };
  return endpoints.map(endpoint => ({...endpoint, why: reason(endpoint)}));
}

/** An endpoint lacks the check's output, which only those who may read the peer get. */
function why({why: ranking, leftOut, down, peerId}, live) {
  if (!down) {
    return ranking;
  }
  const own = live.get('peer', peerId)?.down;
  const text = whyDown(own?.reason === down.reason ? own : down);
  return ['left', 'suspect'].includes(leftOut) ? text[0].toUpperCase() + text.slice(1) : `${ranking}; ${text}`;
}

const instanceColumns = live => [
  {title: 'Instance', cell: each => html`${sign(conditionOf(each))}${live.get('peer', each.peerId)
    ? html`<a class="id" href=${link('mesh', {peer: each.peerId})}><bdi>${each.peerId}</bdi></a>` : html`<span class="id"><bdi>${each.peerId}</bdi></span>`}`},
  {title: 'Address', class: 'wide', cell: each => each.address},
  {title: 'Zone', class: 'wide', cell: each => each.zone || each.region},
  {title: 'Traffic', class: 'number', cell: each => (each.share ? percent(each.share) : 'none')},
  {title: 'Why', cell: each => html`<span title=${why(each, live)}>${why(each, live)}</span>`},
];

const selection = service => [(service.role || !service.labelSelector) && `the role ${service.role || service.name}`,
  service.labelSelector && `the labels ${service.labelSelector}`].filter(Boolean).join(' and ');

function verdict({service, summary}, all) {
  if (summary.state === 'background') {
    return html`<p>This role gets no calls, because none of its peers has an endpoint. That is normal for shard workers and jobs.</p>`;
  }
  const instances = all.filter(each => conditionOf(each) !== 'stopped');
  const stopped = all.length - instances.length;
  const note = stopped ? html` <span class="soft">${plural(stopped, 'instance')} ${stopped === 1 ? 'was' : 'were'} stopped on purpose.</span>` : '';
  if (instances.length === 0 && stopped) {
    return html`<p>No instance is running.${note}</p>`;
  }
  const called = instances.filter(each => each.share > 0).length;
  if (called > 0) {
    return html`<p>${count(called)} of ${plural(instances.length, 'instance')} ${called === 1 ? 'gets' : 'get'} traffic.${note}</p>`;
  }
  const reasons = [...Map.groupBy(instances, each => (each.down ? reasonOf(each.down) : each.leftOut || 'in a subset with weight 0'))]
      .map(([reason, some]) => `${reason} (${plural(some.length, 'instance')})`);
  return html`<p class="problem"><b>This service gets no traffic.</b>
    ${instances.length ? `Every instance is excluded: ${reasons.join(', ')}.` : `No peer has ${selection(service)}.`}
    ${instances.some(each => each.leftOut === 'suspect') ? 'As a last resort, xDS clients still call the suspect instances.' : ''}</p>`;
}

function dnsNames({name, subsets}) {
  const found = dns.look();
  if (!found?.domain) {
    return html`<span class="soft">${dns.problem?.message ?? (found ? `DNS is disabled on ${found.node}. Set dns.port to enable it.` : '…')}</span>`;
  }
  return html`${[name, ...subsets.map(subset => `${subset.name}.${name}`)].map(each => html`<div><code>${each}.service.${found.domain}</code></div>`)}
    <span class="soft">on port ${found.port} of ${found.node}</span>`;
}

const clientPlace = ({region = '', zone = ''}) => html`
  <div class="fields narrow">
    <label>Region of the client <input .value=${region} @change=${e => replace({region: e.target.value.trim()})}></label>
    <label>Zone of the client <input .value=${zone} @change=${e => replace({zone: e.target.value.trim()})}></label>
  </div>`;

let explained = {};

function detail(parameters, live) {
  const found = resolved.look();
  const status = statuses.look()?.services[0];
  const title = html`<h1 class="long"><a href=${link('services')}>Services</a> / ${parameters.name}</h1>`;
  const problem = resolved.problem ? html`<p class="problem" role="alert">${resolved.problem.message}</p>` : '';
  if (!mightOn('ResolveService', 'service', parameters.name) || resolved.problem?.status === 403) {
    return html`${title}${noAccess('this service')}`;
  }
  if (resolved.problem?.status === 404) {
    return html`${title}<p class="problem"><b>This service gets no traffic.</b> No instance is registered with the role ${parameters.name}.</p>`;
  }
  if (!found) {
    return html`${title}${problem}`;
  }
  if (!found.traffic) {
    return html`${title}${OTHER_RELEASE}`;
  }
  if (explained.found !== found) {
    explained = {found, instances: explain(found).sort((a, b) => (conditionOf(a) === 'stopped') - (conditionOf(b) === 'stopped'))};
  }
  const {service} = found;
  const {instances} = explained;
  const findings = (status ?? found).findings;
  const isLocal = ['region', 'zone'].includes(service.locality);
  return html`
    ${title}
    ${problem}
    ${verdict(found, instances)}
    <div class="columns">
      <section>
        <dl>
          ${service.description ? html`<dt>Description</dt><dd>${service.description}</dd>` : ''}
          <dt>State</dt><dd>${sign(conditionOf(found))}${describe(found)}</dd>
          <dt>Instances</dt><dd>Peers with ${selection(service)}</dd>
          ${isLocal ? html`<dt>Locality</dt><dd>Clients prefer their own ${service.locality}</dd>` : ''}
          ${service.shardNamespace ? html`<dt>Shards</dt><dd>Calls that name a shard of ${linkTo('shards', {namespace: service.shardNamespace}, service.shardNamespace)} go to its holder</dd>` : ''}
          <dt>xDS name</dt><dd><code>xds:///${service.name}</code></dd>
          ${hasStatusOfAll() ? html`<dt>Clients</dt><dd>${status ? clientsOf(status) : statuses.problem?.message ?? '…'}</dd>` : ''}
          ${canAll('/console/dns') ? html`<dt>DNS names</dt><dd>${dnsNames(service)}</dd>` : ''}
        </dl>
        ${findings.length ? html`<h2>Findings</h2><ul class="plain">${findings.map(each => html`<li>${sign('suspect')}${each.message}</li>`)}</ul>` : ''}
      </section>
      ${splitSection(found, live, () => resolved.fetch())}
    </div>
    <h2>Instances</h2>
    ${isLocal ? clientPlace(parameters) : ''}
    ${rows({id: 'instances', label: 'Instances', columns: instanceColumns(live), items: instances, key: each => each.peerId, wraps: true})}`;
}

export default {
  title: 'Services',
  answers: [statuses, resolved, dns, trial],

  draw(live) {
    peers = live;
    const {parameters} = place();
    return parameters.name ? detail(parameters, live) : list(parameters);
  },
};
