// Signing in through OpenID Connect. The node speaks to the provider, and this tab keeps the state between the steps.

import {call, get, useToken} from './api.js';

const FLOW = 'meshkit.flow';
const SESSION = 'meshkit.session';
const TAB = 'meshkit.tab';

/** After a reload, the previous page may hold the tab's lock for a moment. */
const LOCK_WAIT_MS = 1000;

/** After a failed refresh, calls use the old token for this long, so that not each waits for the provider. */
const RETRY_MS = 30_000;

const stored = key => JSON.parse(sessionStorage.getItem(key));
const store = (key, value) => sessionStorage.setItem(key, JSON.stringify(value));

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

const step = (name, parameters) => call('POST', `meshkit/sign-in/${name}`,
    {isAnonymous: true, headers: {'x-meshkit-sign-in': new URLSearchParams(parameters).toString()}});

export const offersSignIn = () => get('meshkit/sign-in', {isAnonymous: true}).then(registry => 'issuer' in registry, () => false);

/** Leaves the page for the provider's. */
export async function startSignIn() {
  const redirectUri = location.origin + location.pathname;
  const {url, ...flow} = await step('start', {redirectUri});
  store(FLOW, {...flow, redirectUri, view: location.hash});
  location.assign(url);
}

/** Exchanges the code for tokens, if the provider has just sent the browser back. */
export async function finishSignIn() {
  await claimed;
  const flow = stored(FLOW);
  const query = location.search.slice(1);
  if (flow && new URLSearchParams(query).has('state')) {
    sessionStorage.removeItem(FLOW);
    history.replaceState(null, '', location.pathname + flow.view);
    keep(await step('finish', {...flow, query}));
  }
}

function keep({token, refreshToken, lifetimeMs}) {
  useToken(token);
  const expiresAt = Date.now() + lifetimeMs;
  store(SESSION, refreshToken ? {refreshToken, expiresAt, refreshAt: expiresAt - lifetimeMs / 3} : null);
}

/** All calls share one refresh, because a provider ends the session if a refresh token is used twice. */
let refreshing = null;

/** Refreshes the token in the last third of its lifetime. Waits for that only if the token has expired. */
export async function refreshIfDue() {
  await claimed;
  const session = stored(SESSION);
  if (session && Date.now() >= session.refreshAt) {
    refreshing ??= step('refresh', {refreshToken: session.refreshToken})
        .then(keep, problem => store(SESSION,
            problem.status === 401 ? null : {...session, refreshAt: Math.min(Date.now() + RETRY_MS, session.expiresAt)}))
        .finally(() => (refreshing = null));
    if (Date.now() >= session.expiresAt) {
      await refreshing;
    }
  }
}

/** Forgets the tokens, and has the provider revoke the refresh token if it can. */
export async function signOut() {
  await refreshing;
  const session = stored(SESSION);
  sessionStorage.removeItem(SESSION);
  useToken('');
  if (session) {
    await step('revoke', {refreshToken: session.refreshToken}).catch(() => {});
  }
}
