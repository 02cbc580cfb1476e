// Services: their instances, and which of them get traffic and why.

import {html} from './lit-html.js';
import {get, query} from './api.js';
import {Answer} from './answer.js';
import {count, percent, plural} from './format.js';
import {fromEachNode} from './health.js';
import {rows} from './rows.js';
import {link, linkWith, place, replace} from './shell.js';
import {reasonOf, sign, whyDown} from './signs.js';
import {sharesOf, splitSection} from './split.js';

const chosen = () => place().parameters.name ?? '';

/** Each node counts its own xDS clients, and knows only their refusals. */
async function statusOfAllNodes(path) {
  const answers = await fromEachNode(prefix => get(prefix + path, {signal: AbortSignal.timeout(10_000)}));
  const merged = new Map();
  for (const service of answers.flatMap(answer => answer.services)) {
    const first = merged.get(service.name);
    if (first) {
      first.clients += service.clients;
      first.findings.push(...service.findings.filter(finding => finding.kind === 'refused'));
    } else {
      merged.set(service.name, service);
    }
  }
  return {nodes: answers.map(answer => answer.node), services: [...merged.values()]};
}

const statuses = new Answer(() => `meshkit/service-status?${query({name: chosen()})}`, 3000, statusOfAllNodes);
const resolved = new Answer(() => chosen()
    && `meshkit/services/${encodeURIComponent(chosen())}/endpoints?${query({region: place().parameters.region, zone: place().parameters.zone})}`, 1000);
const dns = new Answer(() => chosen() && 'console/dns', 60_000);

const isStopped = service => service.peers === 0 && service.stopped > 0;

/** A service whose instances were all stopped on purpose is not expected to get traffic. */
export const isIdle = service => service.endpoints === 0 && !isStopped(service);

const STATES = {
  findings: ['with findings', service => service.findings.length > 0],
  idle: ['without traffic', isIdle],
};

const conditionOf = service => (isIdle(service) ? 'left' : service.findings.length ? 'suspect' : isStopped(service) ? 'stopped' : 'alive');

const listColumns = [
  {title: 'Service', cell: service => html`${sign(conditionOf(service))}<a href=${link('services', {name: service.name})}>${service.name}</a>`},
  {title: 'Healthy', cell: service => (isStopped(service) ? 'stopped' : html`<span class=${service.endpoints ? '' : 'bad'}>${count(service.endpoints)} of ${count(service.peers)}</span>`)},
  {title: 'xDS clients', class: 'wide', cell: service => count(service.clients)},
  {title: 'Defined by', class: 'wide', cell: service => (service.hasRecord ? 'record' : 'peer role')},
  {title: 'Findings', cell: ({findings}) => html`<span title=${findings.map(each => each.message).join('\n')}>${findings.map(each => each.message).join('; ')}</span>`},
];

function list({q = '', state = ''}) {
  const all = statuses.look()?.services;
  const named = (all ?? []).filter(service => service.name.toLowerCase().includes(q.trim().toLowerCase()));
  const items = STATES[state] ? named.filter(STATES[state][1]) : named;
  return html`
    <h1 class="hidden">Services</h1>
    <div class="filters" role="search">
      <input type="search" aria-label="Filter services" placeholder="Name" .value=${q} @input=${e => replace({q: e.target.value})}>
      <div class="states" role="group" aria-label="State">
        <a href=${linkWith({state: ''})} aria-current=${state ? 'false' : 'true'}>all <b>${count(named.length)}</b></a>
        ${Object.entries(STATES).map(([name, [title, test]]) => html`
          <a href=${linkWith({state: name})} aria-current=${name === state ? 'true' : 'false'}>${title} <b>${count(named.filter(test).length)}</b></a>`)}
      </div>
    </div>
    ${statuses.problem ? html`<p class="problem" role="alert">${statuses.problem.message}</p>` : ''}
    ${rows({id: 'services', label: 'Services', columns: listColumns, items, key: each => each.name, wraps: true})}
    ${all && items.length === 0 ? html`<p class="soft">${all.length ? 'No service matches.' : 'There are no services yet. Every peer role becomes a service, so register a peer with a role.'}</p>` : ''}`;
}

/** Why an instance ranks below the best of its subset, by the first ranking rule in which the two differ. */
function whyStandby(endpoint, best, service, live) {
  const {health} = live.get('peer', endpoint.peerId) ?? {};
  if (health && (health.errorRate >= 0.5 || health.backpressure >= 1)) {
    return 'it reports errors or overload';
  }
  const [own, other] = [endpoint, best].map(each => live.get('cluster', each.clusterId));
  if (own?.state === 'passive' && own !== other) {
    return `its cluster ${own.id} is passive`;
  }
  const {region, zone} = place().parameters;
  const distance = each => (!region || each.region !== region ? 2 : service.locality === 'zone' && each.zone === zone ? 0 : 1);
  if (['region', 'zone'].includes(service.locality) && distance(endpoint) > distance(best)) {
    return 'other instances are nearer to the client';
  }
  return other && (own?.priority ?? 0) < other.priority ? `the cluster ${other.id} has a higher priority` : 'other instances have a higher priority';
}

/** Each endpoint with its share of the calls, and the reason for it. */
function explain({service, endpoints}, live) {
  const best = Map.groupBy(endpoints.filter(each => !each.leftOut && each.priority === 0), each => each.subset);
  const shares = sharesOf(service.subsets, name => best.has(name));
  return endpoints.map(endpoint => {
    if (endpoint.leftOut) {
      return {...endpoint, share: 0, condition: endpoint.down?.reason === 'stopped' ? 'stopped' : 'left', why: `Excluded: ${endpoint.leftOut}`};
    }
    const group = best.get(endpoint.subset);
    if (endpoint.priority > 0) {
      return {...endpoint, share: 0, condition: 'drained', why: `Standby at priority ${endpoint.priority}: ${whyStandby(endpoint, group[0], service, live)}`};
    }
    const share = service.subsets.length ? shares.get(endpoint.subset) : 1;
    return share
      ? {...endpoint, share: share / group.length, condition: 'alive', why: `Highest priority${endpoint.subset ? ` in ${endpoint.subset}, which gets ${percent(share)}` : ''}`}
      : {...endpoint, share, condition: 'drained', why: `Its subset ${endpoint.subset} has weight 0`};
  });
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
  {title: 'Instance', cell: each => html`${sign(each.condition)}<a class="id" href=${link('mesh', {peer: each.peerId})}><bdi>${each.peerId}</bdi></a>`},
  {title: 'Address', class: 'wide', cell: each => each.address},
  {title: 'Zone', class: 'wide', cell: each => each.zone || each.region},
  {title: 'Traffic', class: 'number', cell: each => (each.share ? percent(each.share) : 'none')},
  {title: 'Why', cell: each => html`<span title=${why(each, live)}>${why(each, live)}</span>`},
];

const selection = service => [(service.role || !service.labelSelector) && `the role ${service.role || service.name}`,
  service.labelSelector && `the labels ${service.labelSelector}`].filter(Boolean).join(' and ');

function verdict(service, all) {
  const instances = all.filter(each => each.condition !== 'stopped');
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
  const heading = html`<h1 class="long"><a href=${link('services')}>Services</a> / ${parameters.name}</h1>
    ${resolved.problem ? html`<p class="problem" role="alert">${resolved.problem.message}</p>` : ''}`;
  if (!found || resolved.problem?.status === 404) {
    return heading;
  }
  if (explained.found !== found || explained.whole !== live.whole) {
    explained = {found, whole: live.whole, instances: explain(found, live).sort((a, b) => (a.condition === 'stopped') - (b.condition === 'stopped'))};
  }
  const {service} = found;
  const {instances} = explained;
  const findings = (status ?? found).findings;
  const isLocal = ['region', 'zone'].includes(service.locality);
  return html`
    ${heading}
    ${verdict(service, instances)}
    <div class="columns">
      <section>
        <dl>
          ${service.description ? html`<dt>Description</dt><dd>${service.description}</dd>` : ''}
          <dt>Instances</dt><dd>Peers with ${selection(service)}</dd>
          ${isLocal ? html`<dt>Locality</dt><dd>Clients prefer their own ${service.locality}</dd>` : ''}
          ${service.shardNamespace ? html`<dt>Shards</dt><dd>Calls that name a shard of <a href=${link('shards', {namespace: service.shardNamespace})}>${service.shardNamespace}</a> go to its holder</dd>` : ''}
          <dt>xDS name</dt><dd><code>xds:///${service.name}</code></dd>
          <dt>xDS clients</dt><dd>${status ? html`${count(status.clients)} <span class="soft">connected to ${statuses.value.nodes.join(', ')}</span>` : statuses.problem?.message ?? '…'}</dd>
          <dt>DNS names</dt><dd>${dnsNames(service)}</dd>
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
  answers: [statuses, resolved, dns],

  draw(live) {
    const {parameters} = place();
    return parameters.name ? detail(parameters, live) : list(parameters);
  },
};
