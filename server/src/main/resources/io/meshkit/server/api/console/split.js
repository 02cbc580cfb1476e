// The traffic split of a service: its subsets, and an editor that shows what a change would do.

import {html} from './lit-html.js';
import {button} from './action.js';
import {may} from './api.js';
import {count, percent, plural} from './format.js';
import {redraw, redrawNow} from './shell.js';

/** The service as it was when editing began, and the edited subsets. */
let draft = null;

/** Each subset's share of the calls, from 0 to 1. The share of a subset without instances goes to the others. */
export function sharesOf(subsets, hasInstances) {
  const weight = subset => (hasInstances(subset.name) ? subset.weight : 0);
  const total = subsets.reduce((sum, subset) => sum + weight(subset), 0);
  return new Map(subsets.map(subset => [subset.name, total ? weight(subset) / total : 0]));
}

/** A label selector as a test of labels. The registry checks the syntax in the dry run. */
function selector(text) {
  const terms = text.split(/,(?![^(]*\))/).map(term => term.trim()).filter(Boolean).map(term => {
    const [, key, operator, values] = term.match(/^(.+?)\s+(in|notin)\s*\((.*)\)$/) ?? term.match(/^(.+?)\s*(!=|==?)(.*)$/) ?? [];
    if (!key) {
      return labels => Object.hasOwn(labels, term.replace(/^!\s*/, '')) !== term.startsWith('!');
    }
    const accepted = values.split(',').map(value => value.trim());
    return labels => accepted.includes(labels[key]) !== ['notin', '!='].includes(operator);
  });
  return labels => terms.every(matches => matches(labels));
}

/** The healthy peers of the service, including those that are in no subset now. */
const candidates = (endpoints, live) => endpoints
    .filter(each => !each.leftOut || (each.leftOut === 'in no subset' && each.address))
    .map(each => live.get('peer', each.peerId)).filter(Boolean);

/** The subsets with their instances and shares, and the number of peers that match none. */
function simulate(subsets, peers) {
  const tests = subsets.map(subset => selector(subset.labelSelector));
  const members = Map.groupBy(peers, peer => subsets
      .find((subset, i) => (!subset.meshVersion || subset.meshVersion === peer.meshVersion) && tests[i](peer.meta.labels))?.name);
  const shares = sharesOf(subsets, name => members.has(name));
  return {
    subsets: subsets.map(subset => ({...subset, instances: members.get(subset.name)?.length ?? 0, share: shares.get(subset.name)})),
    outside: subsets.length ? members.get(undefined)?.length ?? 0 : 0,
  };
}

function warnings({subsets, outside}) {
  return [
    subsets.length > 0 && subsets.every(subset => !subset.share) && 'No instance would get traffic.',
    ...subsets.filter(subset => subset.weight > 0 && !subset.instances).map(subset => `${subset.name || 'A subset'} has no healthy instance, so it gets no traffic.`),
    outside > 0 && `${plural(outside, 'healthy instance')} would be in no subset, and would get no traffic.`,
  ].filter(Boolean).map(text => html`<p class="problem warning">${text}</p>`);
}

function preview(before, after, peers) {
  const now = simulate(after, peers);
  const old = simulate(before, peers);
  // Without a split, each instance gets an equal share.
  const shareBefore = subset => (before.length ? old.subsets.find(each => each.name === subset.name)?.share ?? 0 : subset.instances / (peers.length || 1));
  const removed = old.subsets.filter(subset => !after.some(each => each.name === subset.name));
  return after.length === 0 ? html`<p>The split is removed. Calls are spread over all instances with the highest priority.</p>` : html`
    <table class="list">
      <thead><tr><th>Subset</th><th class="number">Healthy instances</th><th class="number">Traffic before</th><th class="number">Traffic after</th></tr></thead>
      <tbody>
        ${now.subsets.map(subset => html`<tr><td>${subset.name}</td><td class="number">${count(subset.instances)}</td>
          <td class="number">${percent(shareBefore(subset))}</td><td class="number"><b>${percent(subset.share)}</b></td></tr>`)}
        ${removed.map(subset => html`<tr><td>${subset.name}</td><td class="number">${count(subset.instances)}</td>
          <td class="number">${percent(subset.share)}</td><td class="number">removed</td></tr>`)}
      </tbody>
    </table>
    ${warnings(now)}`;
}

function change(peers, saved) {
  const {service: {meta, ...fields}, subsets} = draft;
  const service = {...fields, subsets, ...(meta && {meta: {labels: meta.labels, annotations: meta.annotations}})};
  const isSet = value => ![undefined, '', 0, 'unspecified'].includes(value) && value?.length !== 0;
  return {
    verb: 'PutService',
    on: {name: service.name},
    label: 'Apply split',
    title: `Apply split to ${service.name}`,
    isMain: true,
    path: 'meshkit/services',
    body: {service},
    headers: meta ? {'if-match': `"${meta.modRevision}"`} : {'if-none-match': '*'},
    conflict: 'Someone else changed this service while you were editing. Nothing was saved. Cancel your edit, and start again from the current split.',
    preview: () => preview(fields.subsets, subsets, peers),
    input: JSON.stringify(Object.fromEntries(Object.entries(service).filter(([, value]) => isSet(value)))),
    command: ['mesh', 'services', 'put', service.name, '-f', '-', ...(meta ? ['--if-match', String(meta.modRevision)] : [])],
    after() {
      draft = null;
      saved();
    },
  };
}

/** A service without a split starts with one subset per version, weighted by its share of the instances. */
function begin(service, peers) {
  const versions = [...Map.groupBy(peers.filter(peer => peer.meshVersion), peer => peer.meshVersion)];
  const subsets = service.subsets.length ? structuredClone(service.subsets) : versions.map(([meshVersion, some]) => ({
    name: meshVersion.toLowerCase().replace(/[^a-z0-9]+/g, '-'), meshVersion, labelSelector: '', weight: Math.round(some.length / peers.length * 100),
  }));
  draft = {service, subsets};
  redraw();
}

function edit(subsets) {
  draft.subsets = subsets;
  redrawNow();
}

function editor(peers, saved) {
  const {subsets} = draft;
  const result = simulate(subsets, peers);
  const set = (i, field, value) => edit(draft.subsets.with(i, {...draft.subsets[i], [field]: value}));
  const text = (i, field, label) => html`<label>${label} <input name=${`${field}-${i}`} autocomplete="off" .value=${subsets[i][field]} @input=${e => set(i, field, e.target.value)}></label>`;
  return html`
    ${result.subsets.map((subset, i) => html`
      <div class="fields subset" role="group" aria-label=${`Subset ${i + 1}`}>
        ${text(i, 'name', 'Name')}${text(i, 'meshVersion', 'Version')}${text(i, 'labelSelector', 'Labels')}
        <label>Weight <input type="number" name=${`weight-${i}`} min="0" max="1000" .value=${String(subset.weight)} @input=${e => set(i, 'weight', Number(e.target.value))}></label>
        <button type="button" aria-label=${`Remove subset ${i + 1}`} @click=${() => edit(subsets.toSpliced(i, 1))}>Remove</button>
        <output>${percent(subset.share)} of the traffic, on ${plural(subset.instances, 'instance')}</output>
      </div>`)}
    ${warnings(result)}
    <div class="actions">
      ${button(change(peers, saved))}
      <button type="button" @click=${() => edit([...subsets, {name: '', meshVersion: '', labelSelector: '', weight: 0}])}>Add subset</button>
      <button type="button" @click=${() => { draft = null; redraw(); }}>Cancel</button>
    </div>`;
}

function current({service, endpoints}) {
  const members = Map.groupBy(endpoints.filter(each => !each.leftOut), each => each.subset);
  const shares = sharesOf(service.subsets, name => members.has(name));
  return service.subsets.length === 0 ? html`<p class="soft">There is no split. Calls are spread evenly over the instances with the highest priority.</p>` : html`
    <table class="list">
      <thead><tr><th>Subset</th><th>Selects</th><th class="number">Healthy</th><th class="number">Weight</th><th class="number">Traffic</th></tr></thead>
      <tbody>${service.subsets.map(subset => html`
        <tr><td>${subset.name}</td><td class="long">${[subset.meshVersion && `version ${subset.meshVersion}`, subset.labelSelector].filter(Boolean).join(', ') || 'all others'}</td>
          <td class="number">${count(members.get(subset.name)?.length)}</td><td class="number">${subset.weight}</td>
          <td class="number"><b>${percent(shares.get(subset.name))}</b></td></tr>`)}</tbody>
    </table>`;
}

/** @param saved called after a split has been applied */
export function splitSection(resolved, live, saved) {
  const {service, endpoints} = resolved;
  return html`
    <section class="traffic"><h2>Traffic split</h2>
      ${draft?.service.name === service.name ? editor(candidates(endpoints, live), saved) : html`
        ${current(resolved)}
        ${live.whole && may('PutService', {name: service.name}, redraw)
          ? html`<p><button type="button" @click=${() => begin(service, candidates(endpoints, live))}>Edit split</button></p>` : ''}`}
    </section>`;
}
