/* Sign-in with OpenID Connect. The server talks to the provider, and this tab keeps the secrets of the sign-in. */

import {call, credentials, Problem} from './api.js';

export const TOKEN_KEY = 'varve.token';
const ATTEMPT_KEY = 'varve.attempt';
const LOGIN_KEY = 'varve.login';
const RETRY_MS = 10_000;

/** Carries the provider's response from a pop-up to the tab that has opened the pop-up. */
const responses = new BroadcastChannel('varve.sign-in');

/** A duplicated tab has the same refresh token, which serves only once. The tab that uses it tells the other tabs. */
const renewals = new BroadcastChannel('varve.renewals');

let renewal = null;
let waitForOtherTab = null;

const step = (name, json) => call('POST', `/sign-in/${name}`, {json, isPublic: true});
const stored = key => JSON.parse(sessionStorage.getItem(key));
const store = (key, value) => sessionStorage.setItem(key, JSON.stringify(value));
const begin = () => step('code', {redirectUri: new URL('.', location.href).href});

/** Returns the provider's URI, or undefined if the server has no sign-in. */
export async function readIssuer() {
  const {issuer} = await call('GET', '/sign-in', {isPublic: true}).catch(() => ({}));
  return issuer;
}

/** Leaves for the provider, which sends the browser back to `finishLogin`. */
export async function loginByRedirect() {
  const {url, attempt} = await begin();
  store(ATTEMPT_KEY, {...attempt, hash: location.hash});
  location.assign(url);
}

/** Signs in without leaving this page, which may have an unsaved edit. */
export async function loginByPopUp() {
  sessionStorage.removeItem(ATTEMPT_KEY);
  const popUp = open('about:blank', '_blank', 'popup,width=520,height=720');
  if (!popUp) {
    throw Problem.of('The browser has blocked the window of the sign-in. Allow pop-ups for this site.');
  }
  const {url, attempt} = await begin().catch(problem => {
    popUp.close();
    throw problem;
  });
  popUp.location = url;
  const query = await new Promise(resolve => {
    responses.onmessage = ({data}) => new URLSearchParams(data).get('state') === attempt.state && resolve(data);
  });
  popUp.close();
  keep(await step('finish', {...attempt, query}));
}

/** Takes the provider's response out of the address, if there is one, and exchanges it for a token. */
export async function finishLogin() {
  const query = location.search.slice(1);
  if (!new URLSearchParams(query).has('state')) {
    return;
  }
  const attempt = stored(ATTEMPT_KEY);
  sessionStorage.removeItem(ATTEMPT_KEY);
  history.replaceState(null, '', location.pathname + (attempt?.hash ?? ''));
  if (attempt) {
    keep(await step('finish', {...attempt, query}));
  } else if (!sessionStorage.getItem(TOKEN_KEY)) {
    responses.postMessage(query);
    throw Problem.of('This sign-in did not begin in this window. Return to the window where it began, or sign in again.');
  }
}

function keep({token, expiresInSeconds, refreshToken = stored(LOGIN_KEY)?.refreshToken}, receivedAt = Date.now()) {
  const lifetimeMs = expiresInSeconds * 1000;
  store(LOGIN_KEY, {refreshToken, renewAt: receivedAt + lifetimeMs / 2, expiresAt: receivedAt + lifetimeMs});
  sessionStorage.setItem(TOKEN_KEY, token);
  credentials.token = token;
}

/** Renews the token after half of its lifetime. Waits for the provider only if the token has expired. */
export async function renewIfDue(onRenewed) {
  const login = stored(LOGIN_KEY);
  if (login?.refreshToken && Date.now() >= login.renewAt) {
    renewal ??= renewInOneTab(login, onRenewed).finally(() => {
      renewal = null;
    });
    await (Date.now() >= login.expiresAt && renewal);
  }
}

renewals.onmessage = ({data: {used, tokens, receivedAt}}) => {
  if (stored(LOGIN_KEY)?.refreshToken === used) {
    keep(tokens, receivedAt);
    waitForOtherTab?.abort();
  }
};

/** The tab that has renewed a token never releases the lock of that token. A page without TLS has no locks. */
function renewInOneTab(login, onRenewed) {
  waitForOtherTab = new AbortController();
  const signal = AbortSignal.any([waitForOtherTab.signal, AbortSignal.timeout(RETRY_MS)]);
  return !navigator.locks ? renew(login, onRenewed) : new Promise(done => {
    navigator.locks.request(`varve.renewal.${login.expiresAt}`, {signal}, async () => {
      const isRenewed = await renew(login, onRenewed);
      done();
      await (isRenewed && new Promise(() => {}));
    }).catch(done);
  });
}

async function renew(login, onRenewed) {
  const tokens = await step('renew', {refreshToken: login.refreshToken}).catch(() => null);
  if (stored(LOGIN_KEY)?.refreshToken !== login.refreshToken) {
    return false; // the person has signed out meanwhile
  }
  if (tokens) {
    const receivedAt = Date.now();
    keep(tokens, receivedAt);
    renewals.postMessage({used: login.refreshToken, tokens, receivedAt});
    onRenewed();
  } else {
    store(LOGIN_KEY, {...login, renewAt: Date.now() + RETRY_MS});
  }
  return tokens !== null;
}

export function forgetLogin() {
  sessionStorage.removeItem(LOGIN_KEY);
  sessionStorage.removeItem(TOKEN_KEY);
}

/** Forgets and revokes the tokens. Returns the provider's page for signing out, if there is one. */
export async function endLogin() {
  const login = stored(LOGIN_KEY);
  forgetLogin();
  const {url} = login ? await step('end', {refreshToken: login.refreshToken}).catch(() => ({})) : {};
  return url;
}
