// The page of one config document, and its editor.

import {html} from './lit-html.js';
import {button} from './action.js';
import {Answer} from './answer.js';
import {may} from './api.js';
import {appliedVersions} from './applied.js';
import {currentRevision, EXTENSIONS, formatOf, isReleasing, isSameContent, pathOf, textOf} from './content.js';
import {merge, textDiff} from './diff.js';
import {draftOf, drafts, isEdited, isRequested} from './drafts.js';
import {author, count} from './format.js';
import {noAccess} from './parts.js';
import {abortOf, planning, releasing} from './release.js';
import {openRequest, openRequests, recordsOf, rejection, reviewsPath} from './requests.js';
import {canOn, hasView, isMe, mightOn, namesFor} from './rights.js';
import {announce, link, place, redraw, redrawNow} from './shell.js';
import {earlierVersion, ifMatch, put, versionList} from './versions.js';

const VALIDATION_DELAY_MS = 200;

const hasHistory = name => canOn('ListConfigHistory', 'config', name) && mightOn('GetConfigVersion', 'config', name);

function below(suffix, isAllowed = name => mightOn('GetConfig', 'config', name)) {
  const {name} = place().parameters;
  return name && isAllowed(name) ? pathOf(name) + suffix : '';
}

const latest = new Answer(() => below(''), 1000);
const history = new Answer(() => below('/history?withCandidates=true', hasHistory), 1000);
const version = new Answer(() => (place().parameters.revision ? below(`/history/${encodeURIComponent(place().parameters.revision)}`, hasHistory) : ''));
// Asked only for a document that could be read, because the same right is needed.
const status = new Answer(() => (latest.value && !latest.problem ? below('/status') : ''));
const requests = new Answer(() => (below('') && hasView('approvals') ? reviewsPath({search: place().parameters.name}) : ''), 1000);
const ownVersion = new Answer(() => {
  const draft = drafts.get(place().parameters.name);
  const own = draft && isRequested(draft) && history.look()?.versions.findLast(each => each.revision > draft.base?.meta.modRevision && isMe(each.updatedBy));
  return own ? below(`/history/${own.revision}`, hasHistory) : '';
});

export const documentAnswers = [latest, history, version, status, requests, ownVersion];

/** The names that the viewer may give a new document, unless any name is allowed. */
const allowedNames = () => (namesFor('PutConfig', 'config').includes('*') ? [] : namesFor('PutConfig', 'config'));

const describeName = pattern => (pattern.endsWith('*') ? `begin with “${pattern.slice(0, -1)}”` : `be “${pattern}”`);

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

/** What follows a change of the document, or the request for one. */
const hooksOf = name => ({
  after({config}) {
    if (place().parameters.name === name) {
      latest.set({config});
      history.fetch();
    }
    location.hash = link('config', {name});
  },
  requested: () => requests.fetch(),
});

const contentOf = ({format, text}) => (format === 'structured' ? {document: JSON.parse(text)} : {text: {format, content: text}});

const fileOf = ({name, format}) => `${name}.${EXTENSIONS[format]}`;

/** The part of a change that saving and releasing a draft have in common. */
function publishing(draft, key) {
  const {base, name, format, text} = draft;
  const {after, requested} = hooksOf(name);
  return {
    isDisabled: !name || (!key && !canOn('PutConfig', 'config', name)) || (base && !isEdited(draft)) || (format === 'structured' && library?.validate(format, text) !== null),
    subject: base?.meta.modRevision,
    conflict: base
      ? 'Someone else changed this document first, or your access has changed, so nothing was saved. Close this dialog to see how.'
      : `A document named ${name} already exists, so nothing was saved. Choose another name.`,
    commandNote: `The command reads your text from the file ${fileOf(draft)}.`,
    after(answer) {
      drafts.delete(key);
      after(answer);
    },
    requested({result}) {
      Object.assign(drafts.get(key) ?? {}, {request: {id: result.approvalId, text}});
      requested();
    },
  };
}

/** @param labels to set: those of a document that was deleted while it was being edited */
const save = (draft, key, labels = {}) => ({
  ...put(draft.name, draft.base),
  ...publishing(draft, key),
  isAllowed: key ? undefined : true,
  isMain: true,
  label: 'Save',
  title: `Save ${draft.name}`,
  get body() {
    return {...contentOf(draft), setLabels: labels};
  },
  command: ['mesh', 'config', 'put', draft.name, '-f', fileOf(draft), '--format', draft.format,
    ...Object.entries(labels).flatMap(pair => ['--label', pair.join('=')]), ...ifMatch(draft.base)],
});

const release = (draft, key) => Object.assign(
    planning(draft.base, () => contentOf(draft), ['-f', fileOf(draft), ...ifMatch(draft.base)]),
    publishing(draft, key),
    {label: 'Release step by step', title: `Release step by step: ${draft.name}`});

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
      <p role="alert"><b>${author(current.release?.current ?? current.meta)} saved version ${count(current.meta.version)} while you were editing.</b> Your text has not been saved. These are their changes:</p>
      ${textDiff(draft.original, theirs)}
      <div class="actions">
        <button type="button" @click=${combine}>Merge both changes</button>
        <button type="button" @click=${() => rebase(draft.text)}>Keep only my text</button>
      </div>
    </div>`;
}

/** A draft contains the version from which it has started. If that was purged, only the edits that fit the current one stay. */
function dropPurgedText(key, current) {
  const draft = drafts.get(key);
  if (draft && history.look()?.versions.some(each => each.purged && each.revision === currentRevision(draft.base))) {
    const merged = current && merge(draft.original, draft.text, textOf(current));
    drafts.delete(key);
    if (merged) {
      drafts.set(key, {...draftOf(current), text: merged});
    }
    if (isEdited(draft)) {
      announce(`The version that you were editing was purged. Your changes ${merged ? 'were applied to the current version' : 'touched its content, and were discarded'}.`);
    }
  }
}

/** The viewer may have applied the request in another tab, or have saved something else there. */
function dropAppliedText(key) {
  const saved = ownVersion.look()?.config;
  if (saved && isSameContent(saved, contentOf(drafts.get(key)))) {
    drafts.delete(key);
  }
}

/** Returns the draft, which starts again from the current version if nothing is lost by that. */
function draftFor(key, current) {
  const draft = drafts.get(key);
  if (!draft || (current && draft.base?.meta.modRevision !== current.meta.modRevision && (!isEdited(draft) || draft.text === textOf(current)))) {
    drafts.set(key, draftOf(current, current?.name ?? allowedNames()[0]?.replace('*', '') ?? ''));
  } else if (current && draft.base && draft.original === textOf(current) && draft.format === formatOf(current)) {
    draft.base = current;
  }
  return drafts.get(key);
}

const nameAndFormat = draft => html`
  <div class="fields narrow">
    <label>Name <input name="document" autocomplete="off" maxlength="128" .value=${draft.name} @input=${e => update(draft, {name: e.target.value.trim()})}></label>
    <label>Format <select @change=${e => update(draft, {format: e.target.value})}>
      ${Object.keys(EXTENSIONS).map(each => html`<option .selected=${each === draft.format}>${each}</option>`)}</select></label>
  </div>
  ${allowedNames().length ? html`<p class="hint ${canOn('PutConfig', 'config', draft.name) ? 'soft' : 'bad'}">The name must ${allowedNames().map(describeName).join(' or ')}.</p>` : ''}`;

function editorStatus(draft, mayEdit) {
  if (draft.error) {
    return `${draft.error.line ? `Line ${draft.error.line}: ` : ''}${draft.error.message}`;
  }
  if (mayEdit === false) {
    return 'You may read this document, but not change it.';
  }
  return isEdited(draft) ? `You have unsaved changes.${draft.base ? ' Saving gives them to all instances at once.' : ''}` : '';
}

function editing(key, current) {
  const draft = draftFor(key, current);
  const isBehind = current && draft.base?.meta.modRevision !== current.meta.modRevision;
  const isDeleted = key && !current;
  if ((isBehind || isDeleted) && history.isLoading) {
    // The draft may have started from a version that has been purged.
    return html`<p class="soft">…</p>`;
  }
  const mayEdit = key ? may('PutConfig', {name: key}, redraw) : true;
  shown = {draft, readOnly: !mayEdit};
  return html`
    ${isBehind ? conflict(draft, current) : ''}
    ${isDeleted ? html`<p class="problem" role="alert">This document was deleted while you were editing. If you save, it is created again with the labels that it had.</p>` : ''}
    ${key ? '' : nameAndFormat(draft)}
    ${loadProblem ? html`<p class="problem" role="alert">The editor could not be loaded. Reload the page to try again.</p>` : ''}
    <div class="actions toolbar">
      ${isBehind ? '' : button(isDeleted ? save({...draft, base: null}, key, draft.base?.meta.labels) : save(draft, key))}
      ${current && !isBehind && isEdited(draft) ? button(release(draft, key)) : ''}
      ${isEdited(draft) ? html`<button type="button" @click=${() => discard(key)}>Discard my changes</button>` : ''}
      <p class=${draft.error ? 'bad long' : 'soft'} role="status">${editorStatus(draft, mayEdit)}</p>
    </div>
    <div id="editor"></div>`;
}

/** The viewer's open requests for the document, or else the last rejection if the document has not changed since. */
function ownRequests(name, current) {
  const found = requests.look();
  const open = openRequests(found, name, 'config');
  const rejected = found?.rejections?.find(each => recordsOf(each.approval, 'config').includes(name));
  if (open.length || !rejected || Date.parse(rejected.rejectedAt) < Date.parse(current?.meta.updatedAt)) {
    return open.map(each => html`<p class="problem warning">${openRequest(each)}</p>`);
  }
  return html`<p class="problem">${rejection(rejected)}</p>`;
}

export function documentPage({name = '', revision = ''}) {
  shown = null;
  const parent = html`<a href=${link('config')}>Config documents</a>`;
  const current = latest.look()?.config ?? null;
  if (name ? !mightOn('GetConfig', 'config', name) || latest.problem?.status === 403 : namesFor('PutConfig', 'config').length === 0) {
    return html`<h1 class="long">${parent} / ${name || 'New document'}</h1>${noAccess(name ? 'this document' : 'creating documents')}`;
  }
  const isMissing = latest.problem?.status === 404;
  if (current || isMissing) {
    dropAppliedText(name);
    dropPurgedText(name, current);
  }
  let content = '';
  if (name && revision && hasHistory(name) && (current || isMissing)) {
    content = earlierVersion(current, version, history, hooksOf(name));
  } else if (isReleasing(current)) {
    content = releasing(current, status.value?.releaseProgress, hooksOf(name));
  } else if (!name || current || (isMissing && drafts.has(name) && isEdited(drafts.get(name)))) {
    content = editing(name, current);
  } else if (isMissing) {
    content = html`<p>There is no document with this name. ${hasHistory(name) ? 'If it was deleted, choose a version in its history to bring it back.' : ''}</p>`;
  }
  return html`
    <h1 class="long">${parent} / ${name || 'New document'} ${current ? html`<span class="tag">${formatOf(current)}</span>` : ''}</h1>
    ${latest.problem && !isMissing ? html`<p class="problem" role="alert">${latest.problem.message}</p>` : ''}
    ${current?.release?.state === 'aborted' ? html`<p class="problem">The release of version ${count(current.release.candidate.version)} ${abortOf(current.release)}</p>` : ''}
    ${ownRequests(name, current)}
    ${current ? appliedVersions(status) : ''}
    <div class="split document"><div class="main">${content}</div>${name && hasHistory(name) ? versionList(name, history, revision, current) : ''}</div>`;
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
