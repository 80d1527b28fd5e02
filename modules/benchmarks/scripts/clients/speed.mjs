// Compares the TypeScript client with bare fetch, in turns, and counts the records that PUTS puts leave.
// Copy this file into a project in which the package is installed.
//
//   VARVE_URL=http://127.0.0.1:8080 node speed.mjs PUTS

import { Client } from 'varve';

const [url, value, rounds] = [process.env.VARVE_URL, 'v'.repeat(100), 9];
const median = (numbers) => numbers.toSorted((a, b) => a - b)[numbers.length >> 1];

async function rate(call, tasks, calls = 1600) {
  const repeat = async () => {
    for (let number = 0; number < calls / tasks; number++) await call(`typescript/${number % 1000}`);
  };
  const start = performance.now();
  await Promise.all(Array.from({ length: tasks }, repeat));
  return (1000 * calls) / (performance.now() - start);
}

async function compare(name, tasks, own, bare) {
  const rates = [];
  while (rates.length < rounds) rates.push([await rate(own, tasks), await rate(bare, tasks)]);
  const ratio = median(rates.map(([mine, theirs]) => mine / theirs));
  console.log(`${name}, ${tasks} at a time: ${median(rates.map(([mine]) => mine)).toFixed(0)}/s, ${ratio.toFixed(2)} of bare`);
}

async function records() {
  const { tables } = await (await fetch(`${url}/v1/status`)).json();
  return tables.filter(({ name }) => /^(client_slots|idempotency_records)$/.test(name)).reduce((sum, { used }) => sum + used, 0);
}

const client = new Client();
await rate((key) => client.put(key, value), 32, Number(process.argv[2]));
for (const tasks of [1, 32]) {
  const bare = (init) => async (key) => (await fetch(`${url}/v1/kv/${key}`, init)).text();
  await compare('put', tasks, (key) => client.put(key, value), bare({ method: 'PUT', body: value }));
  await compare('get', tasks, async (key) => (await client.get(key)).text(), bare());
}
console.log(`${await records()} records on the server`);
