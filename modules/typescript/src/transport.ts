// Sends requests to the nodes, and retries them. See Varve's "Protocol of client libraries".

import { Connections } from './connections.ts';
import {
  UnauthenticatedError,
  UnavailableError,
  UnknownOutcomeError,
  unavailable,
  VarveError,
} from './errors.ts';
import { duration, type Json } from './json.ts';
import { post, type Reply, type Request } from './messages.ts';
import { abortable, Backoff, MAX_TIMER_MS } from './timers.ts';

/** An aborted call leaves a node that has answered no call for this long. */
const SILENT_MS = 1000;

export interface Settings {
  urls: string[];
  token?: () => string | Promise<string>;
  fetch?: typeof fetch;
  timeoutMs: number;
  retryForMs: number;
  warn: (message: string, error?: unknown) => void;
}

/** The refusals that only the write itself can cause. Each proves that no attempt was applied. */
const VERDICT =
  /^(PRECONDITION_FAILED|NOT_A_NUMBER|NUMBER_OUT_OF_RANGE|(JOB|LOCK)_LOST|WRONG_STEP|TRANSACTION_(CONFLICT|EXPIRED|FINISHED|NOT_FOUND))$/;

interface ClientId {
  text: string;
  replaceAt: number;
  free: [slot: number, sequence: number][];
  slots: number;
}

/** A call id, with what is known about the attempts that have carried it. */
class Call {
  readonly id: string;
  mayHaveRun = false;
  /** The credentials of the first attempt. */
  authorization?: string;
  readonly #client: ClientId;
  readonly #slot: [number, number];
  #wasSent = false;

  constructor(client: ClientId) {
    const [slot, last] = client.free.pop() ?? [client.slots++, 0];
    this.#client = client;
    this.#slot = [slot, last + 1];
    this.id = `${client.text}.${slot}.${last + 1}`;
  }

  release(): void {
    this.#client.free.push(this.#slot);
  }

  /** Notes a failed attempt. Returns true if nothing was or will be written under this id. */
  needsNewId(error: VarveError, tookMs: number): boolean {
    const { code, problem } = error;
    if (code === 'CLIENT_EXPIRED') {
      this.#client.replaceAt = 0;
      const isOfOldStore = Number(problem.storeAgeMs ?? Infinity) <= tookMs;
      this.mayHaveRun = this.#wasSent || isOfOldStore || 'outcome' in problem;
      return !this.mayHaveRun;
    }
    if (code === 'CALL_FINISHED') {
      this.mayHaveRun = 'outcome' in problem;
      return !this.mayHaveRun;
    }
    const isUnknown = error instanceof UnavailableError && error.mayHaveRun;
    this.#wasSent ||= isUnknown || error.status !== 0;
    this.mayHaveRun = (this.mayHaveRun || isUnknown) && !VERDICT.test(code);
    return false;
  }
}

export class Transport {
  readonly settings: Settings;
  readonly #closing = new AbortController();
  readonly #connections: Connections;
  readonly #givenUp: Call[] = [];
  #node = 0;
  #unansweredSince = Infinity;
  #clientId: ClientId = { text: '', replaceAt: 0, free: [], slots: 0 };
  #issuing?: Promise<void>;
  #fencing?: Promise<void>;

  constructor(settings: Settings) {
    this.settings = settings;
    const authorize = () => (settings.token ? bearer(settings) : '');
    this.#connections = new Connections(settings.urls, settings.fetch, authorize);
  }

  /** Returns a signal that is aborted with `signal`, or when the client is closed. */
  untilClosed(signal?: AbortSignal): AbortSignal {
    return AbortSignal.any(signal ? [signal, this.#closing.signal] : [this.#closing.signal]);
  }

  close(): void {
    this.#closing.abort(new VarveError({ code: 'CLOSED', detail: 'The client is closed.' }));
    this.#connections.close();
  }

  /** Makes later requests go to another node than `node`. */
  avoid(node = this.#node): void {
    if (node !== this.#node) return;
    this.#connections.retire(this.#url);
    this.#node = (node + 1) % this.settings.urls.length;
    this.#unansweredSince = Infinity;
  }

  get #url(): string {
    return this.settings.urls[this.#node] ?? '';
  }

  /** Has a wait for more of a stream aborted if its node is silent. */
  waiting({ stream, headers }: Reply, abort: () => void): Disposable {
    return this.#connections.waiting(stream?.url ?? '', headers['varve-node'], abort);
  }

  /** Sends a request once, and returns a successful reply. */
  async attempt(request: Request, given?: string): Promise<Reply> {
    const { token } = this.settings;
    const authorization = given ?? (token ? await bearer(this.settings, request.signal) : '');
    this.#closing.signal.throwIfAborted();
    request.signal?.throwIfAborted();
    const node = this.#node;
    const isPrompt = request.timeoutMs === undefined;
    if (isPrompt && this.#unansweredSince === Infinity) this.#unansweredSince = performance.now();
    const megabytes = (request.body?.length ?? 0) >> 20; // each adds a second
    const timeoutMs = request.timeoutMs ?? this.settings.timeoutMs + 1000 * megabytes;
    try {
      const reply = await this.#connections.send(this.#url, request, authorization, timeoutMs);
      this.#unansweredSince = Infinity;
      return reply;
    } catch (error) {
      if (error instanceof VarveError && error.status > 0) this.#unansweredSince = Infinity;
      // An application whose deadline is shorter than ours would never leave a silent node.
      const isSilent = isPrompt && performance.now() - this.#unansweredSince >= SILENT_MS;
      if (request.signal?.aborted && isSilent) this.avoid(node);
      request.signal?.throwIfAborted();
      if (error instanceof UnavailableError && (error.status === 0 || error.status >= 500)) {
        this.avoid(node);
      }
      throw error;
    }
  }

  /** Sends a write that takes no call id. Repeats it only if it has certainly not run. */
  sendOnce(request: Request): Promise<Reply> {
    const attempt = () =>
      this.attempt(request).catch((error) => {
        throw error instanceof UnavailableError && error.mayHaveRun ? unknownOutcome(error) : error;
      });
    return this.#retry(attempt, request.signal);
  }

  /** Sends a request that is safe to repeat. */
  send(request: Request): Promise<Reply> {
    return this.#retry(() => this.attempt(request), request.signal);
  }

  async #retry<T>(attempt: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    const backoff = new Backoff(this.settings.retryForMs);
    for (let refusals = 0; ;) {
      try {
        return await attempt();
      } catch (error) {
        // A token may just have been renewed, and another node has another certificate.
        if (isRefusal(error)) refusals++;
        else if (!(error instanceof UnavailableError) || error.code === 'RESPONSE_EXPIRED') {
          throw error;
        }
        if (refusals > this.settings.urls.length) throw error;
        if (!(await backoff.pause(error, this.untilClosed(signal)))) throw error;
      }
    }
  }

  /** Sends a write with a call id, so that the server applies the write once. */
  async write(request: Request): Promise<Json> {
    let call: Call | undefined;
    const attempt = async (): Promise<Json> => {
      request.signal?.throwIfAborted();
      const isReady = this.#givenUp.length === 0 && performance.now() < this.#clientId.replaceAt;
      call ??= isReady ? new Call(this.#clientId) : await this.#beginCall(request.signal);
      const started = performance.now();
      try {
        const { token } = this.settings;
        const authorization = token ? await bearer(this.settings, request.signal) : '';
        call.authorization ??= authorization;
        request.headers['Varve-Call-Id'] = call.id;
        return (await this.attempt(request, authorization)).json();
      } catch (error) {
        if (
          !(error instanceof VarveError) ||
          !call.needsNewId(error, performance.now() - started)
        ) {
          throw error;
        }
        call.release();
        call = undefined;
        throw unavailable(error.code, error.problem.detail);
      }
    };
    try {
      const json = await this.#retry(attempt, request.signal);
      call?.release();
      return json;
    } catch (error) {
      // After an abort, the request may be on its way.
      if (call && (call.mayHaveRun || !(error instanceof VarveError))) this.#givenUp.push(call);
      else call?.release();
      throw call?.mayHaveRun && error instanceof VarveError ? unknownOutcome(error) : error;
    }
  }

  async #beginCall(signal?: AbortSignal): Promise<Call> {
    if (this.#givenUp.length > 0) await abortable(this.fence(), signal);
    if (performance.now() >= this.#clientId.replaceAt) {
      this.#issuing ??= this.#issueClientId().finally(() => {
        this.#issuing = undefined;
      });
      await abortable(this.#issuing, signal);
    }
    return new Call(this.#clientId);
  }

  async #issueClientId(): Promise<void> {
    const { retryForMs, timeoutMs } = this.settings;
    const ttl = duration(Math.min(Math.max(600_000, 3 * (retryForMs + timeoutMs)), 86_400_000));
    const asked = performance.now();
    const json = (await this.attempt(post('/v1/clients', { ttl }))).json();
    const replaceAt = asked + json.ttlMs / 2;
    this.#clientId = { text: json.id, replaceAt, free: [], slots: 0 };
  }

  /** Ensures that the writes which this client has given up can no longer be applied. */
  async fence(): Promise<void> {
    for (let call = this.#givenUp[0]; call; call = this.#givenUp[0]) {
      this.#fencing ??= this.#sendFence(call).finally(() => {
        this.#fencing = undefined;
      });
      await this.#fencing;
    }
  }

  /** Only the caller of a write can fence it, so the token of the write is tried first. */
  async #sendFence(call: Call): Promise<void> {
    try {
      const headers = { 'Varve-Call-Id': call.id };
      await this.attempt(post('/v1/txn', {}, { headers }), call.authorization);
    } catch (error) {
      if (!(error instanceof VarveError)) throw error;
      if (call.authorization && (error.status === 401 || error.code === 'CLIENT_EXPIRED')) {
        call.authorization = undefined;
        return this.#sendFence(call);
      }
      if (![403, 410].includes(error.status)) throw error;
    }
    this.#givenUp.shift();
  }
}

function unknownOutcome(cause: VarveError): UnknownOutcomeError {
  const detail = `The write may or may not have been applied. ${cause.problem.detail}`;
  return new UnknownOutcomeError({ ...cause.problem, detail }, { cause });
}

export function isRefusal(error: unknown): boolean {
  return (
    error instanceof UnauthenticatedError ||
    (error instanceof UnavailableError && error.code === 'TLS_FAILED')
  );
}

async function bearer(
  { token: source, timeoutMs }: Settings,
  signal?: AbortSignal,
): Promise<string> {
  let token: string;
  try {
    let given = source?.() ?? '';
    if (typeof given !== 'string') {
      const late = new AbortController();
      using _ = setTimeout(() => late.abort(), Math.min(timeoutMs, MAX_TIMER_MS));
      given = await abortable(abortable(given, late.signal), signal);
    }
    token = given.trim();
  } catch (cause) {
    signal?.throwIfAborted();
    throw unavailable('NO_TOKEN', 'Cannot get the token.', false, cause);
  }
  // The error of fetch would quote the token.
  if (!/^[!-~]+$/.test(token)) throw unavailable('NO_TOKEN', 'The token is empty or malformed.');
  return `Bearer ${token}`;
}
