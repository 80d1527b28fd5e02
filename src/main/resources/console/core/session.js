/* The caller and their rights. The token is kept in the storage of this tab, so it survives a reload. */

import {call, credentials} from './api.js';
import {update} from './render.js';
import {decodeRange, intersection} from './store.js';

const STORAGE_KEY = 'varve.token';
const PRINTABLE = /^[!-~]+$/;

const WRONG_TOKEN = 'The server does not accept this token. It may be mistyped, expired or revoked.';
const ENDED_SESSION = 'The server no longer accepts your token. Sign in again.';

/** `needsToken` is true once the server has asked for one, and `failure` says why the last attempt failed. */
export const session = {caller: null, isAccepted: false, needsToken: false, failure: null};

let acceptance = Promise.withResolvers();

/** Resolves as soon as the server accepts the caller. */
export const signedIn = () => acceptance.promise;

export const hasToken = () => credentials.token !== null;

/** Asks the server who the caller is, with the token of this tab if there is one. */
export function restoreSession() {
  const token = sessionStorage.getItem(STORAGE_KEY);
  return identify(token, token && ENDED_SESSION);
}

export async function signIn(token) {
  if (PRINTABLE.test(token)) {
    await identify(token, WRONG_TOKEN);
  } else {
    refuse(WRONG_TOKEN);
  }
}

/** Forgets the token, and by a reload all that was read with it. */
export function signOut() {
  sessionStorage.removeItem(STORAGE_KEY);
  session.caller = null;
  location.reload();
}

async function identify(token, refusal) {
  credentials.token = token;
  try {
    accept(await call('GET', '/v1/caller'), token);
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
    sessionStorage.setItem(STORAGE_KEY, token);
  }
  if (session.caller && session.caller.name !== caller.name) {
    location.reload(); // the views still have what the previous caller has read; asks if an edit is unsaved
    return;
  }
  Object.assign(session, {caller, isAccepted: true, failure: null});
  acceptance.resolve();
}

function refuse(failure) {
  credentials.token = null;
  sessionStorage.removeItem(STORAGE_KEY);
  Object.assign(session, {isAccepted: false, needsToken: true, failure});
  update();
}

credentials.onRefused = () => {
  if (session.isAccepted) {
    acceptance = Promise.withResolvers();
    refuse(hasToken() ? ENDED_SESSION : null);
  }
};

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
