// How a change of a record is shown, in previews, approvals and the audit history alike.

import {html} from './lit-html.js';
import {activities, capitalized} from './activities.js';
import {candidateOf, describePlan, formatOf, hasContent, isReleasing, textOf} from './content.js';
import {textDiff} from './diff.js';
import {count, differences} from './format.js';
import {firstOf} from './more.js';
import {nounOf, recordOf} from './sentences.js';

const FIELDS_SHOWN = 100;
const CHANGES_SHOWN = 20;

/** The fields of bindings, roles, policies and approvals that name calls. */
const VERBS = /^(permissions\.\d+\.)?verbs?$/;

const valueOf = (field, side) => (field[side] && VERBS.test(field.path) ? activities(field[side].split(', ')) : field[side] ?? '–');

function table(all) {
  const [fields, more] = firstOf(`fields ${all.length} ${all[0].path}`, all, FIELDS_SHOWN, 'field');
  return html`
    <table class="sides">
      <thead><tr><th scope="col">Field</th><th scope="col">Before</th><th scope="col">After</th></tr></thead>
      <tbody>${fields.map(field => (`${field.before}${field.after}`.includes('\n') ? html`
        <tr><td colspan="3"><span class="soft">${field.path}</span>${textDiff(field.before ?? '', field.after ?? '')}</td></tr>` : html`
        <tr><th scope="row">${field.path}</th><td class="before">${valueOf(field, 'before')}</td><td class="after">${valueOf(field, 'after')}</td></tr>`))}
      </tbody>
    </table>
    ${more}`;
}

/** Both sides of a change, field by field. */
export function sides(before, after) {
  const fields = differences(before, after);
  return fields.length ? table(fields) : html`<p class="soft">No field differs.</p>`;
}

function contentDiff(from, to) {
  if ([from, to].some(side => side && !hasContent(side))) {
    return html`<p class="soft">The differences cannot be shown, because content was purged.</p>`;
  }
  return html`
    ${from && to && formatOf(from) !== formatOf(to) ? html`<p>The format changes from ${formatOf(from)} to ${formatOf(to)}.</p>` : ''}
    ${textDiff(from ? textOf(from) : '', to ? textOf(to) : '')}`;
}

/** Says what the change means for the document's release, and returns that with the two contents to compare. */
function releaseStep(before, after) {
  const {release} = after ?? {};
  const version = `version ${count(release?.candidate.version)}`;
  if (isReleasing(after) && !isReleasing(before)) {
    return [`A release of ${version} begins. ${describePlan(release)}`, after, candidateOf(after)];
  }
  if (isReleasing(after)) {
    const isNewPlan = describePlan(release) !== describePlan(before.release);
    const step = release.percentage ? `The release of ${version} is at ${release.percentage} %.` : `The release of ${version} is at its first step.`;
    return [isNewPlan ? html`${step}<br><b>Before:</b> ${describePlan(before.release)}<br><b>After:</b> ${describePlan(release)}` : step, after, candidateOf(after)];
  }
  if (isReleasing(before) && release?.state === 'aborted') {
    return [`The release of ${version} is aborted, and its instances return to version ${count(after.meta.version)}.`, candidateOf(before), after];
  }
  return [isReleasing(before) && release ? `The release ends, and all instances get ${version}.` : '', before, after];
}

export function documentChange(before, after) {
  const [sentence, from, to] = releaseStep(before, after);
  const others = differences(...[before, after].map(side => ({meta: {labels: side?.meta.labels, annotations: side?.meta.annotations}})));
  return html`${sentence ? html`<p>${sentence}</p>` : ''}${contentDiff(from, to)}${others.length ? table(others) : ''}`;
}

/** @param title gets a change and its title as text, and may make a link of it */
export function changedRecords(all, title = (change, text) => text) {
  const [changes, more] = firstOf(`changes ${all.length} ${all[0]?.name}`, all, CHANGES_SHOWN, 'record');
  return html`
    ${changes.map(change => html`
      <h3 class="long">${title(change, `${capitalized(nounOf(change.kind))} ${change.name}`)}</h3>
      ${change.before || change.after ? (change.kind === 'config' ? documentChange : sides)(recordOf(change.before), recordOf(change.after)) : ''}`)}
    ${more}`;
}
