// Requests and replies, whether they travel over HTTP or as frames.

import { type Json, parse, toText, toUrl } from './json.ts';

export interface Request {
  method: string;
  /** The path. It may contain `{key}` or `{id}`, which `subject` replaces. */
  route: string;
  subject?: string | Uint8Array;
  query?: string;
  headers: Record<string, string | undefined>;
  body?: string | Uint8Array;
  /** A request with a timeout of its own may wait for a lock, a job or a change. */
  timeoutMs?: number;
  signal?: AbortSignal;
  isStream?: boolean;
}

export class Reply {
  readonly status: number;
  /** By their names in lower case. */
  readonly headers: Record<string, string | undefined>;
  readonly body: Uint8Array;
  /** Replaces `body`, if the request has asked for it. */
  stream?: { url: string; reader: ReadableStreamDefaultReader<Uint8Array> };

  constructor(status: number, headers: Reply['headers'], body: Uint8Array) {
    this.status = status;
    this.headers = headers;
    this.body = body;
  }

  json(): Json {
    return parse(toText(this.body));
  }
}

export function targetOf({ route, subject = '', query }: Request): string {
  const path = route.includes('{key}')
    ? `/v1/kv-b64/${toUrl(subject)}`
    : route.replace('{id}', toText(subject));
  return query ? `${path}?${query}` : path;
}

export function queryOf(parameters: Json): string {
  const given = Object.entries<string>(parameters).filter(([, value]) => value !== undefined);
  return new URLSearchParams(given).toString();
}

export function get(route: string, query: Json = {}, signal?: AbortSignal): Request {
  return { method: 'GET', route, query: queryOf(query), headers: {}, signal };
}

export function post(route: string, json: Json, more?: Partial<Request>): Request {
  const headers = { 'Content-Type': 'application/json', ...more?.headers };
  return { method: 'POST', route, body: JSON.stringify(json), ...more, headers };
}

export function withMessage(request: Request, message: string | undefined): Request {
  if (message) request.headers['Varve-Message'] = encodeURIComponent(message);
  return request;
}
