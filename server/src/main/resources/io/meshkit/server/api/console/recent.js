// The latest changes, for the overview.

import {html} from './lit-html.js';
import {Answer} from './answer.js';
import {get, query} from './api.js';
import {ago} from './format.js';
import {auditPath, can, canAll} from './rights.js';
import {sentence} from './sentences.js';
import {link} from './shell.js';

const SHOWN = 8;

/** The kinds whose sentences say more with the content of the record. Other records can be large, and are not read. */
const DETAILED = ['binding', 'token', 'peer', 'cluster', 'leadership'];
const DETAILED_CHANGES_MAX = 10;

const hasHeads = () => canAll('ListAuditHeads') || (can('ListAuditHeads') && !canAll('ListAudit'));

export const recentChanges = new Answer(
    () => auditPath() && `${hasHeads() ? 'meshkit/audit:heads' : auditPath()}?${query({descending: true, pageSize: SHOWN, outcome: 'applied'})}`, undefined, read);

async function read(path) {
  const {entries} = await get(path);
  const known = new Map(recentChanges.value?.map(entry => [entry.revision, entry]));
  return Promise.all(entries.map(entry => known.get(entry.revision) ?? withContent(entry)));
}

async function withContent(entry) {
  const {revision, changes} = entry;
  if (auditPath() !== 'meshkit/audit' || changes.length > DETAILED_CHANGES_MAX || !changes.every(change => DETAILED.includes(change.kind))) {
    return entry;
  }
  return (await get(`meshkit/audit?${query({fromRevision: revision, toRevision: revision})}`)).entries[0] ?? entry;
}

export function recentSection() {
  const entries = recentChanges.look();
  return auditPath() ? html`
    <section><h2>Recent changes</h2>
      ${recentChanges.problem ? html`<p class="soft">${recentChanges.problem.message}</p>` : ''}
      <ul class="plain history">${entries?.map(entry => html`
        <li><a class="sentence" href=${link('audit', {revision: entry.revision})}>${sentence(entry)}</a> <span class="soft time">${ago(entry.time)}</span>
          ${entry.reason ? html`<div class="soft clipped">${entry.reason}</div>` : ''}</li>`)}</ul>
      ${entries?.length === 0 ? html`<p class="soft">There are no changes yet.</p>` : html`<p><a href=${link('audit')}>All changes</a></p>`}
    </section>` : '';
}
