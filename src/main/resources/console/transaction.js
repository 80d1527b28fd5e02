/* A transaction of one request, composed by hand, tried, and run. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {Problem, call, parseExactly} from './api.js';
import {ofJson, toLine} from './bytes.js';
import {attempt, submit, notify, update} from './shell.js';

const EXAMPLE = {
  compare: [{key: 'stock', exists: true}],
  success: [{add: {key: 'stock', delta: -1}}, {get: {key: 'stock'}}],
  failure: [{put: {key: 'stock', value: '10'}}],
};

/** What the form can add, by its name; `value` is what the person wrote. */
const PARTS = {
  'Compare: value is': (key, value) => ['compare', {key, value: {eq: value}}],
  'Compare: number is at least': (key, value) => ['compare', {key, number: {ge: Number(value)}}],
  'Compare: exists': key => ['compare', {key, exists: true}],
  'Compare: does not exist': key => ['compare', {key, exists: false}],
  'Put': (key, value) => [null, {put: {key, value}}],
  'Add to a number': (key, value) => [null, {add: {key, delta: Number(value)}}],
  'Get': key => [null, {get: {key}}],
  'Scan prefix': prefix => [null, {scan: {prefix}}],
  'Delete': key => [null, {delete: {key}}],
};

let text = write(EXAMPLE);
let outcome = null;

export function open() {
  // It stays as it was left.
}

/** A request with a line for each part. */
function write(request) {
  const members = Object.entries(request).map(([name, value]) => {
    const parts = Array.isArray(value) && value.map(part => `    ${JSON.stringify(part)}`).join(',\n');
    return `  ${JSON.stringify(name)}: ${parts ? `[\n${parts}\n  ]` : JSON.stringify(value)}`;
  });
  return `{\n${members.join(',\n')}\n}`;
}

function read() {
  try {
    return parseExactly(text);
  } catch (error) {
    throw new Problem(0, {title: `The request is not valid JSON: ${error.message}`});
  }
}

function add({part, key, value, branch}) {
  const request = read();
  const [list, content] = PARTS[part](key, value);
  (request[list ?? branch] ??= []).push(content);
  text = write(request);
}

async function run() {
  outcome = null;
  try {
    outcome = {title: 'Done', response: await call('POST', '/v1/txn', {json: read(), exact: true})};
  } catch (problem) {
    if (!problem.body?.conflicts) {
      throw problem;
    }
    outcome = {conflicts: problem.body.conflicts};
  }
}

/** Does all that the request would do, in a transaction that is rolled back. */
async function dryRun() {
  outcome = null;
  const request = read();
  const {succeeded} = await call('POST', '/v1/txn', {json: {compare: request.compare ?? []}});
  const operations = (succeeded ? request.success : request.failure) ?? [];
  const {id} = await call('POST', '/v1/transactions', {json: {label: 'console: dry run'}});
  try {
    const response = operations.length
      ? await call('POST', `/v1/transactions/${id}/operations`, {json: {operations}, exact: true})
      : {results: []};
    outcome = {title: 'Dry run: nothing was written', response: {succeeded, ...response}};
  } finally {
    await call('POST', `/v1/transactions/${id}/rollback`);
  }
}

const REASONS = {
  WRITE_WRITE: 'both wrote this key',
  READ_WRITE: 'the other one wrote what this one had read',
  RANGE: 'the other one wrote a key in a range that this one had read',
  TOO_OLD: 'this one is too old to be checked',
  EXPIRED: 'this key expired before the commit',
};

/** Shows for each conflict what this transaction had read, and what came between. */
function conflictView(conflict) {
  return html`
    <li>
      <strong><bdi>${conflict.key === undefined ? 'All keys' : toLine(ofJson(conflict.key))}</bdi></strong>: ${REASONS[conflict.kind]}
      <ol class="line">
        <li>This transaction read revision ${conflict.snapshotRevision}</li>
        <li class="other">${conflict.kind === 'EXPIRED' ? 'The key expired'
          : `${conflict.label ?? conflict.transactionId ?? 'Another transaction'} committed revision ${conflict.conflictRevision}`}</li>
        <li>This transaction was refused</li>
      </ol>
    </li>`;
}

function outcomeView() {
  if (!outcome) {
    return nothing;
  }
  return outcome.conflicts
    ? html`<h2>Conflict: nothing was written</h2><ul class="conflicts">${outcome.conflicts.map(conflictView)}</ul>
        <p>Run it again to read the newest state.</p>`
    : html`<h2>${outcome.title}</h2>
        <p>${outcome.response.succeeded ? 'The comparisons held: success ran.' : 'A comparison did not hold: failure ran.'}</p>
        <pre class="value" tabindex="0" aria-label="Response">${JSON.stringify(outcome.response, null, 2)}</pre>`;
}

export function template() {
  return html`
    <h1>Transaction</h1>
    <p>If all of <code>compare</code> holds, <code>success</code> runs, otherwise <code>failure</code>: all of it or nothing.</p>
    <form class="bar" aria-label="Add a condition or an operation" @submit=${submit(add)}>
      <label>Type <select name="part">${Object.keys(PARTS).map(part => html`<option>${part}</option>`)}</select></label>
      <label>Key <input name="key" required autocomplete="off" spellcheck="false"></label>
      <label>Value <input name="value" autocomplete="off"></label>
      <label>Branch <select name="branch"><option>success</option><option>failure</option></select></label>
      <button>Add</button>
    </form>
    <form @submit=${submit(run)}>
      <label>Request <textarea rows="14" spellcheck="false" .value=${text} @input=${event => {
        text = event.target.value;
      }}></textarea></label>
      <div class="bar">
        <button class="main">Run</button>
        <button type="button" @click=${() => attempt(dryRun)}>Dry run</button>
        <button type="button" @click=${() => {
          text = '{}';
          outcome = null;
          notify(null);
          update();
        }}>Clear</button>
      </div>
    </form>
    <section aria-live="polite">${outcomeView()}</section>`;
}
