// Controls the three nodes of serve_nodes.py, and fills them with sample data.

import { setTimeout as pause } from "node:timers/promises";

/** @type {{ control: string, tokens: { admin: string, shop: string }, nodes: Record<"ams" | "fra" | "lon", NodeDescription> }} */
const CLUSTER = JSON.parse(String(process.env.CLUSTER));

/** @typedef {{ name: string, url: string, directory: string, isOpen: boolean }} NodeDescription */

export const TIMEOUT_MS = 90_000;
export const TOKENS = CLUSTER.tokens;

/**
 * Polls until `condition` returns a true value. An exception counts as false until the timeout.
 * @param {() => unknown} condition
 */
export async function until(condition) {
  const deadline = performance.now() + TIMEOUT_MS;
  for (let cause; ; await pause(100)) {
    try {
      if (await condition()) return;
    } catch (thrown) {
      cause = thrown;
    }
    if (performance.now() > deadline) throw new Error(`timed out waiting for ${condition}`, { cause });
  }
}

export class TestNode {
  /** @param {NodeDescription} description */
  constructor({ name, url, directory, isOpen }) {
    this.name = name;
    this.url = url;
    this.directory = directory;
    this.isOpen = isOpen;
  }

  /**
   * Writes the configuration, which a running node reloads.
   * @param {{ peer?: TestNode, tokens?: Record<string, string> }} options
   */
  configure({ peer, tokens = TOKENS }) {
    return this.#call("configure", peer ? [peer.name] : [], this.isOpen ? {} : tokens);
  }

  async start() {
    await this.#call("start");
    await until(async () => (await this.query("SELECT 1")) && this.consul("GET", "status/leader"));
  }

  kill() {
    return this.#call("kill");
  }

  /**
   * @param {string} action
   * @param {unknown[]} parameters
   */
  async #call(action, ...parameters) {
    const url = `${CLUSTER.control}/${this.name}/${action}`;
    const response = await fetch(url, { method: "POST", body: JSON.stringify(parameters) });
    const content = await response.text();
    if (!response.ok) throw new Error(`${action} on ${this.name}: ${content}`);
    return content || "OK";
  }

  /** @param {string} sql */
  query(sql) {
    return this.#call("post", "/v1/queries", sql);
  }

  /** @param {(string | [string, unknown[]])[]} statements */
  write(...statements) {
    return this.#call("post", "/v1/transactions", statements);
  }

  /**
   * @param {string} method
   * @param {string} path
   * @param {unknown} [body]
   */
  consul(method, path, body) {
    return this.#call("consul", method, `/v1/${path}`, body);
  }

  /**
   * Registers an instance with a check that keeps the status that {@link setHealth} gives it.
   * @param {string} service
   * @param {string} id
   * @param {string} address
   * @param {string[]} tags
   */
  register(service, id, address, tags) {
    const [host, port] = address.split(":");
    const check = { CheckID: id, Name: "Readiness", TTL: "1h", Status: "passing" };
    return this.consul("PUT", "agent/service/register", {
      Name: service,
      ID: id,
      Address: host,
      Port: Number(port),
      Tags: tags,
      Meta: { version: "1.4" },
      Check: check,
    });
  }

  /**
   * @param {string} id
   * @param {string} status
   * @param {string} output
   */
  setHealth(id, status, output) {
    return this.consul("PUT", `agent/check/update/${id}`, { Status: status, Output: output });
  }
}

export function createCluster() {
  const ams = new TestNode(CLUSTER.nodes.ams);
  const fra = new TestNode(CLUSTER.nodes.fra);
  const lon = new TestNode(CLUSTER.nodes.lon);
  const nodes = [ams, fra, lon];

  /** Starts `lon` apart from the others, so that their writes conflict. */
  const start = async () => {
    await ams.configure({});
    await fra.configure({ peer: ams });
    await lon.configure({});
    await Promise.all(nodes.map((node) => node.start()));
    await ams.write("INSERT INTO customers VALUES (1, 'Ada', 'ada@example.com')");
    await lon.write("INSERT INTO customers VALUES (2, 'Ada L.', 'ada@example.com')");
    await lon.configure({ peer: ams });
    await ams.write(`INSERT INTO orders
      SELECT value, json_array('Ada', 'Grace', 'Edsger', 'Barbara', 'Leslie') ->> (value % 5),
        json_array('Copper kettle', 'Brass lamp', 'Bronze bell') ->> (value % 3), value * 7.5, 'open'
      FROM generate_series(1, 120)`);
    for (const [i, node] of nodes.entries()) {
      await node.register("web", `web-${i + 1}`, `10.0.${i + 1}.10:8080`, ["http", i === 2 ? "canary" : "stable"]);
      await node.register("checkout", `checkout-${i + 1}`, `10.0.${i + 1}.20:9000`, ["grpc"]);
    }
    await ams.register("cache", "cache-1", "10.0.1.30:6379", ["primary"]);
    await fra.setHealth("web-2", "critical", "GET http://10.0.2.10:8080/health: 503 Service Unavailable");
    await lon.setHealth("checkout-3", "warning", "Payment provider responds in 2.4 s");
    const counts = `SELECT ${["discovery_instances", "customers", "orders"].map((table) => `(SELECT count(*) FROM ${table})`)}`;
    for (const node of nodes) {
      await until(async () => (await node.query(counts)).includes("[7,2,120]"));
    }
  };
  return { ams, fra, lon, start };
}
