// The earlier versions of a config document: their list, rolling back to one, and purging one.

import {html} from './lit-html.js';
import {button} from './action.js';
import {documentChange} from './change.js';
import {currentRevision, isReleasing, numbersOf, pathOf, textOf} from './content.js';
import {textDiff} from './diff.js';
import {ago, author, clock, count} from './format.js';
import {linkWith} from './shell.js';

const WITHDRAWN = {
  aborted: 'This version was withdrawn, because its release was aborted.',
  undone: 'This version was withdrawn, because a restore has undone it.',
  unspecified: 'The history no longer tells whether this version was withdrawn.',
};

const RELEASE_STATES = {running: 'candidate', promoted: 'promoted', aborted: 'aborted'};

/** The part of a change that saving and rolling back have in common. */
export const put = (name, base) => ({
  verb: 'PutConfig',
  on: {name},
  method: 'PUT',
  path: pathOf(name),
  ...(base ? {before: base} : {headers: {'if-none-match': '*'}}),
  preview: ({config}) => html`${base ? html`<p>All instances get this at once.</p>` : ''}${documentChange(base, config)}`,
});

export const ifMatch = base => (base ? ['--if-match', String(base.meta.modRevision)] : []);

/** The request names the version, so that the node refuses it if it has been purged or withdrawn in the meantime. */
const rollback = (old, current, isWithdrawn) => ({
  ...put(old.name, current),
  isMain: true,
  label: isWithdrawn ? 'Roll back anyway' : 'Roll back',
  title: `Roll back ${old.name} to ${isWithdrawn ? 'the withdrawn ' : ''}version ${old.meta.version}`,
  subject: current?.meta.modRevision,
  body: {fromRevision: old.meta.modRevision, allowWithdrawn: isWithdrawn},
  conflict: 'This document, that version or your access has changed in the meantime, so nothing was rolled back. Close this dialog to see how.',
  command: ['mesh', 'config', 'rollback', old.name, '--to', String(old.meta.modRevision), ...(isWithdrawn ? ['--allow-withdrawn'] : []), ...ifMatch(current)],
});

const BEYOND_REACH = html`<p><b>Change the secret itself too.</b> A purge does not reach backups, exports or the files of instances.</p>`;

function purgePreview({configPurge}, versions) {
  const numbers = numbersOf(configPurge, versions);
  return html`
    <p>The content of this version is removed for good, and so is that of every version that has the same${numbers.length > 1 ? `: ${numbers.join(', ')}` : ''}.
      The registry refuses that content from then on.</p>
    <p>Versions that differ in any byte stay, even if they have the same secret.</p>
    ${BEYOND_REACH}`;
}

const purging = name => ({verb: 'PurgeConfig', on: {name}, needsReason: true, path: `${pathOf(name)}:purge`, done: 'begun'});

/** This also reaches a secret that was only in a rejected request. */
const purgeAll = (name, current) => ({
  ...purging(name),
  label: 'Purge all earlier content',
  title: `Purge all earlier content of ${name}`,
  subject: current?.meta.modRevision,
  body: {all: true},
  preview: () => html`
    <p>The content of ${current ? `every version that differs from version ${count(current.meta.version)}` : 'every version'} is removed for good, and so is that of
      the document's past approval requests. You can no longer roll back to those versions, and the registry refuses their content from then on.</p>
    ${BEYOND_REACH}`,
  command: ['mesh', 'config', 'purge', name, '--all'],
});

const purge = (old, versions) => ({
  ...purging(old.name),
  label: 'Purge',
  title: `Purge version ${old.meta.version} of ${old.name}`,
  body: {revisions: [old.meta.modRevision]},
  preview: tried => purgePreview(tried, versions),
  command: ['mesh', 'config', 'purge', old.name, '--revisions', String(old.meta.modRevision)],
});

const back = () => html`<a href=${linkWith({revision: ''})}>Back to the current version</a>`;

/**
 * @param answer of GetConfigVersion
 * @param history of ListConfigHistory
 * @param hooks after and requested of a rollback
 */
export function earlierVersion(current, answer, history, hooks) {
  const old = answer.look()?.config;
  const versions = history.look()?.versions ?? [];
  const listed = versions.find(each => answer.asked.endsWith(`/${each.revision}`)) ?? answer.value?.version;
  if (listed?.purged) {
    return html`
      <p class="problem">The content of version ${count(listed.version)} was purged.</p>
      <p>Each member also removes it from its own files, and has <code>purging: true</code> in <code>omnirelay quorum status --json</code> until then.
        Afterwards, save a backup, and delete the earlier backups and exports.</p>
      <p>${back()}</p>`;
  }
  if (!old) {
    return html`<p class=${answer.problem ? 'problem' : 'soft'}>${answer.problem?.message ?? '…'}</p>`;
  }
  const isCurrent = old.meta.modRevision === currentRevision(current);
  const withdrawal = WITHDRAWN[listed?.state];
  return html`
    <h2>Version ${count(old.meta.version)}, saved ${clock(old.meta.updatedAt)} by ${author(old.meta)}</h2>
    ${withdrawal ? html`<p class="problem">${withdrawal}</p>` : ''}
    <div class="actions">
      ${isCurrent || isReleasing(current) ? '' : [
        button({...rollback(old, current, Boolean(withdrawal)), ...hooks}),
        button({...purge(old, versions), after: () => [answer, history].forEach(each => each.fetch()), requested: hooks.requested}),
      ]}
      ${back()}
    </div>
    ${isCurrent ? '' : html`<h3>What a rollback would change</h3>${textDiff(current ? textOf(current) : '', textOf(old))}`}
    <h3>Content</h3>
    <pre>${textOf(old)}</pre>`;
}

/** @param revision of the version that is shown, unless that is the current one */
export const versionList = (name, history, revision, current) => html`
  <aside class="side" aria-labelledby="versions">
    <h2 id="versions">History</h2>
    ${history.problem ? html`<p class="soft">${history.problem.message}</p>` : ''}
    <ul class="plain history">${(history.look()?.versions ?? []).map(each => html`
      <li>${each.deleted ? 'Deleted' : each.purged ? html`Version ${count(each.version)} <span class="tag">purged</span>` : html`
        <a href=${linkWith({revision: each.revision === currentRevision(current) ? '' : each.revision})}
          aria-current=${String(each.revision) === (revision || String(currentRevision(current))) ? 'true' : 'false'}>Version ${count(each.version)}</a>`}
        ${each.state === 'undone' ? html`<span class="tag">undone</span>` : RELEASE_STATES[each.releaseState] ? html`<span class="tag">${RELEASE_STATES[each.releaseState]}</span>` : ''}
        <span class="soft" title=${clock(each.updatedAt)}>${author(each)}, ${ago(each.updatedAt)}</span>
        ${each.reason ? html`<br>${each.reason}` : ''}${each.changeTicket ? html` <span class="tag">${each.changeTicket}</span>` : ''}</li>`)}</ul>
    ${history.value?.versions.length && !isReleasing(current) ? html`<p>${button({...purgeAll(name, current), after: () => history.fetch()})}</p>` : ''}
  </aside>`;
