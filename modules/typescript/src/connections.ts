// Carries a request to a node once: as a frame if possible, and else over HTTP.

import { Detector, type Exchange } from './detector.ts';
import { errorOf, unavailable } from './errors.ts';
import { encode, FrameSocket } from './frames.ts';
import type { Json } from './json.ts';
import { Reply, type Request, targetOf } from './messages.ts';
import { MAX_TIMER_MS, sleep } from './timers.ts';

/** A short program pays for no WebSocket, and neither does a token that changes with each call. */
const MIN_STREAK = 3;

/** The pause after the opening of a WebSocket doubles with each failure. */
const [FIRST_PAUSE_MS, LONGEST_PAUSE_MS] = [100, 60_000];

const OPENING_WAIT_MS = 1000;
const CONNECT_MS = 3000;
const NOT_CONNECTED = /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|UND_ERR_CONNECT_TIMEOUT)$/;
const UNTRUSTED = /CERT|UNABLE_TO_VERIFY/;

export class Connections {
  readonly #ownFetch: typeof fetch | undefined;
  readonly #detector: Detector;
  readonly #httpWaits = new Set<Exchange>();
  #sockets: FrameSocket[] = [];
  #socket?: FrameSocket;
  #opening?: Promise<void>;
  #streak = { url: '', authorization: '', calls: 0 };
  #pauseMs = FIRST_PAUSE_MS;
  #resumeAt = 0;
  #isClosed = false;

  /** A WebSocket cannot take the route or the certificate of `ownFetch`, so that rules frames out. */
  constructor(
    urls: string[],
    ownFetch: typeof fetch | undefined,
    authorize: () => Promise<string> | string,
  ) {
    this.#ownFetch = ownFetch;
    const probe = async (url: string, request: Request) =>
      successful(
        await this.#sendHttp(url, request, await authorize(), request.timeoutMs ?? 0, false),
      );
    this.#detector = new Detector(urls, () => this.#exchanges(), probe);
  }

  close(): void {
    this.#isClosed = true;
    for (const socket of this.#sockets) socket.close();
    for (const exchange of this.#httpWaits) exchange.abort();
  }

  /** Lets a load balancer choose the node anew. */
  retire(url: string): void {
    if (this.#socket?.url === url) this.#socket.retire();
  }

  /** Returns a successful reply. */
  async send(
    url: string,
    request: Request,
    authorization: string,
    timeoutMs: number,
  ): Promise<Reply> {
    this.#detector.watch();
    const frame = this.#ownFetch ? undefined : encode(request);
    if (frame) {
      const opening = this.#socketFor(url, authorization)
        ? undefined
        : this.#openIfDue(url, authorization);
      if (opening) await opening;
      request.signal?.throwIfAborted();
      const reply = await this.#socketFor(url, authorization)?.call(frame, request, timeoutMs);
      if (reply) return successful(reply);
    }
    return successful(await this.#sendHttp(url, request, authorization, timeoutMs, true));
  }

  #socketFor(url: string, authorization: string): FrameSocket | undefined {
    const socket = this.#socket;
    const serves = socket?.url === url && socket.authorization === authorization;
    return serves && !socket.isRetired ? socket : undefined;
  }

  /** Returns a short wait for an opening that is worth it, since the last has succeeded. */
  #openIfDue(url: string, authorization: string): Promise<void> | undefined {
    const last = this.#streak;
    const calls = last.url === url && last.authorization === authorization ? last.calls + 1 : 1;
    this.#streak = { url, authorization, calls };
    if (calls < MIN_STREAK || performance.now() < this.#resumeAt) return undefined;
    const isPromising = this.#pauseMs === FIRST_PAUSE_MS;
    if (!this.#opening) {
      const ended = new AbortController();
      this.#opening = sleep(isPromising ? OPENING_WAIT_MS : 0, ended.signal);
      void this.#open(new FrameSocket(url, authorization, CONNECT_MS)).then(() => ended.abort());
    }
    return isPromising ? this.#opening : undefined;
  }

  async #open(socket: FrameSocket): Promise<void> {
    this.#sockets = [...this.#sockets.filter((old) => !old.isOver), socket];
    if (await socket.opened) {
      this.#detector.noteNode(socket.url, socket.node);
      this.#socket?.retire();
      [this.#socket, this.#pauseMs] = [socket, FIRST_PAUSE_MS];
    } else {
      this.#pauseMs = Math.min(2 * this.#pauseMs, LONGEST_PAUSE_MS); // the calls remain requests
    }
    this.#resumeAt = performance.now() + this.#pauseMs;
    this.#opening = undefined;
  }

  async #sendHttp(
    url: string,
    request: Request,
    authorization: string,
    timeoutMs: number,
    isWatched: boolean,
  ) {
    if (this.#isClosed) throw unavailable('NO_RESPONSE', 'The client is closed.');
    request.signal?.throwIfAborted();
    const control = new AbortController();
    const abort = () => control.abort();
    const timer = setTimeout(abort, Math.min(timeoutMs, MAX_TIMER_MS));
    request.signal?.addEventListener('abort', abort);
    const given = Object.entries({ ...request.headers, Authorization: authorization });
    const init = {
      method: request.method,
      body: request.body,
      headers: given.filter((header): header is [string, string] => Boolean(header[1])),
      signal: control.signal,
      redirect: 'manual' as const,
    };
    using _ = isWatched ? this.waiting(url, undefined, abort) : undefined;
    try {
      const response = await (this.#ownFetch ?? fetch)(url + targetOf(request), init);
      const headers = Object.fromEntries(response.headers);
      this.#detector.noteNode(url, headers['varve-node']);
      const isStream = request.isStream && response.ok && 'varve-store-id' in headers;
      const body = isStream ? new Uint8Array() : new Uint8Array(await response.arrayBuffer());
      const reply = new Reply(response.status, headers, body);
      if (isStream && response.body) reply.stream = { url, reader: response.body.getReader() };
      return reply;
    } catch (cause) {
      const code = String((cause as Json)?.cause?.code);
      const name = UNTRUSTED.test(code) ? 'TLS_FAILED' : 'NO_RESPONSE';
      const mayHaveRun = name === 'NO_RESPONSE' && !NOT_CONNECTED.test(code);
      const problem =
        name === 'TLS_FAILED'
          ? `has a certificate that is not trusted (${code})`
          : 'has not responded';
      throw unavailable(name, `${url} ${problem}.`, mayHaveRun, cause);
    } finally {
      clearTimeout(timer);
      request.signal?.removeEventListener('abort', abort);
    }
  }

  /** Has a wait for an HTTP response or a stream aborted if its node is silent. */
  waiting(url: string, node: string | undefined, abort: () => void): Disposable {
    const exchange = { url, node, since: performance.now(), abort };
    this.#httpWaits.add(exchange);
    this.#detector.watch();
    return { [Symbol.dispose]: () => this.#httpWaits.delete(exchange) };
  }

  #exchanges(): Exchange[] {
    const ofFrames = this.#sockets.flatMap((socket) => {
      const { url, node, since } = socket;
      return since === undefined ? [] : [{ url, node, since, abort: () => socket.close() }];
    });
    return [...this.#httpWaits, ...ofFrames];
  }
}

function successful(reply: Reply): Reply {
  const { status, headers } = reply;
  if (status >= 200 && status < 300 && headers['varve-store-id']) return reply;
  const detail = `The response with status ${status} is not from Varve. Check the URL, and any proxy between the client and the server.`;
  const given = headers['content-type']?.includes('problem+json') ? reply.json() : {};
  const problem = {
    code: 'UNEXPECTED_RESPONSE',
    detail,
    ...given,
    status: status < 300 ? 502 : status,
  };
  throw errorOf(problem, headers['retry-after']);
}
