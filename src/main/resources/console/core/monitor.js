/* Polls the state of the server for as long as the page is visible, so that charts have a past when they are opened. */

import {call, nullIf} from './api.js';
import {update} from './render.js';
import {may, session} from './session.js';

const POLL_INTERVAL_MS = 2000;
const SAMPLED_SECONDS = 600;
const SERVING_STATES = ['OPEN', 'FOLLOWING'];

/** `status` stays null for a caller who may not observe. A sample has the rates of transactions at a `time`. */
export const monitor = {health: null, status: null, cluster: null, samples: []};

/** False if the Actuator has a port of its own. */
let hasWritesProbe = true;

export async function startMonitor() {
  if (session.isAccepted && (!document.hidden || !monitor.health)) {
    monitor.health = await poll().catch(failedHealth);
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
  const forwardsWrites = cluster.leader !== cluster.node;
  return healthOf(status, cluster, await isUp('/readyz'), forwardsWrites || await acceptsWrites());
}

async function isUp(probe) {
  return await call('GET', probe).catch(nullIf(503)) !== null;
}

async function acceptsWrites() {
  const accepts = hasWritesProbe ? await isUp('/actuator/health/writes').catch(nullIf(404)) : null;
  hasWritesProbe = accepts !== null;
  return accepts ?? true;
}

function addSample(rates) {
  const time = Date.now() / 1000;
  const recent = monitor.samples.filter(sample => sample.time > time - SAMPLED_SECONDS);
  // The rates are averages over a window, so the first ones also describe the time before the page was opened.
  const earlier = recent.length ? recent : [{...rates, time: time - rates.windowSeconds}];
  monitor.samples = [...earlier, {...rates, time}];
}

function healthOf(status, cluster, isReady, isWritable) {
  if (status && !SERVING_STATES.includes(status.state)) {
    return {tone: 'bad', label: 'Unavailable', detail: status.stateReason ?? `The store is ${status.state}.`};
  }
  if (cluster.node && !cluster.leader) {
    return {tone: 'bad', label: 'No leader', detail: 'The cluster takes no writes until a majority elects one.'};
  }
  if (!isReady) {
    return {tone: 'bad', label: 'Not ready', detail: 'This node does not serve requests now.'};
  }
  const warning = isWritable ? warningOf(status, cluster) : 'Writes are refused. Check the disk and the cluster.';
  return warning
    ? {tone: 'warn', label: 'Degraded', detail: warning}
    : {tone: 'good', label: 'Healthy', detail: 'Serving reads and writes'};
}

function warningOf(status, cluster) {
  const ailing = cluster.members.find(member => !['LEADER', 'FOLLOWER'].includes(member.state));
  if (ailing) {
    return `Node ${ailing.id} is ${ailing.state ?? 'unreachable'}.`;
  }
  if (status?.retention.shortened) {
    return 'History is shortened for lack of space.';
  }
  return status?.flush.lastError ?? status?.prune.lastError ?? status?.checkpoints.lastError;
}

function failedHealth(problem) {
  return {tone: 'bad', label: problem.status ? 'Unavailable' : 'Unreachable', detail: problem.message};
}
