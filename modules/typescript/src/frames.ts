// A WebSocket for frames. See Varve's "Protocol of client libraries".

import WebSocket from 'ws';
import { unavailable } from './errors.ts';
import { Reply, type Request } from './messages.ts';

const CODES: Record<string, Record<string, number>> = {
  GET: { '/v1/kv/{key}': 1, '/v1/entries': 4 },
  PUT: { '/v1/kv/{key}': 2 },
  DELETE: { '/v1/kv/{key}': 3 },
  POST: {
    '/v1/txn': 5,
    '/v1/batch': 6,
    '/v1/transactions': 8,
    '/v1/transactions/{id}/operations': 11,
    '/v1/transactions/{id}/commit': 12,
    '/v1/transactions/{id}/rollback': 13,
    '/v1/locks/acquire': 14,
    '/v1/locks/renew': 15,
    '/v1/locks/release': 16,
    '/v1/queues/claim': 18,
    '/v1/queues/renew': 19,
    '/v1/queues/fail': 21,
    '/v1/queues/release': 22,
  },
};
const [KEY, TRANSACTION, QUERY] = [1, 2, 3];
const TAGS = new Map([
  ['Content-Type', 4],
  ['Varve-Expires', 5],
  ['Varve-Call-Id', 8],
  ['Varve-Message', 11],
  ['Varve-Step', 12],
  ['Turn-Key', 13],
  ['Turn-Wait', 14],
]);
const NAMES: Record<number, string> = {
  4: 'content-type',
  5: 'varve-expires',
  19: 'varve-store-id',
  22: 'etag',
  24: 'retry-after',
};
const [MORE, BROKEN_OFF] = [0, 1];
const NOT_RUN = 4000;
const HEAD_BYTES = 8;
const MAX_BYTES = 32 << 10;
const MAX_CALLS = 1024;
const TICK_MS = 50;

/** Proxies close a connection that has been idle for a minute. */
const MAX_IDLE_MS = 30_000;

/** With so many calls sent early, the server works while the event loop makes the other calls. */
const BATCH_CALLS = 16;

/** Has room for the fields that `encode` accepts, even if each character takes three bytes. */
const scratch = Buffer.allocUnsafeSlow(4 * MAX_BYTES);

function write(data: string | Uint8Array, at: number): number {
  if (typeof data === 'string') return scratch.write(data, at);
  scratch.set(data, at);
  return data.length;
}

function writeField(tag: number, data: string | Uint8Array, at: number): number {
  const length = write(data, at + 3);
  scratch[at] = tag;
  scratch.writeUInt16BE(length & 0xffff, at + 1);
  return at + 3 + length;
}

/** Returns the frame of a request, without its id, if the request can be one. */
export function encode(request: Request): Buffer | undefined {
  const { route, subject = '', query = '', headers, body = '' } = request;
  const code = CODES[request.method]?.[route];
  const textBytes = query.length + (headers['Varve-Message']?.length ?? 0);
  const turnBytes = headers['Turn-Key']?.length ?? 0;
  if (!code || subject.length + textBytes + turnBytes + body.length > MAX_BYTES) return undefined;
  let at = HEAD_BYTES;
  if (subject.length > 0)
    at = writeField(request.method === 'POST' ? TRANSACTION : KEY, subject, at);
  if (query) at = writeField(QUERY, query, at);
  for (const name in headers) {
    const [tag, value] = [TAGS.get(name), headers[name]];
    if (!tag) return undefined;
    if (value !== undefined) at = writeField(tag, value, at);
  }
  scratch[at++] = 0;
  at += write(body, at);
  scratch.writeUInt32BE(at - 4, 0);
  scratch.writeUInt16BE(code, 6);
  return at <= MAX_BYTES ? Buffer.from(scratch.subarray(0, at)) : undefined;
}

interface Call {
  frame: Buffer;
  since: number;
  deadline: number;
  isSent: boolean;
  parts?: Buffer[];
  resolve: (reply?: Reply) => void;
  reject: (error: unknown) => void;
}

/** Sends the calls that one turn of the event loop makes as one message. */
export class FrameSocket {
  readonly url: string;
  readonly authorization: string;
  /** Whether the server has answered a ping, so that no proxy holds messages back. */
  readonly opened: Promise<boolean>;
  node?: string;
  isRetired = false;
  readonly #socket: WebSocket;
  readonly #waiting = new Set<Call>();
  readonly #queued = new Set<Call>();
  /** A call keeps its id until its response arrives, even if nobody waits for it. */
  readonly #byId: (Call | undefined)[] = [];
  readonly #freeIds = Array.from({ length: MAX_CALLS }, (_, at) => MAX_CALLS - 1 - at);
  #unsent: Call[] = [];
  #received?: Buffer;
  #used = performance.now();
  #ticker?: NodeJS.Timeout;

  constructor(url: string, authorization: string, timeoutMs: number) {
    this.url = url;
    this.authorization = authorization;
    const socket = new WebSocket(`${url}/v1/frames`, {
      headers: authorization ? { Authorization: authorization } : {},
      perMessageDeflate: false,
      // Only a waiting call keeps the process alive, through the ticker.
      finishRequest: (request) => request.on('socket', (wire) => wire.unref()).end(),
    });
    this.#socket = socket;
    const timer = setTimeout(() => this.close(), timeoutMs).unref();
    this.opened = new Promise<boolean>((resolve) => {
      socket.on('pong', () => resolve(true)).on('close', () => resolve(false));
    }).finally(() => clearTimeout(timer));
    socket
      .on('upgrade', ({ headers }) => {
        this.node = headers['varve-node']?.toString();
      })
      .on('open', () => socket.ping())
      .on('message', (data: Buffer) => this.#receive(data))
      .on('error', () => this.close())
      .on('close', (status) => this.close(status !== NOT_RUN));
  }

  /** The start of the longest wait. */
  get since(): number | undefined {
    return this.#waiting.values().next().value?.since;
  }

  get isOver(): boolean {
    return this.isRetired && this.#waiting.size === 0;
  }

  /** Has no reply if the call has not run, and never will. */
  call(frame: Buffer, request: Request, timeoutMs: number): Promise<Reply | undefined> | undefined {
    const since = performance.now();
    if (this.#waiting.size === 0 && since - this.#used > MAX_IDLE_MS) this.retire();
    // Waiting workers must leave ids to the other calls, and a renewal must not wait for one.
    const hasRoom = request.timeoutMs === undefined || this.#freeIds.length > MAX_CALLS / 2;
    if (this.isRetired || !hasRoom) return undefined;
    let call!: Call;
    const reply = new Promise<Reply | undefined>((resolve, reject) => {
      call = { frame, since, deadline: since + timeoutMs, isSent: false, resolve, reject };
    });
    this.#waiting.add(call);
    this.#ticker ??= setInterval(() => this.#tick(), TICK_MS);
    const id = this.#freeIds.pop();
    if (id === undefined) this.#queued.add(call);
    else this.#start(call, id);
    const { signal } = request;
    if (!signal) return reply;
    const abort = () => this.#settle(call) && call.reject(signal.reason);
    signal.addEventListener('abort', abort);
    return reply.finally(() => signal.removeEventListener('abort', abort));
  }

  #start(call: Call, id: number): void {
    call.frame.writeUInt16BE(id, 4);
    this.#byId[id] = call;
    const count = this.#unsent.push(call);
    if (count === 1) process.nextTick(() => this.#flush());
    else if (count === BATCH_CALLS) this.#flush();
  }

  #flush(): void {
    // Once the server has begun to close, the calls are better off as requests.
    if (this.#unsent.length === 0 || this.#socket.readyState !== WebSocket.OPEN) return;
    for (const call of this.#unsent) call.isSent = true;
    this.#socket.send(Buffer.concat(this.#unsent.splice(0).map((call) => call.frame)));
  }

  #receive(message: Buffer): void {
    const data = this.#received ? Buffer.concat([this.#received, message]) : message;
    this.#used = performance.now();
    let at = 0;
    try {
      while (at + HEAD_BYTES <= data.length && at + 4 + data.readUInt32BE(at) <= data.length) {
        at = this.#readFrame(data, at);
      }
    } catch {
      this.close();
    }
    this.#received = at < data.length ? data.subarray(at) : undefined;
  }

  /** Returns the end of the frame. */
  #readFrame(data: Buffer, start: number): number {
    const end = start + 4 + data.readUInt32BE(start);
    const [id, status] = [data.readUInt16BE(start + 4), data.readUInt16BE(start + 6)];
    const headers: Reply['headers'] = {};
    let at = start + HEAD_BYTES;
    for (let tag = data.readUInt8(at); tag !== 0; tag = data.readUInt8(at)) {
      const [name, next] = [NAMES[tag], at + 3 + data.readUInt16BE(at + 1)];
      if (name) headers[name] = data.toString('latin1', at + 3, next);
      at = next;
    }
    const [call, body] = [this.#byId[id], data.subarray(at + 1, end)];
    if (!call) throw new RangeError('A response belongs to no call.');
    if (status === MORE) {
      call.parts ??= [];
      call.parts.push(body);
      return end;
    }
    this.#release(id);
    if (status === BROKEN_OFF) this.#fail(call);
    else if (this.#settle(call)) {
      call.resolve(
        new Reply(status, headers, call.parts ? Buffer.concat([...call.parts, body]) : body),
      );
    }
    return end;
  }

  #release(id: number): void {
    this.#byId[id] = undefined;
    const next = this.#queued.size > 0 ? this.#queued.values().next().value : undefined;
    if (next && this.#queued.delete(next)) this.#start(next, id);
    else this.#freeIds.push(id);
  }

  /** Returns true once for each call. */
  #settle(call: Call): boolean {
    const wasWaiting = this.#waiting.delete(call);
    this.#queued.delete(call);
    if (this.isOver) this.#socket.terminate();
    return wasWaiting;
  }

  #fail(call: Call): void {
    if (this.#settle(call)) {
      call.reject(unavailable('NO_RESPONSE', `${this.url} has not responded.`, true));
    }
  }

  #tick(): void {
    const now = performance.now();
    for (const call of this.#waiting) {
      if (call.deadline > now) continue;
      this.isRetired = true; // the connection may well be at fault
      this.#fail(call);
    }
    if (this.#waiting.size > 0) return;
    clearInterval(this.#ticker);
    this.#ticker = undefined;
  }

  /** Takes no more calls, and closes the socket once nobody waits. */
  retire(): void {
    this.isRetired = true;
    if (this.isOver) this.#socket.terminate();
  }

  /** Ends all calls. */
  close(mayHaveRun = true): void {
    this.retire();
    for (const call of this.#waiting) {
      if (mayHaveRun && call.isSent) this.#fail(call);
      else if (this.#settle(call)) call.resolve();
    }
  }
}
