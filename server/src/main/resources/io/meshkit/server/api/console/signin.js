// Signing in through OpenID Connect. The node speaks to the provider, and this tab keeps the state between the steps.

import {jsonOf, send} from './http.js';

const TOKEN = 'meshkit.token';
const FLOW = 'meshkit.flow';
const SESSION = 'meshkit.session';
const TAB = 'meshkit.tab';

/** Identifies the person's session while this tab's token comes from the provider. */
const SIGNED_IN = 'meshkit.signed-in';

/** Identifies the last logout of any tab. Each tab keeps the value from when it got its token. */
const LOGOUT = 'meshkit.logout';

/** The time and the sessions of the logouts since the last sign-in, because the provider may still know the browser. */
const LOGGED_OUT = 'meshkit.logged-out';

/** After a reload, the previous page may hold the tab's lock for a moment. */
const LOCK_WAIT_MS = 1000;

/** After a failed refresh, calls use the old token for this long, so that not each waits for the provider. */
const RETRY_MS = 30_000;

const stored = key => JSON.parse(sessionStorage.getItem(key));
const loggedOut = () => JSON.parse(localStorage.getItem(LOGGED_OUT));
const store = (key, value) => sessionStorage.setItem(key, JSON.stringify(value));

/** A browser refuses to send any other characters in a header. */
export const isToken = text => /^[\w.~+/=-]+$/.test(text);

/** A client certificate and a proxy need no token. It lives as long as the tab. */
function useToken(token) {
  if (token) {
    sessionStorage.setItem(TOKEN, token);
  } else {
    sessionStorage.removeItem(TOKEN);
  }
}

export const currentToken = () => sessionStorage.getItem(TOKEN);
export const hasToken = () => currentToken() !== null;

/** Takes a lock for as long as the page lives. Resolves to false if another page keeps it. */
const hold = name => new Promise(resolve => navigator.locks
    .request(name, {signal: AbortSignal.timeout(LOCK_WAIT_MS)}, () => new Promise(() => resolve(true)))
    .catch(problem => resolve(problem.name !== 'TimeoutError')));

/** A copied tab inherits the refresh token. It drops it, because a provider ends the session if both tabs use it. */
async function claimTab() {
  if (navigator.locks && !(stored(TAB) && await hold(stored(TAB)))) {
    sessionStorage.removeItem(SESSION);
    store(TAB, `${TAB}.${crypto.randomUUID()}`);
    await hold(stored(TAB));
  }
}

const claimed = claimTab();

const step = (name, body) => send('POST', `meshkit/sign-in/${name}`, {body}).then(jsonOf);

export const offersSignIn = () => send('GET', 'meshkit/sign-in').then(jsonOf).then(registry => 'issuer' in registry, () => false);

/** Leaves the page for the provider's. */
export async function startSignIn() {
  const {url, flow} = await step('start', {redirectUri: location.origin + location.pathname, reauthenticate: LOGGED_OUT in localStorage});
  store(FLOW, {flow, view: location.hash});
  location.assign(url);
}

/**
 * Exchanges the code for tokens, if the provider has just sent the browser back.
 *
 * @returns the name of the account and the function that accepts it, if the person must confirm that it is theirs
 */
export async function finishSignIn() {
  await claimed;
  if (hasMissedLogout()) {
    await signOut();
  }
  const started = stored(FLOW);
  const query = location.search.slice(1);
  if (started && new URLSearchParams(query).has('state')) {
    sessionStorage.removeItem(FLOW);
    history.replaceState(null, '', location.pathname + started.view);
    const logout = loggedOut();
    const lastLogout = logout ? {age: `${Math.max(0, Date.now() - logout.time) / 1000}s`, sessions: logout.sessions} : undefined;
    const tokens = await step('finish', {flow: started.flow, query, lastLogout});
    if (tokens.loggedOutAccount) {
      return {account: tokens.loggedOutAccount, accept: () => accept(tokens)};
    }
    accept(tokens);
  }
  return null;
}

function accept(tokens) {
  signInWith(tokens.token);
  keep(tokens);
  store(SIGNED_IN, tokens.session);
  localStorage.removeItem(LOGGED_OUT);
}

/** Uses the token until any tab logs out. */
export function signInWith(token) {
  useToken(token);
  store(LOGOUT, localStorage.getItem(LOGOUT));
}

/** A tab that was closed or frozen gets no event. */
export const hasMissedLogout = () => hasToken() && stored(LOGOUT) !== localStorage.getItem(LOGOUT);

function keep({token, refreshToken, lifetime, scope}) {
  useToken(token);
  const lifetimeMs = 1000 * parseFloat(lifetime);
  const expiresAt = Date.now() + lifetimeMs;
  store(SESSION, refreshToken ? {refreshToken, scope, expiresAt, refreshAt: expiresAt - lifetimeMs / 3} : null);
}

/** All calls share one refresh, because a provider ends the session if a refresh token is used twice. */
let refreshing = null;

/** Refreshes the token in the last third of its lifetime. Waits for that only if the token has expired. */
export async function refreshIfDue() {
  await claimed;
  const session = stored(SESSION);
  if (session && Date.now() >= session.refreshAt) {
    refreshing ??= step('refresh', {refreshToken: session.refreshToken, scope: session.scope})
        .then(keep, problem => store(SESSION,
            problem.status === 401 ? null : {...session, refreshAt: Math.min(Date.now() + RETRY_MS, session.expiresAt)}))
        .finally(() => (refreshing = null));
    if (Date.now() >= session.expiresAt) {
      await refreshing;
    }
  }
}

/**
 * Forgets this tab's tokens, and has the provider revoke the refresh token if it can.
 *
 * @returns the address at which the provider ends its own session, if there is one
 */
export async function signOut() {
  const wasSignedIn = stored(SIGNED_IN);
  useToken('');
  await refreshing;
  const session = stored(SESSION);
  [SESSION, SIGNED_IN, LOGOUT].forEach(key => sessionStorage.removeItem(key));
  // The refresh may have stored another token.
  useToken('');
  return wasSignedIn || session ? step('end', {refreshToken: session?.refreshToken}).then(ended => ended.url, () => '') : '';
}

/** Like signOut, but for all tabs, and so that the next sign-in asks for the account. */
export function logOut() {
  const sessions = [...loggedOut()?.sessions ?? [], stored(SIGNED_IN)].filter(Boolean);
  localStorage.setItem(LOGGED_OUT, JSON.stringify({time: Date.now(), sessions}));
  localStorage.setItem(LOGOUT, crypto.getRandomValues(new Uint32Array(2)).join());
  return signOut();
}
