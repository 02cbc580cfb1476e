// Which version of a config document each running instance has applied or rejected.

import {html} from './lit-html.js';
import {isReleasing} from './content.js';
import {ago, clock, count, plural, who} from './format.js';
import {sign} from './signs.js';

const WORDS = {outdated: 'outdated, last change', needs_restart: 'needs a restart, received'};
const SIGNS = {rejected: 'left', needs_restart: 'suspect', outdated: 'suspect', candidate: 'alive', applied: 'alive'};
const HIDDEN = 'The reason is hidden, because it may quote a purged version, or documents that you may not read.';

const row = each => html`
  <li>
    <span>${sign(SIGNS[each.state])}<bdi>${each.instance}</bdi></span>
    <span>${each.applied ? `Version ${count(each.applied.version)}` : 'No version'}</span>
    <span title=${clock(each.since)}>${WORDS[each.state] ?? each.state} ${ago(each.since)}</span>
    <span class="soft" title=${each.principal}>${who(each.principal)}</span>
    ${each.rejected ? html`<p>Rejected version ${count(each.rejected.version)}. <bdi>${each.reasonHidden ? HIDDEN : each.reason}</bdi></p>` : ''}
  </li>`;

/** @param answer of GetConfigStatus */
export function appliedVersions(answer) {
  const status = answer.look();
  // Reports cause no event, so each drawing asks again after a pause.
  answer.moved();
  if (!status) {
    return html`<p class="soft reports">${answer.problem ? `The instances cannot be shown: ${answer.problem.message}` : '…'}</p>`;
  }
  const {applied, rejected, outdated, omitted, candidate = 0} = status;
  const all = applied + rejected + outdated + candidate;
  const notes = [answer.problem ? `This may be out of date: ${answer.problem.message}` : '', ...status.warnings].join(' ').trim();
  if (all === 0) {
    return html`<p class="soft reports">No running instance has reported on this document. ${notes}</p>`;
  }
  return html`
    <details class="reports">
      <summary>
        ${count(applied)} of ${plural(all, 'instance has', 'instances have')} version ${count(status.current.version)}.
        ${candidate ? `${plural(candidate, 'has', 'have')} the candidate.` : ''}
        ${rejected ? html`<b class="bad">${count(rejected)} rejected ${isReleasing(status) ? 'a version' : 'it'}.</b>` : ''} <span class="soft">${notes}</span>
      </summary>
      <ul class="plain" aria-label="Instances">${status.instances.map(row)}</ul>
      ${omitted ? html`<p class="soft">${count(omitted)} more not shown. To find an instance, run <code>omnirelay mesh config status ${status.name} --search TEXT</code>.</p>` : ''}
    </details>`;
}
