/* Polls the state of the server for as long as the page is visible, so that charts have a past when they are opened. */

import {call, nullIf} from './api.js';
import {update} from './render.js';
import {hasRights, may, refreshCaller, session} from './session.js';

const POLL_INTERVAL_MS = 2000;
const SAMPLED_SECONDS = 600;
const VERDICTS = {
  HEALTHY: {tone: 'good', label: 'Healthy'},
  DEGRADED: {tone: 'warn', label: 'Degraded'},
  UNAVAILABLE: {tone: 'bad', label: 'Unavailable'},
};

/** `status` stays null for a caller who may not observe. A sample has the rates of transactions at a `time`. */
export const monitor = {health: null, status: null, cluster: null, samples: []};

/** False if the Actuator has a port of its own. */
let hasHealthEndpoint = true;

export async function startMonitor() {
  if (session.isAccepted && (!document.hidden || !monitor.health)) {
    await (monitor.health || !hasRights() ? refreshCaller() : null);
    monitor.health = hasRights() ? await poll().catch(failedHealth) : null;
    update();
  }
  setTimeout(startMonitor, POLL_INTERVAL_MS);
}

async function poll() {
  const [status, cluster] = await Promise.all([
    may('observe') ? call('GET', '/v1/status') : null,
    call('GET', '/v1/cluster'),
  ]);
  Object.assign(monitor, {status, cluster});
  if (status) {
    addSample(status.transactions);
  }
  const verdict = status?.health ?? await readVerdict();
  if (verdict) {
    return {...VERDICTS[verdict.state], detail: verdict.problems.join(' ') || 'Serving reads and writes'};
  }
  return await call('GET', '/readyz').catch(nullIf(503)) === null
    ? {tone: 'bad', label: 'Not ready', detail: 'This node does not serve requests now.'}
    : {tone: 'good', label: 'Ready', detail: 'Details of the health need the role metrics or higher.'};
}

/** Reads the server's verdict on its health for a caller who may not read the status. */
async function readVerdict() {
  const health = hasHealthEndpoint ? await call('GET', '/actuator/health/node').catch(nullIf(404)) : null;
  hasHealthEndpoint = health !== null;
  return health?.details;
}

function addSample(rates) {
  const time = Date.now() / 1000;
  const recent = monitor.samples.filter(sample => sample.time > time - SAMPLED_SECONDS);
  // The rates are averages over a window, so the first ones also describe the time before the page was opened.
  const earlier = recent.length ? recent : [{...rates, time: time - rates.windowSeconds}];
  monitor.samples = [...earlier, {...rates, time}];
}

function failedHealth(problem) {
  return {tone: 'bad', label: problem.status ? 'Unavailable' : 'Unreachable', detail: problem.message};
}
