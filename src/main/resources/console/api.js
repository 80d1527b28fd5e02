/* The calls of the HTTP API that the console makes. It has no other way to the store. */

import {ofJson, toBase64Url} from './bytes.js';

/** Held in memory only: a reload asks for it again. */
let token = null;

/** Sends this token with every call from now on; null for none. */
export function signIn(newToken) {
  token = newToken;
}

export function isSignedIn() {
  return token !== null;
}

/** An error response. `body` has its `code`, and more for some codes. */
export class Problem extends Error {
  constructor(status, body) {
    super(body.detail ?? body.title ?? `The server responded with status ${status}.`);
    this.status = status;
    this.body = body;
  }
}

async function send(method, path, {query = {}, headers = {}, json, body, signal} = {}) {
  const given = Object.entries(query).filter(([, value]) => value !== undefined && value !== null && value !== '');
  const url = given.length ? `${path}?${new URLSearchParams(given)}` : path;
  const sent = {Accept: 'application/json', ...headers};
  if (token !== null) {
    sent.Authorization = `Bearer ${token}`;
  }
  if (json !== undefined) {
    sent['Content-Type'] = 'application/json';
  }
  let response;
  try {
    response = await fetch(`..${url}`, {
      method, headers: sent, signal, credentials: 'same-origin', body: json === undefined ? body : JSON.stringify(json),
    });
  } catch (error) {
    throw error.name === 'AbortError' ? error : new Problem(0, {title: 'The server does not respond. Check that it is running and reachable.'});
  }
  if (!response.ok) {
    throw new Problem(response.status, await response.json().catch(() => ({})));
  }
  return response;
}

/**
 * Sends a request and returns the JSON of its response; null if that is empty. With `exact`, its numbers
 * are for showing and not for counting.
 */
export async function call(method, path, options) {
  const text = await (await send(method, path, options)).text();
  return text && (options?.exact ? parseExactly : JSON.parse)(text) || null;
}

/** JSON whose numbers are written again as they were; older browsers round large ones. */
export function parseExactly(text) {
  return JSON.parse(text, JSON.rawJSON && ((_, value, {source}) =>
    typeof value === 'number' && String(value) !== source ? JSON.rawJSON(source) : value));
}

/** The commits of the keys with a prefix, in many short periods of time. */
export function readTimeline(prefix, from, to) {
  return call('GET', '/v1/timeline', {query: {prefix: prefix && toBase64Url(prefix), encoding: 'base64url', from, to, buckets: 1000}});
}

const entryPath = key => `/v1/entries-b64/${toBase64Url(key)}`;
const valuePath = key => `/v1/kv-b64/${toBase64Url(key)}`;

/** The entry of a key at a revision, or now, with its `tag`; null if there is none. */
export async function readEntry(key, revision) {
  try {
    const response = await send('GET', entryPath(key), {query: {revision}});
    return {...entryOf(await response.json()), tag: response.headers.get('ETag')};
  } catch (problem) {
    if (problem.body?.code === 'KEY_NOT_FOUND') {
      return null;
    }
    throw problem;
  }
}

/** An entry or a version of JSON, its key and value as bytes. */
export function entryOf(json) {
  return {
    ...json,
    key: json.key === undefined ? undefined : ofJson(json.key),
    value: json.value === undefined ? undefined : ofJson(json.value),
  };
}

/** Puts a value; `tag` is that of the version it replaces, or null if the key must be new. */
export function writeEntry(key, {value, contentType, expiresAt}, tag) {
  const headers = tag === null ? {'If-None-Match': '*'} : {'If-Match': tag};
  if (contentType) {
    headers['Content-Type'] = contentType;
  }
  if (expiresAt) {
    headers['Varve-Expires'] = expiresAt;
  }
  return call('PUT', valuePath(key), {headers, body: Uint8Array.from(value, byte => byte.charCodeAt(0))});
}

export function deleteEntry(key, tag) {
  return call('DELETE', valuePath(key), {headers: {'If-Match': tag}});
}

/** Entries from `start` on and before `end`, without their values. Either may be null. */
export async function readKeys({start, end, limit, revision}) {
  const query = {
    start: start && toBase64Url(start), end: end && toBase64Url(end), encoding: 'base64url', keysOnly: true, limit, revision,
  };
  const page = await call('GET', '/v1/entries', {query});
  return {...page, entries: page.entries.map(entryOf)};
}

/** The versions of a key, newest first. */
export async function readHistory(key, before) {
  const query = {key: toBase64Url(key), encoding: 'base64url', limit: 50, before};
  const history = await call('GET', '/v1/history', {query});
  return {...history, versions: history.versions.map(entryOf)};
}

/** Calls `take` with each line of a watch, until `signal` is aborted or the stream ends. */
export async function watch(query, signal, take) {
  const response = await send('GET', '/v1/watch', {query, signal, headers: {Accept: 'application/x-ndjson'}});
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const {done, value} = await reader.read();
    if (done) {
      return;
    }
    const lines = (rest + value).split('\n');
    rest = lines.pop();
    lines.filter(line => line).forEach(line => take(JSON.parse(line)));
  }
}
