// Runs npm's etcd3 against the server at ETCD_ADDRESS.
import assert from "node:assert/strict";
import { once } from "node:events";
import { after, test } from "node:test";
import etcd3 from "etcd3";

const connection = new etcd3.Etcd3({ hosts: process.env.ETCD_ADDRESS });
const client = connection.namespace("npm/");
after(() => connection.close());

test("puts, reads, sorts and deletes keys", async () => {
  await client.put("kv/a").value("2");
  await client.put("kv/b").value(Buffer.from([0xff, 0]));
  await client.put("kv/a").touch();
  assert.equal(await client.get("kv/a").number(), 2);
  assert.deepEqual(await client.get("kv/b").buffer(), Buffer.from([0xff, 0]));
  assert.deepEqual(await client.getAll().prefix("kv/").sort("Mod", "Ascend").keys(), ["kv/b", "kv/a"]);
  assert.equal((await client.delete().prefix("kv/")).deleted, "2");
});

test("recognizes errors", async () => {
  await assert.rejects(client.put("k").value("v").lease("12345").exec(), etcd3.EtcdLeaseInvalidError);
});

test("counts in concurrent software transactions", async () => {
  const increment = () =>
    client.stm({ retries: 100 }).transact(async (tx) => tx.put("count").value(((await tx.get("count").number()) ?? 0) + 1));
  await Promise.all(Array.from({ length: 8 }, increment));
  assert.equal(await client.get("count").number(), 8);
});

test("watches several keys on one stream", async () => {
  const watchers = await Promise.all(["w/1", "w/2", "w/3"].map((key) => client.watch().key(key).withPreviousKV().create()));
  await watchers[0].cancel();
  const events = Promise.all([once(watchers[1], "put"), once(watchers[2], "delete")]);
  await client.put("w/3").value("old");
  await client.put("w/2").value("new");
  await client.delete().key("w/3");
  const [[put], [, deleted]] = await events;
  assert.deepEqual([put.value.toString(), deleted.value.toString()], ["new", "old"]);
  await Promise.all(watchers.slice(1).map((watcher) => watcher.cancel()));
});

test("renews and revokes a lease", async () => {
  const lease = client.lease(600);
  await lease.put("leased").value("v");
  assert.equal((await lease.keepaliveOnce()).TTL, "600");
  await lease.revoke();
  assert.equal(await client.get("leased").string(), null);
});

test("locks", async () => {
  const held = await client.lock("lock").ttl(600).acquire();
  await assert.rejects(client.lock("lock").acquire(), etcd3.EtcdLockFailedError);
  await held.release();
  assert.equal(await client.lock("lock").do(() => "done"), "done");
});

test("elects the second candidate when the first resigns", async () => {
  const election = client.election("election", 600);
  const first = await election.campaign("first").wait();
  const second = election.campaign("second");
  const elected = second.wait();
  const observer = await election.observe();
  assert.equal(observer.leader(), "first");
  await first.resign();
  await elected;
  while (observer.leader() !== "second") {
    await once(observer, "change");
  }
  await observer.cancel();
  await second.resign();
});
