// The part of features.py for the TypeScript client. Prints a name and its seconds in each line.

import { Client } from 'varve';

const [keys, before, after] = process.argv.slice(2).map(Number);
const VALUE = 'v'.repeat(100);
const names = Array.from({ length: keys / 10 }, (_, n) => `own/${(n * 7919) % (keys / 10)}`);
const few = names.slice(0, keys / 100);

async function timed(name, work) {
  const began = performance.now();
  const result = await work();
  console.log(`${name}\t${(performance.now() - began) / 1000}`);
  return result;
}

async function find(items, isWanted) {
  for await (const item of await items) if (isWanted(item)) return item;
}
const drain = (items) => find(items, () => false);
const first = (items) => find(items, () => true);

using client = new Client();
await client.get('connected');

await timed('scan', () => drain(client.scan({ prefix: 'data/' })));
await timed('scan of the past', () => drain(client.scan({ prefix: 'data/', at: before })));
await timed('diff', () => drain(client.diff({ prefix: 'data/', since: before })));
await timed('watch from the past', () =>
  find(client.watch({ prefix: 'data/', after: before }), (commit) => commit.revision === after),
);
await timed('bulk load', () => client.bulkLoad(names.map((put) => ({ put, value: VALUE }))));
const { revision: loaded } = await timed('watch with a snapshot', () =>
  first(client.watch({ prefix: 'own/', snapshot: true })),
);
await timed('configuration', async () => {
  await using configuration = await client.configuration('own/', (entries) => entries.size);
  return configuration.current;
});
await timed('transaction of puts', () =>
  client.transact((tx) => {
    for (const name of names) tx.put(name, 'w');
  }),
);
await timed('watch of that commit', () => first(client.watch({ prefix: 'own/', after: loaded })));
await timed('revert', () => client.revert('own/', loaded));
await timed('transaction of updates', () =>
  client.transact(async (tx) => {
    for (const name of few) tx.put(name, `${(await tx.get(name)).text()}w`);
  }),
);
await timed('large value', async () => {
  await client.put('own/large', 'v'.repeat(4 * keys));
  await client.get('own/large');
});
await timed('jobs', async () => {
  await client.commit(few.map(() => ({ enqueue: 'own', value: VALUE })));
  const [seen, stop] = [new Set(), new AbortController()];
  const handle = (job) => {
    if (seen.add(job.id).size === few.length) stop.abort();
  };
  await client.work('own', handle, { concurrency: 8, signal: stop.signal });
});
await client.deleteRange({ prefix: 'own/' });
