// Aborts the calls that wait for a silent node of a cluster, so that they go on at another node.

import { setTimeout as sleep } from 'node:timers/promises';
import { VarveError } from './errors.ts';
import type { Json } from './json.ts';
import type { Reply, Request } from './messages.ts';

const TICK_MS = 200;
const SUSPECT_MS = 600;
const PAUSE_MS = 600;
const PROBE_MS = 1400;

/** How long a load balancer may go on sending new requests to a silent node. */
const BALANCER_MS = 10_000;

const PROBE = {
  method: 'GET',
  route: '/v1/cluster/silent-members',
  headers: {},
  timeoutMs: PROBE_MS,
};

/** A wait for a response. `node` is the id of the node that it waits for, if that is known. */
export interface Exchange {
  url: string;
  node?: string;
  since: number;
  abort: () => void;
}

type Send = (url: string, request: Request) => Promise<Reply>;

/**
 * A long wait proves nothing, and only starts probes, which each node passes on to the leader. A
 * node is silent if the leader says so, or if its probe gets no response while a later probe gets
 * one at once. So nothing is aborted while there is no better place to go.
 */
export class Detector {
  readonly #urls: string[];
  readonly #exchanges: () => Exchange[];
  readonly #send: Send;
  readonly #nodes = new Map<string, Set<string>>();
  #isRunning = false;

  constructor(urls: string[], exchanges: () => Exchange[], send: Send) {
    this.#urls = urls;
    this.#exchanges = exchanges;
    this.#send = send;
  }

  noteNode(url: string, node: string | undefined): void {
    if (node) this.#nodes.set(url, (this.#nodes.get(url) ?? new Set<string>()).add(node));
  }

  /** Must be called before each wait. */
  watch(): void {
    if (!this.#isRunning && (this.#urls.length > 1 || this.#nodes.size > 0)) void this.#run();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    do {
      await sleep(TICK_MS, undefined, { ref: false });
      for (const url of new Set(this.#suspects().map((suspect) => suspect.url))) {
        await this.#examine(url);
        await sleep(PAUSE_MS, undefined, { ref: false });
      }
    } while (this.#exchanges().length > 0);
    this.#isRunning = false;
  }

  #suspects(): Exchange[] {
    return this.#exchanges().filter(({ since }) => performance.now() - since >= SUSPECT_MS);
  }

  async #examine(url: string): Promise<void> {
    const begun = performance.now();
    const others = this.#urls.filter((other) => other !== url);
    let isUnanswered = false;
    // At a load balancer, a second probe can reach another node.
    for (const [number, target] of [url, ...(others.length > 0 ? others : [url])].entries()) {
      const sent = performance.now();
      try {
        const reply = await this.#send(target, PROBE);
        // A slow response shows overload, under which a probe may take any time.
        const isCutOff = isUnanswered && performance.now() - sent <= TICK_MS;
        const silent = reply
          .json()
          .members.filter((each: Json) => each.id !== reply.headers['varve-node']);
        for (const suspect of this.#suspects()) {
          const isOnPath = suspect.url === url && suspect.since <= begun;
          if ((isCutOff && isOnPath) || this.#isOn(suspect, silent)) suspect.abort();
        }
        return;
      } catch (error) {
        if (!(error instanceof VarveError) || (error.status > 0 && error.status < 500)) return;
        isUnanswered ||= number === 0 && performance.now() - sent >= PROBE_MS - TICK_MS;
      }
    }
  }

  #isOn(exchange: Exchange, silent: { id: string; silentMs: number }[]): boolean {
    const nodes = exchange.node ? new Set([exchange.node]) : this.#nodes.get(exchange.url);
    if (!nodes || nodes.size === 1) return silent.some(({ id }) => nodes?.has(id));
    // Behind a load balancer, a request counts if it began before the node could be dropped, and
    // has waited for half of the silence. Each retry of a slow call gets twice the time.
    const waitedMs = performance.now() - exchange.since;
    return silent.some(({ silentMs }) => silentMs - waitedMs <= Math.min(waitedMs, BALANCER_MS));
  }
}
