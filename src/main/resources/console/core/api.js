/* Requests to the HTTP API. The console has no other way to the store. */

import {parseExactly} from './json.js';
import {queryString} from './router.js';

const PROXY_LIMIT = ' A proxy limits the size of requests. Write less at once, or have that limit raised.';
const UNREACHABLE = 'The server does not respond. Check that it is running and reachable.';

/** The `token` that every request carries, how to `renew` it before a request, and what to do if it is refused. */
export const credentials = {token: null, renew: async () => {}, onRefused: () => {}};

/** An error response, whose `body` has a `code`. The `status` is 0 if there was no response. */
export class Problem extends Error {
  constructor(status, body) {
    super(body.detail ?? body.title ?? `The server responded with status ${status}.${status === 413 ? PROXY_LIMIT : ''}`);
    this.status = status;
    this.body = body;
    this.code = body.code;
  }

  /** Creates a problem that the console has found by itself. */
  static of(detail) {
    return new Problem(0, {detail});
  }
}

/** Sends a request and returns its response, or throws a `Problem`. `message` becomes that of the commit. */
export async function send(method, path, {query = {}, headers = {}, json, body, message, signal, isPublic} = {}) {
  if (!isPublic) {
    await credentials.renew();
  }
  const token = isPublic ? undefined : credentials.token;
  const request = {
    method,
    signal,
    cache: 'no-store', // values stay off the disk, and a large one cannot overflow the cache
    body: json === undefined ? body : JSON.stringify(json),
    headers: {
      Accept: 'application/json',
      ...token && {Authorization: `Bearer ${token}`},
      ...json !== undefined && {'Content-Type': 'application/json'},
      ...message && {'Varve-Message': encodeURIComponent(message)},
      ...headers,
    },
  };
  const response = await fetch(`..${path}${queryString(query)}`, request).catch(error => {
    throw error.name === 'AbortError' ? error : Problem.of(UNREACHABLE);
  });
  if (response.status === 401 && token === credentials.token) {
    credentials.onRefused();
  }
  if (!response.ok) {
    throw new Problem(response.status, await response.json().catch(() => ({})));
  }
  return response;
}

/** Sends a request and returns the JSON of its response, or null. With `exact`, large numbers keep their digits. */
export async function call(method, path, options = {}) {
  const response = await send(method, path, options);
  const text = await response.text();
  if (!text) {
    return null;
  }
  return options.exact ? parseExactly(text) : JSON.parse(text);
}

/** Yields the objects of a response in the format NDJSON, as they arrive. */
export async function* jsonLines(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const lines = (rest + chunk.value).split('\n');
    rest = lines.pop();
    yield* lines.filter(line => line).map(line => JSON.parse(line));
  }
}

/** Returns a handler for `catch` that turns a problem with one of these statuses into null. */
export function nullIf(...statuses) {
  return problem => {
    if (!statuses.includes(problem.status)) {
      throw problem;
    }
    return null;
  };
}
