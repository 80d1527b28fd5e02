// node differential.js COUNT SEED
// Runs the same random transactions on a new chain of Varve and on Hardhat, whose machine is revm.
import assert from 'node:assert/strict';
import hre from 'hardhat';
import { url } from './common.js';
import { SLOTS } from './programs.js';
import { Random } from './random.js';
import { Transactions } from './transactions.js';

const [count, seed] = process.argv.slice(2).map(Number);
const TRACE_EVERY = 10;
const hardhat = (method, ...params) => hre.network.provider.request({ method, params });
const only = (object, names) => Object.fromEntries(names.map((name) => [name, object[name]]));

/** Sends a batch of calls, each an array of a method and its parameters. */
async function varve(...calls) {
  const batch = calls.map(([method, ...params], id) => ({ jsonrpc: '2.0', id, method, params }));
  const headers = { 'Content-Type': 'application/json' };
  const response = await fetch(url, { method: 'POST', headers, body: JSON.stringify(batch) });
  return (await response.json()).map(({ error, result }) => assert.ifError(error) ?? result);
}

/** Unlike geth, Hardhat omits a STOP that begins a trace, and adds one for empty init code. */
const isDisputedStop = ({ op, pc }, before) =>
  op === 'STOP' && pc === 0 && (!before || before.op.startsWith('CREATE'));

/** Returns the parts of an answer that do not depend on the hash of a block. */
function comparable(method, answer) {
  switch (method) {
    case 'eth_getTransactionReceipt':
      return {
        ...only(answer, ['status', 'gasUsed', 'effectiveGasPrice', 'type', 'from', 'to']),
        logs: answer.logs.map((log) => only(log, ['address', 'topics', 'data', 'logIndex'])),
        contractAddress: answer.status === '0x1' ? answer.contractAddress : null,
      };
    case 'eth_getBlockByNumber':
      return only(answer, ['number', 'gasUsed', 'transactionsRoot', 'receiptsRoot', 'logsBloom']);
    case 'debug_traceTransaction':
      return answer.structLogs
        .filter((step, index, steps) => !isDisputedStop(step, steps[index - 1]))
        .map((step) => only(step, ['pc', 'gas', 'depth']));
    default:
      return answer;
  }
}

/** Makes the calls on both chains, and returns the answers, which must be equal. */
async function both(...calls) {
  const answers = await varve(...calls);
  for (const [index, call] of calls.entries()) {
    const labeled = (answer) => ({ call, answer: comparable(call[0], answer) });
    assert.deepEqual(labeled(answers[index]), labeled(await hardhat(...call)));
  }
  return answers;
}

/** Compares an account, with the slots that the random programs use. */
async function compareAccount(address) {
  await both(
    ['eth_getBalance', address, 'latest'],
    ['eth_getTransactionCount', address, 'latest'],
    ['eth_getCode', address, 'latest'],
    ...Array.from({ length: SLOTS }, (_, slot) => ['eth_getStorageAt', address, `0x${slot}`, 'latest']),
  );
}

async function compareAllSlots(address) {
  for (let from = '0x0'; from; ) {
    const [{ slots, next }] = await varve(['varve_getStorage', address, 'latest', from, 100]);
    for (const { slot, value } of slots) {
      assert.equal(value, await hardhat('eth_getStorageAt', address, slot), `${address} ${slot}`);
    }
    from = next;
  }
}

/** Mines a transaction on Varve, and then on Hardhat in a block with the same context. */
async function mine(raw) {
  const [hash] = await varve(['eth_sendRawTransaction', raw]);
  const head = ['eth_getBlockByNumber', 'latest', false];
  const [block] = await varve(head);
  await hardhat('evm_setNextBlockTimestamp', block.timestamp);
  await hardhat('hardhat_setNextBlockBaseFeePerGas', block.baseFeePerGas);
  await hardhat('hardhat_setPrevRandao', block.mixHash);
  await hardhat('eth_sendRawTransaction', raw);
  return (await both(['eth_getTransactionReceipt', hash], head))[0];
}

/** Prints the first step of a transaction that leaves different stacks or gas on the two chains. */
async function printFirstDifference(hash) {
  const call = ['debug_traceTransaction', hash, { disableMemory: true, disableStorage: true }];
  const traces = [...(await varve(call)), await hardhat(...call)];
  const [ours, theirs] = traces.map(({ structLogs }) => structLogs);
  const state = (step) => `${step?.gas} ${step?.stack.map((word) => word.replace(/^(0x)?0*/, ''))}`;
  const at = ours.findIndex((step, index) => state(step) !== state(theirs[index]));
  console.error({ step: ours[at - 1], varve: ours[at], hardhat: theirs[at] });
}

const nonceOf = async (address) => Number(await hardhat('eth_getTransactionCount', address));
const transactions = new Transactions(new Random(seed), nonceOf);
const accounts = new Set([await hardhat('eth_coinbase'), ...(await hardhat('eth_accounts'))]);
const outcomes = {};
for (let number = 1; number <= count; number++) {
  const { kind, raw } = await transactions.next();
  try {
    const { status, to, contractAddress, logs, transactionHash } = await mine(raw);
    for (const address of new Set([to, contractAddress, ...logs.map((log) => log.address)])) {
      if (address) {
        accounts.add(address);
        await compareAccount(address);
      }
    }
    if (number % TRACE_EVERY === 0) {
      const brief = { disableStack: true, disableMemory: true, disableStorage: true };
      await both(['debug_traceTransaction', transactionHash, brief]);
    }
    const outcome = `${kind} ${status === '0x1' ? 'succeeded' : 'failed'}`;
    outcomes[outcome] = (outcomes[outcome] ?? 0) + 1;
  } catch (error) {
    console.error(`Transaction ${number} of seed ${seed} (${kind}): ${raw}`);
    await printFirstDifference(hre.ethers.keccak256(raw)).catch(console.error);
    throw error;
  }
}
for (const address of accounts) {
  await compareAccount(address);
  await compareAllSlots(address);
}
console.log(outcomes);
console.log(`${count} transactions and ${accounts.size} accounts are equal.`);
