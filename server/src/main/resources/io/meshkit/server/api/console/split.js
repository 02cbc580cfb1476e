// The traffic split of a service: its subsets, and an editor that shows what a change would do.

import {html} from './lit-html.js';
import {button} from './action.js';
import {Answer} from './answer.js';
import {may, post} from './api.js';
import {count, percent, plural} from './format.js';
import {redraw, redrawNow} from './shell.js';

const WEIGHT_MAX = 1000;
const TYPING_PAUSE_MS = 200;

/** The service as it was when editing began, and the edited subsets, whose weights are the typed texts. */
let draft = null;
let timer = 0;

const isWeight = text => /^\d+$/.test(text) && Number(text) <= WEIGHT_MAX;

const isValid = () => draft.subsets.every(subset => isWeight(subset.weight));

function edited() {
  const {service: {meta, ...fields}, subsets} = draft;
  return {
    ...fields,
    subsets: subsets.map(subset => ({...subset, weight: Number(subset.weight)})),
    ...(meta && {meta: {labels: meta.labels, annotations: meta.annotations}}),
  };
}

/** The dry run of the draft. It waits for a pause in typing, and for every subset to have a name. */
export const trial = new Answer(() => (draft && !timer && isValid() && draft.subsets.every(subset => subset.name) ? JSON.stringify({service: edited()}) : ''),
    undefined, body => post('meshkit/services', JSON.parse(body), {'x-meshkit-dry-run': 'true'}));

const instances = ({endpoints, standbyEndpoints}) => `${count(endpoints)}${standbyEndpoints ? `, and ${count(standbyEndpoints)} on standby` : ''}`;

const warnings = tried => tried.warnings.map(message => html`<p class="problem warning">Warning: ${message}</p>`);

const preview = tried => html`
  ${tried.service.subsets.length === 0 ? html`<p>The split is removed. Calls are spread over all instances with the highest priority.</p>` : html`
    <table class="list">
      <thead><tr><th>Subset</th><th class="number">Instances</th><th class="number">Traffic before</th><th class="number">Traffic after</th></tr></thead>
      <tbody>${tried.traffic.map(each => html`
        <tr><td>${each.name}</td><td class="number">${instances(each)}</td>
          <td class="number">${percent(each.currentShare)}</td><td class="number"><b>${percent(each.share)}</b></td></tr>`)}</tbody>
    </table>`}
  ${warnings(tried)}`;

function change(saved) {
  const {meta} = draft.service;
  const service = edited();
  const isSet = value => ![undefined, '', 0, 'unspecified'].includes(value) && value?.length !== 0;
  return {
    verb: 'PutService',
    on: {name: service.name},
    label: 'Apply split',
    title: `Apply split to ${service.name}`,
    isMain: true,
    isDisabled: !isValid(),
    path: 'meshkit/services',
    body: {service},
    headers: meta ? {'if-match': `"${meta.modRevision}"`} : {'if-none-match': '*'},
    conflict: 'Someone else changed this service while you were editing. Nothing was saved. Discard your changes, and start again from the current split.',
    preview,
    input: JSON.stringify(Object.fromEntries(Object.entries(service).filter(([, value]) => isSet(value)))),
    command: ['mesh', 'services', 'put', service.name, '-f', '-', ...(meta ? ['--if-match', String(meta.modRevision)] : [])],
    after() {
      draft = null;
      saved();
    },
    requested: discard,
  };
}

/** A service without a split starts with one subset per version, weighted by the calls that it gets now. */
function begin({service, endpoints}, live) {
  const versions = Map.groupBy(endpoints.filter(each => !each.leftOut), each => live.get('peer', each.peerId)?.meshVersion);
  const subsets = service.subsets.length ? service.subsets : [...versions].filter(([version]) => version).map(([meshVersion, some]) => {
    const share = some.reduce((sum, each) => sum + each.share, 0);
    return {name: meshVersion.toLowerCase().replace(/[^a-z0-9]+/g, '-'), meshVersion, labelSelector: '', weight: share && Math.max(1, Math.round(share * 100))};
  });
  draft = {service, subsets: subsets.map(subset => ({...subset, weight: String(subset.weight)}))};
  redraw();
}

function edit(subsets) {
  draft.subsets = subsets;
  clearTimeout(timer);
  timer = setTimeout(() => {
    timer = 0;
    redraw();
  }, TYPING_PAUSE_MS);
  redrawNow();
}

function discard() {
  draft = null;
  redraw();
}

function outcome(subset, traffic) {
  if (!isWeight(subset.weight)) {
    return html`<span class="bad">The weight must be a whole number from 0 to ${WEIGHT_MAX}.</span>`;
  }
  return traffic ? `${percent(traffic.share)} of the traffic, on ${plural(traffic.endpoints, 'instance')}` : subset.name ? '…' : 'Enter a name.';
}

function editor(saved) {
  const {subsets} = draft;
  const tried = trial.look();
  const set = (i, field, value) => edit(draft.subsets.with(i, {...draft.subsets[i], [field]: value}));
  const text = (i, field, label) => html`<label>${label} <input name=${`${field}-${i}`} autocomplete="off" .value=${subsets[i][field]} @input=${e => set(i, field, e.target.value)}></label>`;
  return html`
    ${subsets.map((subset, i) => html`
      <div class="fields subset" role="group" aria-label=${`Subset ${i + 1}`}>
        ${text(i, 'name', 'Name')}${text(i, 'meshVersion', 'Version')}${text(i, 'labelSelector', 'Labels')}
        <label>Weight <input inputmode="numeric" name=${`weight-${i}`} autocomplete="off" aria-invalid=${!isWeight(subset.weight)}
          .value=${subset.weight} @input=${e => set(i, 'weight', e.target.value.trim())}></label>
        <button type="button" aria-label=${`Remove subset ${i + 1}`} @click=${() => edit(subsets.toSpliced(i, 1))}>Remove</button>
        <output>${outcome(subset, !trial.problem && tried?.traffic[i])}</output>
      </div>`)}
    ${trial.problem ? html`<p class="problem">${trial.problem.message}</p>` : tried ? warnings(tried) : ''}
    <div class="actions">
      ${button(change(saved))}
      <button type="button" @click=${() => edit([...subsets, {name: '', meshVersion: '', labelSelector: '', weight: '0'}])}>Add subset</button>
      <button type="button" @click=${discard}>Discard my changes</button>
    </div>`;
}

const current = ({service, traffic}) => html`
  ${service.subsets.length === 0 ? html`<p class="soft">There is no split. Calls are spread evenly over the instances with the highest priority.</p>` : html`
    <table class="list">
      <thead><tr><th>Subset</th><th>Selects</th><th class="number">Instances</th><th class="number">Weight</th><th class="number">Traffic</th></tr></thead>
      <tbody>${service.subsets.map((subset, i) => html`
        <tr><td>${subset.name}</td><td class="long">${[subset.meshVersion && `version ${subset.meshVersion}`, subset.labelSelector].filter(Boolean).join(', ') || 'all others'}</td>
          <td class="number">${instances(traffic[i])}</td><td class="number">${subset.weight}</td>
          <td class="number"><b>${percent(traffic[i].share)}</b></td></tr>`)}</tbody>
    </table>`}`;

/** @param saved called after a split has been applied */
export const splitSection = (resolved, live, saved) => html`
  <section class="traffic"><h2>Traffic split</h2>
    ${draft?.service.name === resolved.service.name ? editor(saved) : html`
      ${current(resolved)}
      ${live.whole && may('PutService', {name: resolved.service.name}, redraw)
        ? html`<p><button type="button" @click=${() => begin(resolved, live)}>Edit split</button></p>` : ''}`}
  </section>`;
