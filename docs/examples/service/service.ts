import { setTimeout } from 'node:timers/promises';
import { Client, RejectedError } from 'varve';

using client = new Client();

await using fee = await client.configuration('pay/billing/', (entries) => {
  const value = Number(entries.get('fee')?.text());
  if (!Number.isInteger(value) || value < 1) throw new RejectedError('The fee must be positive.');
  return value;
});

async function report() {
  for (;;) {
    await setTimeout(1000);
    await using lock = await client.lock('pay/report');
    const value = ((await client.get('pay/reports'))?.json<number>() ?? 0) + 1;
    await client.commit([{ put: 'pay/reports', value }], { when: [lock.fence], message: 'typescript' });
  }
}

await Promise.all([
  report(),
  client.work('pay/orders', (job, tx) => tx.add(`pay/fees/${job.text()}/typescript`, fee.current), {
    concurrency: 2,
  }),
]);
