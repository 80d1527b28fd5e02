/* The status of the service, and its maintenance. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {call} from './api.js';
import {facts, holdTimeField, table} from './parts.js';
import {attempt, localTime, size, submit, notify, update} from './shell.js';

const POLL_INTERVAL_MS = 2000;
const MAX_SAMPLES = 300;

const whole = value => Math.round(value).toLocaleString();
const rounded = value => value < 10 ? value.toFixed(1) : whole(value);
const milliseconds = value => `${rounded(value)} ms`;

/** Each with what it takes from a status. */
const CHARTS = [
  ['Committed transactions per second', ['transactions'], rounded, now => [now.transactions.committedPerSecond]],
  ['Latency', ['p50', 'p99'], milliseconds, now => [now.transactions.p50Ms, now.transactions.p99Ms]],
  ['Failed transactions', ['share'], value => `${(value * 100).toFixed(1)} %`, now => [1 - (now.transactions.successRatio ?? 1)]],
  ['Memtable size', ['bytes'], size, now => [now.memtableBytes]],
  ['Free disk', ['bytes'], size, now => [now.diskFreeBytes]],
];

let status = null;
let timer = null;
let charts = null;
let samples = [];
let lists = {};

/** The checkpoint that is to be restored, until a person has typed the id of the store. */
let toRestore = null;

export function open() {
  attempt(readLists);
  if (!timer) {
    poll();
  }
}

export function close() {
  clearTimeout(timer);
  timer = null;
}

function poll() {
  timer = setTimeout(poll, POLL_INTERVAL_MS);
  attempt(async () => {
    status = {...await call('GET', '/v1/status'), readMs: Date.now()};
    samples = [...samples, CHARTS.map(([, , , take]) => take(status))].slice(-MAX_SAMPLES);
    times = [...times, status.readMs / 1000].slice(-MAX_SAMPLES);
    await draw();
  });
}

let times = [];

async function draw() {
  if (!charts) {
    const {Chart} = await import('./chart.js');
    charts = CHARTS.map(([title, lines, format]) => new Chart(title, lines, format));
    update();
    await null;
  }
  charts.forEach((chart, i) => chart.draw([times, ...CHARTS[i][1].map((_, line) => samples.map(sample => sample[i][line]))]));
}

/** What not every caller may see, or not every store has, is left out. */
async function readLists() {
  const read = path => call('GET', path).catch(() => null);
  const [checkpoints, holds, mirrors, cluster, caller] = await Promise.all(
    ['/v1/admin/checkpoints', '/v1/admin/holds', '/v1/admin/mirrors', '/v1/cluster', '/v1/caller'].map(read));
  const isAdmin = caller?.actions.some(each => each.action === 'administer');
  lists = {checkpoints: checkpoints?.checkpoints, holds: holds?.holds, mirrors: mirrors?.mirrors, cluster, isAdmin};
}

/** A button that sends a request, and tells of its end. */
function action(label, method, path, {json, done = `${label}: done.`} = {}) {
  const run = async event => {
    const button = event.currentTarget;
    button.disabled = true;
    try {
      const response = await call(method, path, {json});
      await readLists();
      notify(typeof done === 'string' ? done : done(response));
    } finally {
      button.disabled = false;
    }
  };
  return html`<button @click=${event => attempt(() => run(event))}>${label}</button>`;
}

function checkpoints() {
  const path = id => `/v1/admin/checkpoints/${encodeURIComponent(id)}`;
  const verified = ({ok, problems}) => ok ? 'The checkpoint is valid.' : `The checkpoint is corrupt: ${problems.join(' ')}`;
  return html`
    ${table('Checkpoints', ['ID', 'Created', 'Revision', 'Size', 'Actions'], lists.checkpoints.map(each => [
      each.id, localTime(each.createdAt), each.revision, size(each.bytes),
      html`${action('Verify', 'POST', `${path(each.id)}/verify`, {done: verified})}
        ${lists.isAdmin ? html`<button @click=${() => {
          toRestore = each;
          update();
        }}>Restore …</button>
        ${action('Delete', 'DELETE', path(each.id))}` : nothing}`,
    ]))}
    ${toRestore ? restoreForm(path) : nothing}
    <div class="bar">${action('Create checkpoint', 'POST', '/v1/admin/checkpoints')}</div>`;
}

function restoreForm(path) {
  const restore = async ({storeId}) => {
    await call('POST', `${path(toRestore.id)}/restore`, {json: {storeId}});
    notify(`The store was restored to revision ${toRestore.revision}.`);
    toRestore = null;
    await readLists();
  };
  return html`
    <form class="danger" @submit=${submit(restore)}>
      <p>All writes after revision ${toRestore.revision} will be lost. To confirm, type the ID of the current store:
        <code>${status?.storeId}</code></p>
      <label>Store ID <input name="storeId" required autocomplete="off"></label>
      <div class="bar">
        <button class="main">Restore ${toRestore.id}</button>
        <button type="button" @click=${() => {
          toRestore = null;
          update();
        }}>Cancel</button>
      </div>
    </form>`;
}

function holds() {
  const hold = async ({label, ttl}, form) => {
    await call('POST', '/v1/admin/holds', {json: {label, ttl}});
    form.reset();
    await readLists();
  };
  return html`
    ${table('Holds', ['Label', 'Revision', 'Expires', 'Actions'], lists.holds.map(each => [
      each.label, each.revision, localTime(each.expiresAt), action('Release', 'DELETE', `/v1/admin/holds/${each.id}`),
    ]))}
    <form class="bar" @submit=${submit(hold)}>
      <label>Label <input name="label" required></label>
      ${holdTimeField()}
      <button>Hold the newest revision</button>
    </form>`;
}

function mirrors() {
  const path = each => `/v1/admin/mirrors/${encodeURIComponent(each.name)}`;
  return table('Mirrors', ['Name', 'State', 'Source revision', 'Actions'], lists.mirrors.map(each => [
    each.name, each.state, each.revision,
    each.state === 'PAUSED' ? action('Resume', 'POST', `${path(each)}/resume`) : action('Pause', 'POST', `${path(each)}/pause`),
  ]));
}

function cluster() {
  const {members, leader, node} = lists.cluster;
  return members.length ? table('Nodes', ['ID', 'Address', 'Lag (entries)'], members.map(each => [
    `${each.id}${each.id === leader ? ' (leader)' : ''}${each.id === node ? ' (this node)' : ''}`, each.http, each.missing,
  ])) : nothing;
}

/** Shows a duration such as PT168H in days, hours, minutes and seconds. */
function age(iso) {
  const [hours, minutes, seconds] = ['H', 'M', 'S'].map(unit => Number(iso.match(`([0-9.]+)${unit}`)?.[1] ?? 0));
  const parts = [[Math.floor(hours / 24), 'd'], [hours % 24, 'h'], [minutes, 'min'], [seconds, 's']];
  return parts.filter(([amount]) => amount).map(part => part.join(' ')).join(' ') || '0 s';
}

function retention() {
  return table('Retention', ['Prefix', 'Keep age', 'Keep versions', 'History since', 'Size (estimated)'], status.retention.rules.map(each => [
    each.prefix?.base64 ? `${each.prefix.base64} (base64)` : each.prefix ?? '(default)', age(each.keepAge), each.keepVersions,
    `${each.oldestTime ? localTime(each.oldestTime) : 'the first commit'}${each.shortened ? ' (shortened for lack of space)' : ''}`,
    size(each.historyBytes),
  ]));
}

function numbers() {
  const {state, stateReason, version, revision, durableRevision, keys, sstBytes, logBytes, activeTransactions} = status;
  return facts({
    'State': stateReason ? `${state}: ${stateReason}` : state, 'Version': version, 'Revision': whole(revision),
    'Durable revision': whole(durableRevision), 'Keys (estimated)': whole(keys), 'Size on disk': size(sstBytes + logBytes),
    'History (estimated)': `${size(status.retention.historyBytes)} of ${size(status.retention.maxHistoryBytes)}`,
    'Open transactions': activeTransactions,
  });
}

export function template() {
  return html`
    <h1>Operate</h1>
    <link rel="stylesheet" href="lib/uplot/dist/uPlot.min.css">
    ${status ? numbers() : nothing}
    <div class="charts">${charts?.map(chart => chart.element)}</div>
    <h2>Maintenance</h2>
    <div class="bar">
      ${action('Flush', 'POST', '/v1/admin/flush')}
      ${action('Prune', 'POST', '/v1/admin/prune', {json: {}, done: ({versions}) => `${whole(versions)} versions were pruned.`})}
      ${action('Compact', 'POST', '/v1/admin/compact', {done: 'The compaction has started.'})}
    </div>
    ${status ? retention() : nothing}
    ${lists.checkpoints ? checkpoints() : nothing}
    ${lists.holds ? holds() : nothing}
    ${lists.mirrors?.length ? mirrors() : nothing}
    ${lists.cluster ? cluster() : nothing}`;
}
