// Uses viem's test actions, and prints what it sees. The output must be the same for Varve and anvil.
import { readFileSync } from 'node:fs';
import { createTestClient, http, parseEther, publicActions, walletActions, webSocket } from 'viem';
import { foundry } from 'viem/chains';

const url = process.env.VARVE_RPC_URL;
const connect = (transport) =>
  createTestClient({ mode: 'anvil', chain: foundry, transport, cacheTime: 0, pollingInterval: 20 })
    .extend(publicActions)
    .extend(walletActions);
const client = connect(http(url));
const coin = JSON.parse(readFileSync('artifacts/contracts/Grant.sol/Coin.json'));
const show = (name, value) =>
  console.log(name, JSON.stringify(value, (_, item) => (typeof item === 'bigint' ? `${item}` : item)));
const mined = async (hash) => client.waitForTransactionReceipt({ hash: await hash });
const fails = (call) => call.then(() => false, () => true);
const head = () => client.getBlock();

const [ann, ben] = await client.getAddresses();
const stranger = `0x${'56'.repeat(20)}`;
const { contractAddress: address } = await mined(client.deployContract({ ...coin, account: ann, args: [ann] }));
const read = (functionName, ...args) => client.readContract({ ...coin, address, functionName, args });
const mint = (amount) => client.writeContract({ ...coin, address, account: ann, functionName: 'mint', args: [ben, amount] });
show('token', address);

// Accounts
await client.setBalance({ address: stranger, value: parseEther('1') });
await client.addBalance({ address: stranger, value: 1n });
await client.setNonce({ address: stranger, nonce: 7 });
await client.setCode({ address: stranger, bytecode: '0x5f545f5260205ff3' });
await client.setStorageAt({ address: stranger, index: 0, value: `0x${'2a'.padStart(64, '0')}` });
show('account', [
  await client.getBalance({ address: stranger }),
  await client.getTransactionCount({ address: stranger }),
  await client.call({ to: stranger }),
  await client.getBlockNumber(),
]);
await client.request({ method: 'anvil_dealERC20', params: [stranger, address, '0x64'] });
show('dealt', await read('balanceOf', stranger));

// Impersonation
const pay = (account) => client.sendTransaction({ account, to: ben, value: 1n });
show('unknown sender fails', await fails(pay(stranger)));
await client.impersonateAccount({ address: stranger });
const { from, nonce } = await client.getTransaction({ hash: (await mined(pay(stranger))).transactionHash });
show('impersonated', [from, nonce]);
await client.stopImpersonatingAccount({ address: stranger });
show('stopped', await fails(pay(stranger)));
show('unsigned', (await mined(client.sendUnsignedTransaction({ from: stranger, to: ben }))).status);

// Time and headers
await client.setNextBlockTimestamp({ timestamp: 2_000_000_000n });
await client.setCoinbase({ address: stranger });
await client.setBlockGasLimit({ gasLimit: 20_000_000n });
await client.setNextBlockBaseFeePerGas({ baseFeePerGas: 5n });
await client.mine({ blocks: 1 });
const { timestamp, miner, gasLimit, baseFeePerGas } = await head();
show('header', [timestamp, miner, gasLimit, baseFeePerGas]);
await client.setBlockTimestampInterval({ interval: 12 });
await client.mine({ blocks: 3 });
show('three blocks', [(await head()).number, (await head()).timestamp]);
await client.removeBlockTimestampInterval();
await client.increaseTime({ seconds: 86_400 });
await client.mine({ blocks: 1 });
show('hours later', Math.round(Number((await head()).timestamp - timestamp) / 3600));

// The mempool
const id = await client.snapshot();
await client.setAutomine(false);
show('automine', await client.getAutomine());
await mint(5n);
const burn = { ...coin, address, account: ben, functionName: 'transfer', args: [ann, 5n] };
show('estimates', [
  await fails(client.estimateContractGas({ ...burn, blockTag: 'latest' })),
  await fails(client.estimateContractGas({ ...burn, blockTag: 'pending' })),
]);
await client.sendTransaction({ account: ben, to: ann, nonce: 9, gas: 21_000n });
show('pool', [await client.getTxpoolStatus(), Object.keys((await client.getTxpoolContent()).queued)]);
show('pending block', (await client.getBlock({ blockTag: 'pending' })).transactions.length);
await client.dropTransaction({ hash: await client.sendTransaction({ account: ben, to: ann, nonce: 0, gas: 21_000n }) });
await client.mine({ blocks: 1 });
show('mined', [await client.getTxpoolStatus(), await read('balanceOf', ben), await client.getTransactionCount({ address: ben })]);
await client.revert({ id });
show('reverted', [await client.getBlockNumber(), await read('balanceOf', ben), await client.getAutomine()]);

// Subscriptions, and empty blocks at an interval
const socket = connect(webSocket(url.replace('http', 'ws')));
const subscribe = async (...params) => {
  const { promise: first, resolve } = Promise.withResolvers();
  await socket.transport.subscribe({ params, onData: ({ result }) => resolve(result) });
  return { first };
};
const heads = await subscribe('newHeads');
const before = await client.getBlockNumber();
await client.setIntervalMining({ interval: 1 });
show('next head', BigInt((await heads.first).number) - before);
await client.setAutomine(true);
const [logs, transactions] = [await subscribe('logs', { address }), await subscribe('newPendingTransactions')];
const hash = await mint(3n);
const { data, topics } = await logs.first;
show('subscribed', [data, topics, (await transactions.first) === hash]);
(await socket.transport.getRpcClient()).close();

// Signatures and simulations
const types = {
  Order: [{ name: 'lines', type: 'Line[]' }, { name: 'tags', type: 'bytes2[2]' }, { name: 'note', type: 'string' }],
  Line: [{ name: 'change', type: 'int64' }, { name: 'data', type: 'bytes' }, { name: 'paid', type: 'bool' }],
};
const message = { lines: [{ change: -5n, data: '0x01', paid: true }], tags: ['0x0102', '0x0304'], note: 'ü' };
show('typed data', await client.signTypedData({ account: ben, domain: { name: 'Shop', chainId: 1 }, types, primaryType: 'Order', message }));
const fees = { maxFeePerGas: 10n ** 10n, maxPriorityFeePerGas: 1n };
const signed = await client.signTransaction({ account: ben, to: ann, nonce: 0, gas: 21_000n, ...fees });
show('signed', [signed, (await client.sendRawTransactionSync({ serializedTransaction: signed })).status]);
const [block] = await client.simulateBlocks({
  blocks: [{ calls: [{ ...burn, to: address, args: [ann, 3n] }, { ...burn, to: address }] }],
});
show('simulated', block.calls.map((call) => [call.status, call.gasUsed, call.logs?.length ?? 0]));
