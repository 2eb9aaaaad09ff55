// Calls the API with node-consul. The argument is the port on 127.0.0.1.
const assert = require("node:assert/strict");
const Consul = require("consul");

async function main() {
  // The client adds its defaults to every request.
  const defaults = { dc: "dc1", wait: "30s", consistent: true };
  const consul = new Consul({ host: "127.0.0.1", port: process.argv[2], defaults });
  const { agent, catalog, health, kv } = consul;

  assert.equal((await agent.self()).Config.NodeName, "first");
  assert.equal((await agent.members()).length, 2);
  assert.ok(await consul.status.leader());
  assert.deepEqual(await catalog.datacenters(), ["dc1"]);

  await agent.service.register({ name: "web", port: 80, tags: ["v1"], check: { ttl: "10m" } });
  await agent.check.register({ name: "disk", ttl: "10m", status: "passing" });
  await agent.check.pass({ id: "service:web", note: "100 % ready" });
  assert.equal((await agent.check.list())["service:web"].Output, "100 % ready");
  assert.equal((await agent.service.list()).web.Port, 80);

  const watch = consul.watch({ method: health.service, options: { service: "web", passing: true } });
  const count = (wanted) =>
    new Promise((resolve, reject) => {
      watch.on("change", (instances) => instances.length === wanted && resolve());
      watch.on("error", reject);
    });
  await count(1);
  assert.equal((await catalog.service.nodes({ service: "web", tag: "v1" }))[0].ServicePort, 80);
  assert.equal((await health.checks("web"))[0].Status, "passing");
  await Promise.all([count(0), agent.service.maintenance({ id: "web", enable: true })]);
  watch.end();

  await kv.set({ key: "node/a", value: "1", flags: 7 });
  await consul.transaction.create([{ KV: { Verb: "set", Key: "node/b/c", Value: "Mg==" } }]);
  assert.equal((await kv.get("node/b/c")).Value, "2");
  assert.deepEqual(await kv.keys({ key: "node/", separator: "/" }), ["node/a", "node/b/"]);
  await kv.del({ key: "node/", recurse: true });
  assert.equal(await kv.get("node/a"), undefined);
  assert.deepEqual(await consul.session.list(), []);
  await agent.service.deregister("web");
  console.log("done");
}

main();
