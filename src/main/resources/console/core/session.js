/* The caller and their rights. The token is kept in the storage of this tab, so it survives a reload. */

import {call, credentials} from './api.js';
import {
  endLogin, finishLogin, forgetLogin, loginByPopUp, loginByRedirect, readIssuer, renewIfDue, TOKEN_KEY,
} from './login.js';
import {update} from './render.js';
import {decodeRange, intersection, keyRange} from './store.js';

const PRINTABLE = /^[!-~]+$/;

const WRONG_TOKEN = 'The server does not accept this token. It may be mistyped, expired or revoked.';
const ENDED_SESSION = 'The server no longer accepts your token. Sign in again.';

/** `needsToken` is true once the server has asked for one, and `failure` says why the last attempt failed. */
export const session = {caller: null, isAccepted: false, needsToken: false, failure: null, issuer: undefined};

let acceptance = Promise.withResolvers();

/** Resolves as soon as the server accepts the caller. */
export const signedIn = () => acceptance.promise;

export const hasToken = () => credentials.token !== null;

/** Asks the server who the caller is, with the token of this tab if there is one. */
export async function restoreSession() {
  const failure = await finishLogin().catch(problem => problem.message);
  const token = sessionStorage.getItem(TOKEN_KEY);
  await identify(token, failure ?? (token && ENDED_SESSION));
}

export async function signInWithProvider() {
  try {
    if (session.caller) {
      await loginByPopUp();
      await restoreSession();
    } else {
      await loginByRedirect();
    }
  } catch (problem) {
    session.failure = problem.message;
    update();
  }
}

export async function signIn(token) {
  if (PRINTABLE.test(token)) {
    await identify(token, WRONG_TOKEN);
  } else {
    refuse(WRONG_TOKEN);
  }
}

/** Forgets the token, and by a reload all that was read with it. */
export async function signOut() {
  Object.assign(session, {caller: null, isAccepted: false, needsToken: false});
  update();
  const providersPage = await endLogin();
  if (providersPage) {
    location.assign(providersPage);
  } else {
    location.reload();
  }
}

async function identify(token, refusal) {
  credentials.token = token;
  try {
    accept(await call('GET', '/v1/caller'), credentials.token);
  } catch (problem) {
    if (problem.status === 401) {
      refuse(refusal);
    } else {
      session.failure = problem.message;
    }
  }
  update();
}

function accept(caller, token) {
  if (token) {
    sessionStorage.setItem(TOKEN_KEY, token);
  }
  if (session.caller && session.caller.id !== caller.id) {
    location.reload(); // the views still have what the previous caller has read; asks if an edit is unsaved
    return;
  }
  Object.assign(session, {caller, isAccepted: true, failure: null});
  acceptance.resolve();
}

async function refuse(failure) {
  credentials.token = null;
  forgetLogin();
  Object.assign(session, {isAccepted: false, needsToken: true, failure});
  update();
  session.issuer = await readIssuer() ?? session.issuer;
  update();
}

/** Reads the rights and the secret ranges again, which change with the settings and with a renewed token. */
export async function refreshCaller() {
  const caller = await call('GET', '/v1/caller').catch(() => null);
  if (caller && caller.id === session.caller?.id) {
    session.caller = caller;
    update();
  }
}

credentials.renew = () => renewIfDue(refreshCaller);

credentials.onRefused = () => {
  if (session.isAccepted) {
    acceptance = Promise.withResolvers();
    refuse(hasToken() ? ENDED_SESSION : null);
  }
};

export const hasRights = () => session.caller?.actions.length > 0;

/** Returns the parts of a range whose values are hidden until the user asks for them. */
export function secretParts(range) {
  return session.caller?.secrets?.flatMap(secret => intersection(decodeRange(secret), range) ?? []) ?? [];
}

/** The server names only the secret ranges that the caller may read, so a value that outlasts the caller's grant stays hidden too. */
export const isSecret = key => secretParts(keyRange(key)).length > 0 || !may('read', keyRange(key));

const grant = action => session.caller?.actions.find(each => each.action === action);

/** Returns the ranges in which the caller may `read` or `write`. */
export function grantedRanges(action) {
  return grant(action)?.ranges.map(decodeRange) ?? [];
}

/** Returns the parts of a range that the caller may read, in order. */
export function readableParts(range) {
  return grantedRanges('read').flatMap(granted => intersection(granted, range) ?? []);
}

/** Whether the caller has an action, and if a range is given, has it on all of that range. */
export function may(action, range) {
  if (!range) {
    return grant(action) !== undefined;
  }
  const reachesEnd = ({end}) => end === null || (range.end !== null && range.end <= end);
  return grantedRanges(action).some(granted => granted.start <= range.start && reachesEnd(granted));
}
