// One config document: its editor, its history, and rollbacks.

import {html} from './lit-html.js';
import {button} from './action.js';
import {Answer} from './answer.js';
import {may} from './api.js';
import {appliedVersions} from './applied.js';
import {merge, textDiff} from './diff.js';
import {ago, author, clock, count} from './format.js';
import {noAccess} from './parts.js';
import {canOn, mightOn, namesFor} from './rights.js';
import {announce, link, linkWith, place, redraw, redrawNow, state} from './shell.js';

const EXTENSIONS = {yaml: 'yaml', json: 'json', properties: 'properties', text: 'txt', structured: 'json'};
const VALIDATION_DELAY_MS = 200;

export const formatOf = config => config.text?.format ?? 'structured';

const textOf = config => (config.text ? config.text.content : `${JSON.stringify(config.document ?? {}, null, 2)}\n`);
const isReleasing = config => config?.release?.state === 'running';
/** A release changes the record's revision, but not that of its current version. */
const currentRevision = config => (config?.release?.current ?? config?.meta)?.modRevision;
const pathOf = name => `meshkit/config/${encodeURIComponent(name)}`;
const hasHistory = name => canOn('ListConfigHistory', 'config', name) && mightOn('GetConfigVersion', 'config', name);

function below(suffix, isAllowed = name => mightOn('GetConfig', 'config', name)) {
  const {name} = place().parameters;
  return name && isAllowed(name) ? pathOf(name) + suffix : '';
}

const latest = new Answer(() => below(''), 1000);
const history = new Answer(() => below('/history?withCandidates=true', hasHistory), 1000);
const version = new Answer(() => (place().parameters.revision ? below(`/history/${encodeURIComponent(place().parameters.revision)}`, hasHistory) : ''), 1e9);
// Asked only for a document that could be read, because the same right is needed.
const status = new Answer(() => (latest.value && !latest.problem ? below('/status') : ''));

export const documentAnswers = [latest, history, version, status];

/** Edits by document name, which survive a visit to another view. A new document has the empty name. */
const drafts = new Map();

/** The names that the viewer may give a new document, unless any name is allowed. */
const allowedNames = () => (namesFor('PutConfig', 'config').includes('*') ? [] : namesFor('PutConfig', 'config'));

const describeName = pattern => (pattern.endsWith('*') ? `begin with “${pattern.slice(0, -1)}”` : `be “${pattern}”`);

/** @param base the version that is edited; null for a new document */
const draftOf = base => {
  const original = base ? textOf(base) : '';
  return {base, name: base?.name ?? allowedNames()[0]?.replace('*', '') ?? '', format: base ? formatOf(base) : 'yaml', original, text: original, error: null};
};

const isEdited = draft => draft.text !== draft.original;

addEventListener('beforeunload', event => !state.isLeaving && [...drafts.values()].some(isEdited) && event.preventDefault());

let library = null;
let loading = null;
let loadProblem = null;
let editor = null;
let shown = null;
let timer = 0;

function update(draft, fields) {
  Object.assign(draft, fields);
  clearTimeout(timer);
  timer = setTimeout(() => {
    draft.error = library?.validate(draft.format, draft.text) ?? null;
    redraw();
  }, VALIDATION_DELAY_MS);
  redrawNow();
}

/** The part of a change that saving and rolling back have in common. */
const put = (name, base) => ({
  verb: 'PutConfig',
  isMain: true,
  method: 'PUT',
  path: pathOf(name),
  headers: base ? {'if-match': `"${base.meta.modRevision}"`} : {'if-none-match': '*'},
  preview: ({config}) => html`
    ${base && formatOf(base) !== formatOf(config) ? html`<p>The format changes from ${formatOf(base)} to ${formatOf(config)}.</p>` : ''}
    ${textDiff(base ? textOf(base) : '', textOf(config))}`,
});

const ifMatch = base => (base ? ['--if-match', String(base.meta.modRevision)] : []);

function saved(name, {config}) {
  if (place().parameters.name === name) {
    latest.set({config});
    history.fetch();
  }
  location.hash = link('config', {name});
}

/** @param labels to set: those of a document that was deleted while it was being edited */
function save(draft, key, labels = {}) {
  const {base, name, format, text} = draft;
  const file = `${name}.${EXTENSIONS[format]}`;
  return {
    ...put(name, base),
    on: {name},
    isAllowed: key ? undefined : true,
    label: 'Save',
    title: `Save ${name}`,
    isDisabled: !name || (!key && !canOn('PutConfig', 'config', name)) || (base && !isEdited(draft)) || (format === 'structured' && library?.validate(format, text) !== null),
    get body() {
      return {...(format === 'structured' ? {document: JSON.parse(text)} : {text: {format, content: text}}), setLabels: labels};
    },
    conflict: base
      ? 'Someone else saved this document first, so nothing was saved. Your text is still in the editor. Close this dialog to see their changes.'
      : `A document named ${name} already exists, so nothing was saved. Choose another name.`,
    command: ['mesh', 'config', 'put', name, '-f', file, '--format', format, ...Object.entries(labels).flatMap(pair => ['--label', pair.join('=')]), ...ifMatch(base)],
    commandNote: `The command reads your text from the file ${file}.`,
    after(answer) {
      drafts.delete(key);
      saved(name, answer);
    },
  };
}

const WITHDRAWN = {aborted: 'Its release was aborted.', undone: 'A restore has undone it.'};

/** The request names the version, so that the node refuses it if it has been purged or withdrawn since the page was loaded. */
const rollback = (old, current, isWithdrawn) => ({
  ...put(old.name, current),
  on: {name: old.name},
  label: isWithdrawn ? 'Roll back anyway' : 'Roll back',
  title: `Roll back ${old.name} to ${isWithdrawn ? 'the withdrawn ' : ''}version ${old.meta.version}`,
  body: {fromRevision: old.meta.modRevision, allowWithdrawn: isWithdrawn},
  conflict: 'Someone else changed this document in the meantime, so nothing was rolled back. Close this dialog to see the new differences.',
  command: ['mesh', 'config', 'rollback', old.name, '--to', String(old.meta.modRevision), ...(isWithdrawn ? ['--allow-withdrawn'] : []), ...ifMatch(current)],
  after: answer => saved(old.name, answer),
});

function discard(key) {
  drafts.delete(key);
  redraw();
}

function conflict(draft, current) {
  const theirs = textOf(current);
  const rebase = text => update(draft, {...draftOf(current), text});
  const combine = () => {
    const merged = merge(draft.original, draft.text, theirs);
    if (merged === false) {
      announce('You both changed the same lines. Keep your text and add their changes to it, or discard yours.');
    } else {
      rebase(merged);
    }
  };
  return html`
    <div class="problem conflict">
      <p role="alert"><b>${author(current.meta)} saved version ${count(current.meta.version)} while you were editing.</b> Your text has not been saved. These are their changes:</p>
      ${textDiff(draft.original, theirs)}
      <div class="actions">
        <button type="button" @click=${combine}>Merge both changes</button>
        <button type="button" @click=${() => rebase(draft.text)}>Keep only my text</button>
      </div>
    </div>`;
}

function editing(key, current) {
  let draft = drafts.get(key);
  if (!draft || (current && (!isEdited(draft) || draft.text === textOf(current)) && draft.base?.meta.modRevision !== current.meta.modRevision)) {
    draft = drafts.set(key, draftOf(current)).get(key);
  }
  const isBehind = current && draft.base?.meta.modRevision !== current.meta.modRevision;
  const isDeleted = key && !current;
  const mayEdit = key ? may('PutConfig', {name: key}, redraw) : true;
  shown = {draft, readOnly: !mayEdit};
  const {error} = draft;
  return html`
    ${isBehind ? conflict(draft, current) : ''}
    ${isDeleted ? html`<p class="problem" role="alert">This document was deleted while you were editing. If you save, it is created again with the labels that it had.</p>` : ''}
    ${key ? '' : html`
      <div class="fields narrow">
        <label>Name <input name="document" autocomplete="off" maxlength="128" .value=${draft.name} @input=${e => update(draft, {name: e.target.value.trim()})}></label>
        <label>Format <select @change=${e => update(draft, {format: e.target.value})}>
          ${Object.keys(EXTENSIONS).map(each => html`<option ?selected=${each === draft.format}>${each}</option>`)}</select></label>
      </div>
      ${allowedNames().length ? html`<p class="hint ${canOn('PutConfig', 'config', draft.name) ? 'soft' : 'bad'}">The name must ${allowedNames().map(describeName).join(' or ')}.</p>` : ''}`}
    ${loadProblem ? html`<p class="problem" role="alert">The editor could not be loaded. Reload the page to try again.</p>` : ''}
    <div class="actions toolbar">
      ${isBehind ? '' : button(isDeleted ? save({...draft, base: null}, key, draft.base?.meta.labels) : save(draft, key))}
      ${isEdited(draft) ? html`<button type="button" @click=${() => discard(key)}>Discard my changes</button>` : ''}
      <p class=${error ? 'bad long' : 'soft'} role="status">${error ? `${error.line ? `Line ${error.line}: ` : ''}${error.message}`
        : mayEdit === false ? 'You may read this document, but not change it.' : isEdited(draft) ? 'You have unsaved changes.' : ''}</p>
    </div>
    <div id="editor"></div>`;
}

/** While a release runs, the registry refuses other changes, so the page shows the candidate instead of the editor. */
function releasing(current) {
  const {name, release: {candidate, percentage, plan, reason}} = current;
  const changes = () => textDiff(textOf(current), textOf({text: current.candidateText, document: current.candidateDocument}));
  const ending = (verb, action) => ({verb, on: {name}, method: 'POST', path: `${pathOf(name)}:${action}`, after: answer => saved(name, answer)});
  return html`
    <h2>Version ${count(candidate.version)} is being released</h2>
    <p role="status">It goes to ${percentage ? `${percentage} % of the instances` : 'the chosen instances'}.
      ${plan.percentages.length ? `The steps are ${plan.percentages.join(', ')} %.` : ''} ${status.value?.releaseProgress}</p>
    <p class="soft">Started ${ago(candidate.updatedAt)} by ${author(candidate)}. <bdi>${reason}</bdi></p>
    <div class="actions">
      ${button({...ending('PromoteConfig', 'promote'), label: 'Promote', title: `Promote version ${candidate.version} of ${name}`, preview: changes,
        body: {revision: candidate.modRevision}, command: ['mesh', 'config', 'promote', name, '--revision', String(candidate.modRevision)]})}
      ${button({...ending('AbortConfigRelease', 'abort'), label: 'Abort', title: `Abort the release of ${name}`, body: {},
        preview: () => html`<p>All instances return to version ${count(current.meta.version)}.</p>`, command: ['mesh', 'config', 'abort', name]})}
    </div>
    <h3>What the candidate changes</h3>
    ${changes()}`;
}

const aborted = release => (release?.state === 'aborted'
  ? html`<p class="problem">The release of version ${count(release.candidate.version)} was aborted${release.outcome ? ': ' : ''}<bdi>${release.outcome}</bdi>.</p>` : '');

function earlier(current) {
  const old = version.look()?.config;
  if (!old) {
    return html`<p class=${version.problem ? 'problem' : 'soft'}>${version.problem?.message ?? '…'}</p>`;
  }
  const {state: standing} = history.look()?.versions?.find(each => each.revision === old.meta.modRevision) ?? version.look().version ?? {};
  if (standing === 'purged') {
    return html`<p class="problem">The content of version ${count(old.meta.version)} was purged.</p>`;
  }
  const isCurrent = old.meta.modRevision === currentRevision(current);
  return html`
    <h2>Version ${count(old.meta.version)}, saved ${clock(old.meta.updatedAt)} by ${author(old.meta)}</h2>
    ${WITHDRAWN[standing] ? html`<p class="problem">This version was withdrawn. ${WITHDRAWN[standing]}</p>` : ''}
    <div class="actions">${isCurrent || isReleasing(current) ? '' : button(rollback(old, current, standing in WITHDRAWN))}<a href=${linkWith({revision: ''})}>Back to the current version</a></div>
    ${isCurrent ? '' : html`<h3>What a rollback would change</h3>${textDiff(current ? textOf(current) : '', textOf(old))}`}
    <h3>Content</h3>
    <pre>${textOf(old)}</pre>`;
}

const RELEASE_STATES = {running: 'candidate', promoted: 'promoted', aborted: 'aborted'};

const versions = (revision, current) => html`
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
  </aside>`;

export function documentPage({name = '', revision = ''}) {
  shown = null;
  const parent = html`<a href=${link('config')}>Config documents</a>`;
  const found = latest.look();
  if (name ? !mightOn('GetConfig', 'config', name) || latest.problem?.status === 403 : namesFor('PutConfig', 'config').length === 0) {
    return html`<h1 class="long">${parent} / ${name || 'New document'}</h1>${noAccess(name ? 'this document' : 'creating documents')}`;
  }
  const isMissing = latest.problem?.status === 404;
  const current = isMissing ? null : found?.config ?? null;
  let content = '';
  if (name && revision && hasHistory(name) && (current || isMissing)) {
    content = earlier(current);
  } else if (isReleasing(current)) {
    content = releasing(current);
  } else if (!name || current || (isMissing && drafts.has(name) && isEdited(drafts.get(name)))) {
    content = editing(name, current);
  } else if (isMissing) {
    content = html`<p>There is no document with this name. ${hasHistory(name) ? 'If it was deleted, choose a version in its history to bring it back.' : ''}</p>`;
  }
  return html`
    <h1 class="long">${parent} / ${name || 'New document'} ${current ? html`<span class="tag">${formatOf(current)}</span>` : ''}</h1>
    ${latest.problem && !isMissing ? html`<p class="problem" role="alert">${latest.problem.message}</p>` : ''}
    ${aborted(current?.release)}
    ${current ? appliedVersions(status) : ''}
    <div class="split document"><div class="main">${content}</div>${name && hasHistory(name) ? versions(revision, current) : ''}</div>`;
}

/** The editor owns its part of the page, so it is updated after the templates are drawn. */
export function documentDrawn() {
  const host = document.getElementById('editor');
  if (!host) {
    return;
  }
  if (!library) {
    loading ??= import('./editor.js').then(module => (library = module), problem => (loadProblem = problem)).then(redraw);
    return;
  }
  if (editor?.host !== host) {
    editor = new library.Editor(host, text => update(shown.draft, {text}));
  }
  const {draft: {text, format, error}, readOnly} = shown;
  editor.show({text, format, readOnly, errorLine: error?.line});
}
