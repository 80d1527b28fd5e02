/* The chain of the EVM, read by JSON-RPC: blocks, transactions, and accounts as they were at any block. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {call, Problem} from './api.js';
import {facts, holdTimeField, table} from './parts.js';
import {attempt, go, link, localTime, size, submit, notify, update} from './shell.js';

const BLOCKS_A_PAGE = 15;
const SLOTS_A_PAGE = 50;
const WEI_DIGITS = 18;

/** The chain of this service; null if there is none that the caller may read. */
let chain = null;
let page = nothing;

/** Counts the pages that were opened, so that a late response does not replace a newer one. */
let opened = 0;

export const isOffered = () => chain !== null;

/** Looks for a chain. A failure is reported only if the view is opened. */
export function discover() {
  return readChain().then(update, () => {});
}

async function readChain() {
  try {
    chain = (await call('GET', '/v1/evm')).chains[0] ?? null;
  } catch (problem) {
    if (problem.status !== 404) {
      throw problem;
    }
  }
}

export function open(parameters) {
  const turn = ++opened;
  attempt(async () => {
    let next = nothing;
    try {
      next = await readPage(parameters);
    } finally {
      page = turn === opened ? next : page;
    }
  });
}

export function close() {
  opened++;
  page = nothing;
}

async function readPage({address, transaction, block, slot, upTo}) {
  if (!chain) {
    await readChain();
  }
  if (!chain) {
    return empty('This service has no chain that you may read.');
  }
  if (address) {
    return accountPage(address, block, slot);
  }
  if (transaction) {
    return transactionPage(transaction);
  }
  return block ? blockPage(block) : blocksPage(upTo);
}

/** Sends calls as one batch, each as `[method, ...params]`. Returns their results, or throws the first error. */
async function rpc(...calls) {
  const json = calls.map(([method, ...params], id) => ({jsonrpc: '2.0', id, method, params}));
  const responses = [await call('POST', `/v1/evm/${chain.name}`, {json})].flat();
  const failed = responses.find(response => response.error);
  if (failed) {
    throw new Problem(200, {detail: failed.error.message});
  }
  return responses.sort((a, b) => a.id - b.id).map(response => response.result);
}

function blockNumber(text) {
  if (!/^\d{1,15}$/.test(text)) {
    throw new Problem(0, {detail: 'Enter a block number, a hash or an address.'});
  }
  return Number(text);
}

const quantity = number => `0x${number.toString(16)}`;
const whole = hex => BigInt(hex).toLocaleString();
const time = block => localTime(block.timestamp * 1000);
const code = text => html`<code>${text}</code>`;
const short = hex => `${hex.slice(0, 10)}…${hex.slice(-4)}`;
const trimmed = word => quantity(BigInt(word));
const empty = text => html`<p class="empty">${text}</p>`;
const to = (parameters, text) => html`<a href=${link('chain', parameters)}>${text}</a>`;
const toAccount = (address, block, shown = String) => address && to({address, block}, code(shown(address)));
const outcome = receipt => Number(receipt.status) ? 'Succeeded' : html`<span class="problem">Failed</span>`;

/** Wei as ether, without rounding. */
function ether(wei) {
  const digits = BigInt(wei).toString().padStart(WEI_DIGITS + 1, '0');
  return `${digits.slice(0, -WEI_DIGITS)}${`.${digits.slice(-WEI_DIGITS)}`.replace(/\.?0*$/, '')} ether`;
}

function bytes(title, hex) {
  return hex === '0x' ? nothing : html`
    <h2>${title}, ${size(hex.length / 2 - 1)}</h2>
    <pre class="value" role="region" tabindex="0" aria-label=${title}>${hex}</pre>`;
}

/** Links to the same page at the neighbors of block `number`. */
function steps(number, head, parameters) {
  return html`
    ${number > 0 ? to({...parameters, block: number - 1}, 'Previous block') : nothing}
    ${number < head ? to({...parameters, block: number + 1}, 'Next block') : nothing}`;
}

async function readHead() {
  const [head] = await rpc(['eth_blockNumber']);
  return Number(head);
}

async function blocksPage(upTo) {
  const first = Math.min(await readHead(), upTo ? blockNumber(upTo) : Infinity);
  const numbers = Array.from({length: Math.min(BLOCKS_A_PAGE, first + 1)}, (_, i) => first - i);
  const blocks = await rpc(...numbers.map(number => ['eth_getBlockByNumber', quantity(number), false]));
  return html`
    ${table('Blocks', ['Number', 'Time', 'Transactions', 'Gas used', 'Hash'], blocks.filter(Boolean).map(each => [
      to({block: Number(each.number)}, Number(each.number)), time(each), each.transactions.length, whole(each.gasUsed), code(short(each.hash)),
    ]))}
    <div class="bar">
      ${upTo ? to({}, 'Newest blocks') : html`<button @click=${() => open({})}>Refresh</button>`}
      ${first >= BLOCKS_A_PAGE ? to({upTo: first - BLOCKS_A_PAGE}, 'Older blocks') : nothing}
    </div>`;
}

async function blockPage(text) {
  const number = blockNumber(text);
  const [block, head] = await rpc(['eth_getBlockByNumber', quantity(number), false], ['eth_blockNumber']);
  if (!block) {
    return empty('There is no such block.');
  }
  const [[receipts], caller] = await Promise.all([rpc(['eth_getBlockReceipts', block.number]), call('GET', '/v1/caller')]);
  const revision = Number(block.revision);
  return html`
    <h2>Block ${number}</h2>
    <div class="bar">${steps(number, Number(head))}</div>
    ${facts({
      'Time': time(block), 'Gas used': `${whole(block.gasUsed)} of ${whole(block.gasLimit)}`, 'Base fee': `${whole(block.baseFeePerGas)} wei`,
      'Revision': revision, 'Hash': code(block.hash),
    })}
    ${table('Transactions', ['Hash', 'From', 'To', 'Gas used', 'Logs', 'Outcome'], receipts.map(each => [
      to({transaction: each.transactionHash}, code(short(each.transactionHash))), toAccount(each.from, number, short),
      toAccount(each.to, number, short) ?? 'Contract creation', whole(each.gasUsed), each.logs.length, outcome(each),
    ]))}
    ${caller.actions.some(({action}) => action === 'operate') ? holdForm(number, revision) : nothing}`;
}

function holdForm(number, revision) {
  const hold = async ({ttl}) => {
    const {expiresAt} = await call('POST', '/v1/admin/holds', {json: {revision, ttl, label: `block ${number} of ${chain.name}`}});
    notify(`The state of block ${number} is held until ${localTime(expiresAt)}.`, 'Show holds', () => go('operate'));
  };
  return html`<form class="bar" @submit=${submit(hold)}>${holdTimeField()} <button>Hold this block</button></form>`;
}

async function transactionPage(hash) {
  const [sent, receipt] = await rpc(['eth_getTransactionByHash', hash], ['eth_getTransactionReceipt', hash]);
  if (!sent) {
    return empty('No block and no transaction has this hash.');
  }
  const block = receipt && Number(receipt.blockNumber);
  const lines = words => words.map(word => html`<div>${code(word)}</div>`);
  return html`
    <h2>Transaction ${code(sent.hash)}</h2>
    ${facts({
      'Outcome': receipt ? outcome(receipt) : 'Pending in the mempool', 'Block': receipt && to({block}, block),
      'From': toAccount(sent.from, block), 'To': toAccount(sent.to, block),
      'New contract': Number(receipt?.status) ? toAccount(receipt.contractAddress, block) : null,
      'Value': ether(sent.value), 'Nonce': whole(sent.nonce), 'Gas limit': whole(sent.gas), 'Gas used': receipt && whole(receipt.gasUsed),
      'Fee': receipt && ether(BigInt(receipt.gasUsed) * BigInt(receipt.effectiveGasPrice)),
    })}
    ${receipt ? table('Logs', ['Index', 'Contract', 'Topics', 'Data'], receipt.logs.map(each => [
      Number(each.logIndex), toAccount(each.address, block, short), lines(each.topics.map(trimmed)), lines(each.data.slice(2).match(/.{1,64}/g) ?? []),
    ])) : nothing}
    ${bytes('Input', sent.input)}`;
}

async function accountPage(address, block, slot) {
  const head = await readHead();
  const number = block ? blockNumber(block) : head;
  return html`
    <h2>Account ${code(address)}</h2>
    <form class="bar" @submit=${submit(fields => go('chain', {address, slot, ...fields}))}>
      <label>After block <input name="block" type="number" min="0" .value=${String(number)}></label>
      <button>Show</button>
      ${steps(number, head, {address, slot})}
    </form>
    ${number < head ? html`
      <p class="past">Viewing the past: ${to({block: number}, `block ${number}`)} of ${head}. ${to({address, slot}, 'Back to now')}</p>` : nothing}
    ${number > head ? empty('There is no such block.') : await state(address, number, slot).catch(missingState)}`;
}

async function state(address, block, slot = '0x0') {
  const at = [address, quantity(block)];
  const [balance, nonce, program, {slots, next}] = await rpc(
    ['eth_getBalance', ...at], ['eth_getTransactionCount', ...at], ['eth_getCode', ...at], ['varve_getStorage', ...at, slot, quantity(SLOTS_A_PAGE)]);
  return html`
    ${facts({'Balance': ether(balance), 'Nonce': whole(nonce)})}
    ${table('Storage', ['Slot', 'Value', 'Decimal'], slots.map(each => [
      code(trimmed(each.slot)), code(trimmed(each.value)), BigInt(each.value) < 2n ** 128n ? whole(each.value) : null,
    ]))}
    ${next ? html`<div class="bar">${to({address, block, slot: next}, 'More slots')}</div>` : nothing}
    ${bytes('Code', program)}`;
}

function missingState(problem) {
  if (!/missing state/i.test(problem.message)) {
    throw problem;
  }
  return empty('Prune has removed the state of this block. Its transactions and receipts remain.');
}

async function search({query}) {
  const text = query.trim();
  if (/^0x[\da-f]{40}$/i.test(text)) {
    go('chain', {address: text});
  } else if (/^0x[\da-f]{64}$/i.test(text)) {
    const [block] = await rpc(['eth_getBlockByHash', text, false]);
    go('chain', block ? {block: Number(block.number)} : {transaction: text});
  } else {
    go('chain', {block: blockNumber(text)});
  }
}

export function template() {
  return html`
    <div class="chain">
      <h1>Chain</h1>
      ${chain ? html`
        <p class="note">${chain.name}, chain id ${Number(chain.chainId)}, fork ${chain.fork}${chain.dev ? ', development chain' : ''}</p>
        <form class="bar" role="search" @submit=${submit(search)}>
          <label>Block number, hash or address <input name="query" type="search" size="46" required autocomplete="off" spellcheck="false"></label>
          <button>Find</button>
        </form>` : nothing}
      ${page}
    </div>`;
}
