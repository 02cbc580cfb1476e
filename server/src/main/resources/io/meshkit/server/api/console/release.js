// The gradual release of a config document: starting, widening, promoting and aborting it.

import {html} from './lit-html.js';
import {button} from './action.js';
import {documentChange} from './change.js';
import {candidateOf, describePlan, firstInstances, isReleasing, pathOf, textOf} from './content.js';
import {textDiff} from './diff.js';
import {ago, author, count, person, wordsOf} from './format.js';
import {redrawNow} from './shell.js';

const SECONDS = {s: 1, m: 60, min: 60, h: 3600, d: 86_400};

/** The plan as it is typed into the dialog. */
let form = {steps: '', wait: '', first: ''};

function readForm() {
  const steps = wordsOf(form.steps.replaceAll('%', ' '));
  const [, amount, unit] = /^(\d+(?:\.\d+)?) *(s|m|min|h|d)$/.exec(form.wait.trim()) ?? [];
  const {instances = [], labels = []} = Object.groupBy(wordsOf(form.first), word => (word.includes('=') ? 'labels' : 'instances'));
  const wait = `${Math.round(amount * SECONDS[unit])}s`;
  return {
    mistake: steps.some(step => !/^\d{1,3}$/.test(step)) ? 'The steps must be whole percentages, such as 5, 25, 100.'
      : unit ? '' : 'The wait must be a time such as 30s, 5m or 1h.',
    plan: {percentages: steps.map(Number), wait, instances, labels: Object.fromEntries(labels.map(label => label.split(/=(.*)/, 2)))},
    options: [
      ...(steps.length ? ['--steps', steps.join()] : []), '--wait', wait,
      ...instances.flatMap(name => ['--instance', name]), ...labels.flatMap(label => ['--instance-label', label]),
    ],
  };
}

function input(name, label, placeholder) {
  const edit = event => {
    form[name] = event.target.value;
    redrawNow();
  };
  return html`<label>${label} <input name=${name} placeholder=${placeholder} autocomplete="off" .value=${form[name]} @input=${edit}></label>`;
}

/**
 * The part of a change that starting and widening a release have in common.
 *
 * @param content returns the candidate
 * @param file the command's options for the candidate
 */
export function planning(record, content, file = []) {
  const {mistake, plan, options} = readForm();
  return {
    verb: 'ReleaseConfig',
    on: {name: record.name},
    path: `${pathOf(record.name)}:release`,
    before: record,
    get body() {
      return {...content(), plan};
    },
    opened() {
      const {release} = record;
      form = isReleasing(record)
        ? {steps: release.plan.percentages.join(', '), wait: release.plan.wait, first: firstInstances(release).join(', ')}
        : {steps: '5, 25, 100', wait: '5m', first: ''};
    },
    fields: [input('steps', 'Steps, in % of the instances', 'none'), input('wait', 'Wait at each step', '5m'), input('first', 'First instances, if any', 'name, or label=value')],
    mistake,
    preview: ({config, result}) => (result.changed ? documentChange(record, config) : html`<p>That is the present plan. Add a higher step, such as 100.</p>`),
    command: ['mesh', 'config', 'release', record.name, ...file, ...options],
  };
}

const ENDED = 'That release has ended, or your access has changed, so nothing was done. Close this dialog to see the document as it is now.';

/** The record changes with each step, so the precondition is the candidate, and not the record's revision. */
const ending = (record, verb, action) => ({
  verb,
  on: {name: record.name},
  path: `${pathOf(record.name)}:${action}`,
  body: {revision: record.release.candidate.modRevision},
  conflict: ENDED,
  preview: ({config}) => documentChange(record, config),
  command: ['mesh', 'config', action, record.name, '--revision', String(record.release.candidate.modRevision)],
});

/**
 * While a release runs, the registry refuses other changes, so the page shows the candidate instead of the editor.
 *
 * @param progress what the release is waiting for
 * @param hooks after and requested of each change
 */
export function releasing(record, progress, hooks) {
  const {name, release} = record;
  const {candidate, percentage, reason} = release;
  const offer = change => button(Object.assign(change, hooks, {subject: candidate.modRevision}));
  return html`
    <h2>Version ${count(candidate.version)} is being released</h2>
    <p role="status">It has reached ${percentage ? `the step with ${percentage} %` : 'its first instances'}. ${progress}</p>
    <p>${describePlan(release)}</p>
    <p class="soft">Started ${ago(candidate.updatedAt)} by ${author(candidate)}. <bdi>${reason}</bdi></p>
    <div class="actions">
      ${offer(Object.assign(planning(record, () => candidateOf(record)), {label: 'Widen', title: `Widen the release of ${name}`}))}
      ${offer({...ending(record, 'PromoteConfig', 'promote'), label: 'Promote', title: `Promote version ${candidate.version} of ${name}`})}
      ${offer({...ending(record, 'AbortConfigRelease', 'abort'), label: 'Abort', title: `Abort the release of version ${candidate.version} of ${name}`})}
    </div>
    <h3>What the candidate changes</h3>
    ${textDiff(textOf(record), textOf(candidateOf(record)))}`;
}

/** Who has aborted a release, when and why. */
export const abortOf = ({endedBy, endedByName, endedAt, outcome}) => html`was aborted${
  endedBy && !endedBy.startsWith('meshkit:') ? ` by ${person(endedBy, endedByName)}` : ''} ${ago(endedAt)}${outcome ? html`: <bdi>${outcome}</bdi>` : ''}`;
