// The dialog of every change: why, what it would do, and the same as a command.

import {html} from './lit-html.js';
import {capitalized} from './activities.js';
import {call, get, may} from './api.js';
import {sides} from './change.js';
import {shell} from './format.js';
import {elsewhere} from './primary.js';
import {openRequest, openRequests, reviewsPath} from './requests.js';
import {announce, redraw} from './shell.js';
import {Submission} from './submission.js';

const TYPING_PAUSE_MS = 200;
const REFRESH_MS = 1000;

let current = null;

const keyOf = change => `${change.title} ${change.subject}`;

/**
 * A button for a change, if the caller may make it. An open dialog follows the change with which its button is drawn,
 * and can no longer be sent once that button is gone.
 *
 * @param change verb, on (for the rights), label, title, path and command (its arguments). Optional:
 *     method and body;
 *     before, the record as it is shown, which must not have changed when the request arrives;
 *     headers, with other preconditions instead; conflict, the message if the record has changed;
 *     subject, if the title does not tell the change from a later one;
 *     fields, further inputs; opened, which resets them; mistake, what is wrong with their values;
 *     load, which fetches the second argument of preview; preview and isPossible, which get the answer of the dry run;
 *     after, which gets the answer; requested, called instead if an approval was requested; done, the word for success;
 *     input, the command's standard input; commandNote;
 *     needsReason and needsTicket, if even the dry run does; isMain; isDisabled; isAllowed, if the rights are known without asking
 */
export function button(change) {
  if (!(change.isAllowed ?? may(change.verb, change.on, redraw))) {
    return '';
  }
  if (current && keyOf(current.change) === keyOf(change) && !change.isDisabled) {
    current.drawnChange = change;
  }
  return html`<button type="button" class=${change.isMain ? 'main' : ''} ?disabled=${change.isDisabled} aria-label=${change.title} @click=${() => begin(change)}>${change.label}</button>`;
}

function begin(change) {
  change.opened?.();
  current = {change, reason: '', ticket: '', submission: new Submission(), request: null, trial: null, turn: 0, timer: 0};
  redraw();
}

/** A repeated request is recognized only if it is the same. */
const isFixed = ({submission}) => submission.isBusy || submission.isUncertain;

const preconditions = ({headers, before}) => headers ?? (before ? {'if-match': `"${before.meta.modRevision}"`} : {});

/** Headers hold ASCII; the registry reads these as UTF-8. */
const utf8 = text => String.fromCharCode(...new TextEncoder().encode(text.trim()));

const send = (change, {reason, ticket}, more) => call(change.method ?? 'POST', change.path, {
  headers: {...preconditions(change), 'x-meshkit-reason': utf8(reason), 'x-meshkit-change-ticket': utf8(ticket), ...more},
  body: change.method === 'DELETE' ? undefined : change.body ?? {},
});

const needsApproval = tried => (tried?.result.requirements ?? []).some(each => !each.met && each.kind.toLowerCase() === 'approval');

/** Takes over the change that the view has just drawn, and previews it if its request is another one than before. */
function follow(dialog) {
  const change = dialog.drawnChange;
  dialog.drawnChange = null;
  if (isFixed(dialog)) {
    return;
  }
  const request = change && !change.mistake ? JSON.stringify([preconditions(change), change.body]) : '';
  Object.assign(dialog, {change: change ?? dialog.change, isOffered: Boolean(change)});
  if (request !== dialog.request) {
    rehearseIn(dialog, dialog.trial ? TYPING_PAUSE_MS : 0);
    Object.assign(dialog, {request, trial: request ? dialog.trial : null});
  }
}

function rehearseIn(dialog, delayMs) {
  clearTimeout(dialog.timer);
  dialog.timer = setTimeout(rehearse, delayMs, dialog);
}

/** The registry has moved. A preview also depends on other records than its own. */
export function refreshDialog() {
  if (current && !current.timer && !current.trial?.isForbidden) {
    rehearseIn(current, REFRESH_MS);
  }
}

/** Asks what the change would do, as it stands. */
async function rehearse(dialog) {
  const {change, request, timer} = dialog;
  const turn = ++dialog.turn;
  const trial = request && dialog === current && !isFixed(dialog) ? await dryRun(change, dialog) : null;
  if (dialog.timer === timer) {
    dialog.timer = 0;
  }
  if (trial && turn === dialog.turn && request === dialog.request) {
    dialog.trial = {...trial, request};
    redraw();
  }
}

async function dryRun(change, {reason, ticket}) {
  // Stand-ins, so that the checks show before anything is typed.
  const typed = {reason: reason.trim() || (change.needsReason || change.needsTicket ? '?' : ''), ticket: ticket.trim() || (change.needsTicket ? '?' : '')};
  try {
    const [tried, loaded] = await Promise.all([send(change, typed, {'x-meshkit-dry-run': 'true'}), change.load?.()]);
    const name = needsApproval(tried) && change.on?.name;
    const open = name ? openRequests(await get(reviewsPath({search: name})), name) : [];
    return {tried, loaded, earlier: open.find(each => each.approval.verb === change.verb)};
  } catch (problem) {
    return {problem, isForbidden: problem.status === 403};
  }
}

function typed(field, value) {
  current[field] = value;
  rehearseIn(current, TYPING_PAUSE_MS);
  redraw();
}

function isReady({change, request, trial, reason, ticket, submission}) {
  const isPossible = trial?.request === request && trial.tried?.result.changed && !trial.earlier && (change.isPossible?.(trial.tried) ?? true);
  return !submission.isBusy && Boolean(submission.isUncertain || (isPossible && reason.trim() && (ticket.trim() || !change.needsTicket)));
}

async function carryOut(event) {
  event.preventDefault();
  const dialog = current;
  if (!dialog || !isReady(dialog)) {
    return;
  }
  // A preview that is still on its way must not replace the one that was confirmed.
  dialog.turn++;
  const {change} = dialog;
  const asks = needsApproval(dialog.trial.tried);
  const sending = dialog.submission.send(key => send(change, dialog, {...key, ...(asks && {'x-meshkit-request-approval': 'true'})}));
  redraw();
  const answer = await sending;
  if (!answer) {
    rehearseIn(dialog, 0);
    redraw();
    return;
  }
  const {result} = answer;
  announce(asks
    ? `Requested approval ${result.approvalId}. Once it is approved, apply it on the Approvals page.`
    : `${change.title}: ${result.changed ? `${change.done ?? 'done'}, revision ${result.revision}` : 'nothing changed'}`);
  close();
  change[asks ? 'requested' : 'after']?.(answer);
}

addEventListener('hashchange', () => current && close());

/** A change that is being sent cannot be taken back, so its dialog stays until the answer is there. */
function close() {
  if (current && !current.submission.isBusy) {
    clearTimeout(current.timer);
    current = null;
    // Gives the focus back to the button.
    document.querySelector('dialog')?.close();
  }
  redraw();
}

/** The command that does the same. */
const commandOf = dialog => (dialog.change.input ? `${shell(['printf', '%s', dialog.change.input])} | ` : '') + shell([
  'omnirelay',
  ...dialog.change.command,
  ...['reason', 'ticket'].flatMap(field => (dialog[field].trim() ? [`--${field}`, dialog[field].trim()] : [])),
  ...(needsApproval(dialog.trial?.tried) ? ['--request-approval'] : []),
]);

async function copy(text) {
  await navigator.clipboard.writeText(text);
  announce('Copied');
}

function effect(change, {tried, loaded}) {
  const {result, ...records} = tried;
  if (change.preview) {
    return change.preview(tried, loaded);
  }
  return result.changed ? sides(change.before, change.method === 'DELETE' ? undefined : Object.values(records)[0]) : html`<p>Nothing would change.</p>`;
}

const alert = content => html`<div class="problem" role="alert">${content}</div>`;

const isConflict = problem => ['REVISION_MISMATCH', 'ALREADY_EXISTS'].includes(problem.code);

function explain(problem, change) {
  if (isConflict(problem)) {
    return alert(change.conflict ?? 'The record has changed since it was shown, so nothing was done. Check the new preview.');
  }
  return alert(html`<p>${problem.message}</p>${problem.primary ? elsewhere(problem.primary) : problem.hint ? html`<p class="soft">${problem.hint}</p>` : ''}`);
}

function outcome(dialog) {
  const {change, trial, submission} = dialog;
  if (submission.isUncertain) {
    return alert(html`It is unknown whether the change was applied. Send it again to find out; it is applied at most once.
      <br><span class="soft">${submission.problem.message}</span>`);
  }
  if (dialog.isOffered === false) {
    return alert(change.conflict ?? 'This is no longer possible, because the record or your access has changed. Close this dialog to see how.');
  }
  if (change.mistake) {
    return alert(change.mistake);
  }
  if (!trial) {
    return html`<p class="soft">Previewing the change…</p>`;
  }
  if (trial.problem) {
    return html`${explain(trial.problem, change)}
      ${trial.problem.isUncertain || trial.problem.status >= 500 ? html`<button type="button" @click=${() => rehearseIn(dialog, 0)}>Try again</button>` : ''}`;
  }
  const {requirements, calls} = trial.tried.result;
  return html`
    ${submission.problem ? explain(submission.problem, change) : ''}
    ${trial.earlier ? alert(html`${openRequest(trial.earlier)} To request something else, reject that one first.`) : ''}
    ${requirements.filter(each => !each.met).map(each => html`
      <p class="problem">The policy ${each.policy} requires ${each.detail.replace(/, and no approval id was given$/, '')}.</p>`)}
    ${calls?.warnings.map(warning => html`<p class="problem warning">${capitalized(warning)}.</p>`)}
    ${effect(change, trial)}`;
}

/** The open dialog, or nothing. It must be drawn after the view, whose button it follows. */
export function dialog() {
  if (!current) {
    return '';
  }
  follow(current);
  const {change, reason, ticket, trial, submission: {isBusy, isUncertain}} = current;
  const command = commandOf(current);
  return html`
    <dialog aria-labelledby="action" aria-busy=${isBusy} closedby=${isBusy ? 'none' : 'closerequest'} @close=${close}>
      <form @submit=${carryOut}>
        <h2 id="action">${change.title}</h2>
        <div class="fields">
          <label>Reason <input name="reason" required maxlength="1000" autocomplete="off" autofocus ?readonly=${isFixed(current)} .value=${reason} @input=${e => typed('reason', e.target.value)}></label>
          <label>Ticket, ${change.needsTicket ? 'required' : 'if any'} <input name="ticket" ?required=${change.needsTicket} maxlength="250" autocomplete="off" ?readonly=${isFixed(current)} .value=${ticket} @input=${e => typed('ticket', e.target.value)}></label>
        </div>
        ${change.fields ? html`<fieldset class="fields" ?disabled=${isFixed(current)}>${change.fields}</fieldset>` : ''}
        <h3>What it would do</h3>
        <div class="outcome" tabindex="0" role="group" aria-label="What it would do" aria-live="polite">${outcome(current)}</div>
        <h3>As a command</h3>
        <div class="command"><code>${command}</code><button type="button" @click=${() => copy(command)}>Copy</button></div>
        ${change.commandNote ? html`<p class="soft">${change.commandNote}</p>` : ''}
        <footer>
          <button type="button" ?disabled=${isBusy} @click=${close}>${isUncertain ? 'Close' : 'Cancel'}</button>
          <button type="submit" class="main" ?disabled=${!isReady(current)}>${
            isBusy ? 'Sending…' : isUncertain ? 'Send again' : needsApproval(trial?.tried) ? 'Request approval' : change.label}</button>
        </footer>
      </form>
    </dialog>`;
}

/** A dialog is modal only if it is opened by hand. */
export function afterDrawing() {
  const element = document.querySelector('dialog');
  if (element && !element.open) {
    element.showModal();
  }
}
