// The question before a logout that would lose unsaved text.

import {html} from './lit-html.js';
import {anyTabHasUnsavedText} from './drafts.js';
import {redraw} from './shell.js';

let pending = null;

export async function askBeforeLogout(logOut) {
  if (await anyTabHasUnsavedText()) {
    pending = logOut;
    redraw();
  } else {
    logOut();
  }
}

function close() {
  pending = null;
  document.querySelector('dialog')?.close();
  redraw();
}

/** The open question, or nothing. */
export const logoutDialog = () => (pending ? html`
  <dialog aria-labelledby="unsaved" @close=${close}>
    <h2 id="unsaved">You have unsaved text</h2>
    <p>If you log out, your changes to config documents are lost, in this tab and in all others.</p>
    <footer>
      <button type="button" class="main" autofocus @click=${close}>Cancel</button>
      <button type="button" @click=${pending}>Discard and log out</button>
    </footer>
  </dialog>` : '');
