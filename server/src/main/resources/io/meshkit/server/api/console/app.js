// The frame around the views: navigation, the state of the connection, and the login.

import {html, render} from './lit-html.js';
import {afterDrawing, dialog, refreshDialog} from './action.js';
import {Answer} from './answer.js';
import {forgetRights, get} from './api.js';
import {forgetStoredDrafts, hasUnsavedText, restoreDrafts, storeDrafts, tellOtherTabs} from './drafts.js';
import {count, who} from './format.js';
import {followHealth, health, healthBanner, healthLabel, isDown, stopHealth} from './health.js';
import {Live} from './live.js';
import {askBeforeLogout, logoutDialog} from './logout.js';
import {menu, menuButton, VIEWS} from './navigation.js';
import {NO_RIGHTS} from './norights.js';
import {accessEnded, heading, noAccess, otherRelease} from './parts.js';
import {canAll, hasView, useRights} from './rights.js';
import {isPast} from './rows.js';
import {canSearch, openSearch, searchDialog} from './search.js';
import {drawBy, place, redraw, state} from './shell.js';
import {finishSignIn, hasMissedLogout, hasToken, isToken, logOut, offersSignIn, signInWith, signOut, startSignIn} from './signin.js';
import {useClusters} from './signs.js';

const POLL_MS = 3000;

/** Whose data and address this tab has held. It outlasts a credential that has expired. */
const PRINCIPAL = 'meshkit.principal';

const regions = new Answer('meshkit/replication/regions');

let me = null;
let trouble = null;
let isTokenMalformed = false;
let canSignIn = false;
let signInProblem = null;
/** A sign-in with the account that has logged out, until the person confirms it. */
let unconfirmed = null;
/** A viewer who may not read the health of the quorum notices only that calls fail. */
let isCutOff = false;
let live = null;
let open = null;
let openPage = '';
let openPanel = '';

const root = document.createElement('div');
root.className = 'frame';
document.body.append(root);

function closeView() {
  open?.answers.forEach(answer => answer.forget());
  open?.closed?.();
  open = null;
}

/** Drops everything that the page holds, so that the next person sees nothing of it. */
function forgetAll() {
  state.isLeaving = true;
  me = null;
  root.remove();
  sessionStorage.removeItem(PRINCIPAL);
  forgetStoredDrafts();
  history.replaceState(null, '', location.pathname);
}

function goTo(nextAddress) {
  if (nextAddress) {
    location.replace(nextAddress);
  } else {
    location.reload();
  }
}

async function enter() {
  try {
    me = await get('meshkit/access/whoami');
    if ((sessionStorage.getItem(PRINCIPAL) ?? me.principal) !== me.principal) {
      forgetAll();
      goTo('');
      return;
    }
    sessionStorage.setItem(PRINCIPAL, me.principal);
    restoreDrafts();
    trouble = null;
    isCutOff = false;
    useRights(me);
    forgetRights();
    regions.forget();
    closeView();
    Object.values(VIEWS).forEach(view => view.reset?.());
    live?.stop();
    live = new Live(['peer', 'cluster', 'rebalance_plan', 'replication', 'approval', 'config_purge'], moved).start();
    useClusters(live);
    followHealth(moved);
  } catch (problem) {
    stopHealth();
    live?.stop();
    closeView();
    me = null;
    trouble = problem;
    redraw();
    canSignIn = problem.asksForToken && await offersSignIn();
  }
  redraw();
}

/** Builds the views anew if the viewer's credential or rights have changed, which no watch reports. Unsaved text stays. */
async function followRights() {
  const now = await get('meshkit/access/whoami', {signal: AbortSignal.timeout(2 * POLL_MS)}).catch(problem => ({...me, problem}));
  if (me && (now.problem?.status === 401 || now.principal !== me.principal || JSON.stringify(now.rights) !== JSON.stringify(me.rights))) {
    await enter();
  } else if (me && (!canAll('Watch') || live.state === 'refused')) {
    // Limited or refused watches do not report every change that a view shows.
    isCutOff = now.problem?.status === 0 || now.problem?.status === 503;
    moved();
  }
}

/** The registry has moved: the open view asks again for what no watch reports. */
function moved() {
  if ([live, ...open?.answers ?? []].some(source => source.problem?.status === 401)) {
    // The credential is no longer valid.
    enter();
    return;
  }
  open?.answers.forEach(answer => answer.moved());
  refreshDialog();
  if (regions.value?.region !== '' || live.get('replication', 'mesh')) {
    regions.moved();
  }
  redraw();
}

const STATES = {
  connecting: 'connecting',
  loading: 'loading',
  live: 'live',
  broken: 'connection lost, trying again',
  refused: 'not updating',
};

/** The consoles of all regions look alike, so each says which it is. */
function region() {
  const found = regions.look();
  return found?.region ? html`<span class="tag region">${found.region}, ${found.primary?.region === found.region ? 'primary' : 'not the primary'}</span>` : '';
}

function connection() {
  const watching = isCutOff ? 'broken' : live.state;
  const kind = isDown() ? 'broken' : health.state === 'degraded' ? 'degraded' : watching;
  const label = isDown() || watching === 'live' ? healthLabel() || (live.watches.length ? STATES.live : '') : STATES[watching];
  return html`<span class="connection ${kind}" role="status" title=${live.problem?.message ?? ''} ?hidden=${!label}>${label}</span>`;
}

const frame = (view, content) => html`
  <a class="skip" href="#content" @click=${skip}>Skip to the content</a>
  <header>
    ${menuButton()}
    <strong>MeshKit</strong>
    ${canSearch() ? html`<button type="button" class="search" aria-keyshortcuts="/ Control+K" @click=${openSearch}>Search <kbd aria-hidden="true">/</kbd></button>` : ''}
    <div class="session">
      ${region()}
      ${connection()}
      ${live.revision ? html`<span class="revision" title="The number of the registry's latest change">Revision ${count(live.revision)}</span>` : ''}
      <span class="me" title=${me.principal}>${me.displayName ?? who(me.principal)}</span>
      ${hasToken() ? html`<button type="button" @click=${() => askBeforeLogout(() => leave(logOut))}>Log out</button>` : ''}
    </div>
  </header>
  ${menu(view)}
  <main id="content" tabindex="-1" aria-busy=${(!live.whole && live.state !== 'refused') || open.answers.some(answer => answer.isLoading) || open.isLoading?.() === true}>
    ${isCutOff && !isDown() ? html`<p class="problem banner"><b>The registry does not answer.</b> This page may be out of date. If that lasts, try the console of another node.</p>` : healthBanner()}
    ${accessEnded(live)}
    ${otherRelease(live)}
    ${content}
  </main>
  ${dialog()}
  ${searchDialog(live)}
  ${logoutDialog()}
  <div role="status">${state.announcement ? html`<div class="toast">${state.announcement}</div>` : ''}</div>`;

const login = () => html`
  <main class="login">
    <h1>MeshKit</h1>
    ${hasUnsavedText() ? html`<p class="problem warning">Your unsaved text is kept in this tab until you have signed in again.</p>` : ''}
    ${trouble.asksForToken ? html`
      ${canSignIn ? html`<p><button type="button" class="main" @click=${signIn}>Sign in with your company account</button></p>` : ''}
      ${unconfirmed ? html`
        <p class="problem" role="alert">The provider has signed in ${unconfirmed.account}, who has logged out here, and does not say whether it has asked for a password.</p>
        <p>If you are someone else, sign in from a private window.</p>
        <p><button type="button" @click=${confirmAccount}>I am ${unconfirmed.account}</button></p>` : ''}
      ${signInProblem ? html`<p class="problem" role="alert">${signInProblem.message}</p><p>${signInProblem.hint}</p>` : ''}
      <form @submit=${submit}>
        <label>Bearer token <input type="password" name="token" required ?autofocus=${!canSignIn} autocomplete="off" spellcheck="false"></label>
        <button type="submit" class=${canSignIn ? '' : 'main'}>Open</button>
      </form>
      ${isTokenMalformed || hasToken() ? html`<p class="problem" role="alert">${isTokenMalformed
        ? 'This is not a token. Paste it again, without quotes, spaces or other text around it.' : trouble.message}</p>` : ''}
      <p class="soft">It stays in this tab. A client certificate works too, and <code>omnirelay console</code> needs neither.</p>` : html`
      <p class="problem" role="alert">${trouble.message}</p>
      ${trouble.hint ? html`<p>${trouble.hint}</p>` : ''}
      ${trouble.status === 401 ? html`<p class="soft">This page uses the credential of <code>omnirelay console</code>. Restart that command with a valid one.</p>` : ''}
      <button type="button" @click=${enter}>Try again</button>
      ${hasToken() ? html`<button type="button" @click=${() => askBeforeLogout(() => leave(logOut))}>Log out</button>` : ''}`}
  </main>
  ${logoutDialog()}`;

function signIn() {
  storeDrafts();
  startSignIn().catch(signInFailed);
}

function confirmAccount() {
  unconfirmed.accept();
  unconfirmed = null;
  enter();
}

function signInFailed(problem) {
  signInProblem = problem;
  redraw();
}

async function submit(event) {
  event.preventDefault();
  const token = new FormData(event.target).get('token').trim();
  isTokenMalformed = !isToken(token);
  if (isTokenMalformed) {
    redraw();
  } else {
    await signOut();
    signInWith(token);
    enter();
  }
}

/** @param endSession returns the address to go to, if any */
async function leave(endSession) {
  // Revoking can take seconds, during which the page must show nothing and call nothing.
  forgetAll();
  stopHealth();
  live?.stop();
  goTo(await endSession());
}

/** Only the tab in which the person has logged out goes to the provider. */
const followLogout = () => hasMissedLogout() && leave(() => signOut().then(() => ''));

/** The address names the view, so the browser cannot be left to jump by itself. */
function skip(event) {
  event.preventDefault();
  document.getElementById('content').focus();
}

const UNAVAILABLE = {title: 'Not available', answers: [], draw: () => html`${heading('Not available')}${noAccess('this view')}`};

/** A panel comes after a long table, which the keyboard would otherwise have to pass. */
function focusNewPanel() {
  const panel = root.querySelector('.side.open');
  const subject = panel ? ['peer', 'cluster', 'lock', 'revision'].map(name => place().parameters[name]).join() : '';
  if (panel && !document.querySelector('dialog') && (subject !== openPanel || (document.activeElement === document.body && !panel.hasAttribute('tabindex')))) {
    panel.tabIndex = -1;
    panel.focus();
  }
  openPanel = subject;
}

function draw() {
  if (trouble) {
    render(login(), root);
    afterDrawing();
    return;
  }
  if (!me) {
    return;
  }
  const view = Object.hasOwn(VIEWS, place().view) ? place().view : 'overview';
  const next = me.rights.length === 0 ? NO_RIGHTS : hasView(view) ? VIEWS[view] : UNAVAILABLE;
  if (next !== open) {
    closeView();
    open = next;
    open.opened?.(moved);
  }
  const page = `${view} ${['services', 'config'].includes(view) ? place().parameters.name : ''}`;
  if (page !== openPage) {
    openPage = page;
    scrollTo(0, 0);
  }
  document.title = `${next.title} · MeshKit`;
  render(frame(view, next.draw(live, me)), root);
  next.drawn?.(live);
  afterDrawing();
  focusNewPanel();
  tellOtherTabs();
  // On a narrow screen a table scrolls sideways, which must work by keyboard, too.
  for (const table of root.querySelectorAll('.list')) {
    if (table.scrollWidth > table.clientWidth) {
      table.tabIndex = 0;
    } else {
      table.removeAttribute('tabindex');
    }
  }
}

drawBy(draw);
addEventListener('hashchange', redraw);
addEventListener('resize', redraw);
addEventListener('storage', followLogout);
addEventListener('pageshow', event => event.persisted && followLogout());
document.addEventListener('visibilitychange', followLogout);
addEventListener('scroll', () => isPast() && redraw(), {passive: true});
setInterval(() => me && !document.hidden && followRights(), POLL_MS);
finishSignIn().then(result => (unconfirmed = result), signInFailed).then(enter);
