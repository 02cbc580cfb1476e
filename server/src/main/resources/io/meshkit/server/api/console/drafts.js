// Edits of config documents that have not been saved. They survive a visit to another view, and signing in again.

import {formatOf, textOf} from './content.js';
import {state} from './shell.js';

/** Has the drafts while the browser is at the provider. */
const STORED = 'meshkit.drafts';

/** Each tab with unsaved text holds such a lock, because logging out in any tab ends all of them. */
const LOCK = 'meshkit.unsaved';
const OWN_LOCK = `${LOCK}.${crypto.getRandomValues(new Uint32Array(2)).join()}`;

/** By document name. A new document has the empty name. */
export const drafts = new Map();

/** @param base the version that is edited; null for a new document */
export const draftOf = (base, name = base.name) => {
  const original = base ? textOf(base) : '';
  return {base, name, format: base ? formatOf(base) : 'yaml', original, text: original, error: null, request: null};
};

export const isEdited = draft => draft.text !== draft.original;

/** Text that is in an approval request counts too, because the request may be rejected. */
export const hasUnsavedText = () => [...drafts.values()].some(isEdited);

/** Whether the draft has not been edited since its approval was requested. */
export const isRequested = draft => draft.request?.text === draft.text;

/** The request has been applied, so its text is saved. */
export const dropDraftOf = approvalId => drafts.forEach((draft, key) => isRequested(draft) && draft.request.id === approvalId && drafts.delete(key));

let held = null;

/** To be called with each drawing. */
export function tellOtherTabs() {
  if (hasUnsavedText() && !held) {
    const {promise} = held = Promise.withResolvers();
    navigator.locks?.request(OWN_LOCK, () => promise);
  } else if (!hasUnsavedText()) {
    held?.resolve();
    held = null;
  }
}

export const anyTabHasUnsavedText = async () => hasUnsavedText()
    || Boolean((await navigator.locks?.query())?.held.some(({name}) => name.startsWith(LOCK) && name !== OWN_LOCK));

export function storeDrafts() {
  try {
    sessionStorage.setItem(STORED, JSON.stringify([...drafts].filter(([, draft]) => isEdited(draft))));
  } catch {
    // They are too large, so the browser asks before it leaves the page.
  }
}

export const forgetStoredDrafts = () => sessionStorage.removeItem(STORED);

/** Takes the stored drafts back. The caller must know that they are the viewer's. */
export function restoreDrafts() {
  JSON.parse(sessionStorage.getItem(STORED))?.forEach(([key, draft]) => drafts.has(key) || drafts.set(key, draft));
  forgetStoredDrafts();
}

addEventListener('beforeunload', event => !state.isLeaving && !(STORED in sessionStorage) && hasUnsavedText() && event.preventDefault());
