// Starts three nodes with service discovery on loopback, and fills them with sample data.

import { execFileSync, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { request as httpRequest } from "node:http";
import { request as httpsRequest } from "node:https";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";

export const TIMEOUT_MS = 90_000;
export const TOKENS = { admin: "admin-".repeat(6), shop: "shop-".repeat(7) };

const SCHEMA = `
CREATE TABLE customers (id INTEGER NOT NULL PRIMARY KEY, name TEXT NOT NULL DEFAULT '', email TEXT UNIQUE);
CREATE TABLE orders (
  id INTEGER NOT NULL PRIMARY KEY,
  customer TEXT NOT NULL DEFAULT '',
  item TEXT NOT NULL DEFAULT '',
  total REAL NOT NULL DEFAULT 0,
  status TEXT NOT NULL DEFAULT 'open'
);
CREATE INDEX orders_by_status ON orders (status);
CREATE TABLE notes (topic TEXT NOT NULL, code BLOB NOT NULL, body, PRIMARY KEY (topic, code));
CREATE TABLE events (id INTEGER NOT NULL PRIMARY KEY, kind TEXT);
`;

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

/** Finds distinct free ports. They are released together, just before the nodes start. */
async function freePorts() {
  const tcp = Array.from({ length: 6 }, () => createServer().listen(0, "127.0.0.1"));
  const udp = Array.from({ length: 3 }, () => createSocket("udp4").bind(0, "127.0.0.1"));
  const sockets = [...tcp, ...udp];
  await Promise.all(sockets.map((socket) => once(socket, "listening")));
  const ports = sockets.map((socket) => /** @type {import("node:net").AddressInfo} */ (socket.address()).port);
  await Promise.all(sockets.map((socket) => once(socket.close(), "close")));
  return ports;
}

export class TestNode {
  /** @type {import("node:child_process").ChildProcess | undefined} */
  #process;

  /**
   * @param {string} root
   * @param {string} name
   * @param {(number | undefined)[]} ports of the API, the Consul API and gossip
   * @param {{ isOpen?: boolean, usesTls?: boolean }} options
   */
  constructor(root, name, [api, consul, gossip], { isOpen = false, usesTls = false }) {
    this.name = name;
    this.directory = join(root, name);
    this.url = `${usesTls ? "https" : "http"}://127.0.0.1:${api}`;
    this.consulUrl = `http://127.0.0.1:${consul}`;
    this.gossip = `127.0.0.1:${gossip}`;
    this.isOpen = isOpen;
    this.usesTls = usesTls;
    mkdirSync(join(this.directory, "services"), { recursive: true });
    writeFileSync(join(this.directory, "schema.sql"), SCHEMA);
    if (usesTls) {
      const command = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout api.key -out api.pem";
      const subject = "-subj /CN=test -addext subjectAltName=IP:127.0.0.1";
      execFileSync("openssl", `${command} ${subject}`.split(" "), { cwd: this.directory, stdio: "pipe" });
    }
  }

  /**
   * Writes the configuration, which a running node reloads.
   * @param {{ peer?: TestNode, tokens?: Record<string, string> }} options
   */
  configure({ peer, tokens = TOKENS }) {
    const users = Object.entries(tokens).map(
      ([name, token]) => `[[access.users]]
        name = "${name}"
        tokens = ["sha256:${createHash("sha256").update(token).digest("hex")}"]
        ${name === "admin" ? 'role = "admin"' : 'role = "read"\nread = ["orders"]'}`,
    );
    writeFileSync(
      join(this.directory, "config.toml"),
      `paths.relative_to = "file"
      db = { path = "state.db", schema_paths = ["schema.sql"] }
      admin.uds_path = "admin.sock"
      api.bind_addr = "${new URL(this.url).host}"
      ${this.usesTls ? 'api.tls = { cert_file = "api.pem", key_file = "api.key" }' : ""}
      gossip = { bind_addr = "${this.gossip}", plaintext = true, bootstrap = [${peer ? `"${peer.gossip}"` : ""}] }
      discovery = { node_name = "${this.name}", dns_addr = [], service_paths = ["services"], consul_api_addr = "${new URL(this.consulUrl).host}" }
      ${this.isOpen ? "" : users.join("\n")}`,
    );
  }

  async start() {
    const log = join(this.directory, "node.log");
    const output = openSync(log, "a");
    this.#process = spawn(String(process.env.VERDIGRIS), ["agent", "--config", "config.toml"], {
      cwd: this.directory,
      stdio: ["ignore", output, output],
    });
    const hasExited = () => this.#process?.exitCode !== null;
    await until(async () => hasExited() || ((await this.query("SELECT 1")) && this.consul("GET", "status/leader")));
    if (hasExited()) throw new Error(`${this.name} did not start:\n${readFileSync(log, "utf8")}`);
  }

  async kill() {
    const running = this.#process;
    this.#process = undefined;
    if (running?.kill("SIGKILL")) await once(running, "exit");
  }

  /**
   * @param {string} method
   * @param {string} url
   * @param {unknown} body
   */
  async #send(method, url, body) {
    const headers = {
      "content-type": "application/json",
      ...(this.isOpen ? {} : { authorization: `Bearer ${TOKENS.admin}` }),
    };
    const request = url.startsWith("https")
      ? httpsRequest(url, { method, headers, agent: false, ca: readFileSync(join(this.directory, "api.pem")) })
      : httpRequest(url, { method, headers, agent: false });
    const [response] = await once(request.end(JSON.stringify(body)), "response");
    const content = await text(response);
    if (response.statusCode !== 200) throw new Error(`${url}: ${response.statusCode} ${content}`);
    return content || "OK";
  }

  /** @param {string} sql */
  query(sql) {
    return this.#send("POST", `${this.url}/v1/queries`, sql);
  }

  /** @param {(string | [string, unknown[]])[]} statements */
  write(...statements) {
    return this.#send("POST", `${this.url}/v1/transactions`, statements);
  }

  /**
   * @param {string} method
   * @param {string} path
   * @param {unknown} [body]
   */
  consul(method, path, body) {
    return this.#send(method, `${this.consulUrl}/v1/${path}`, body);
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

/** The node `ams` requires a token, `fra` requires none, and `lon` requires a token and TLS. */
export async function createCluster() {
  const root = mkdtempSync(join(tmpdir(), "console-"));
  const ports = await freePorts();
  /** @param {number} i */
  const portsOf = (i) => [ports[i], ports[3 + i], ports[6 + i]];
  const ams = new TestNode(root, "ams", portsOf(0), {});
  const fra = new TestNode(root, "fra", portsOf(1), { isOpen: true });
  const lon = new TestNode(root, "lon", portsOf(2), { usesTls: true });
  const nodes = [ams, fra, lon];

  /** Starts `lon` apart from the others, so that their writes conflict. */
  const start = async () => {
    ams.configure({});
    fra.configure({ peer: ams });
    lon.configure({});
    await Promise.all(nodes.map((node) => node.start()));
    await ams.write("INSERT INTO customers VALUES (1, 'Ada', 'ada@example.com')");
    await lon.write("INSERT INTO customers VALUES (2, 'Ada L.', 'ada@example.com')");
    lon.configure({ peer: ams });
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
  const stop = async () => {
    await Promise.all(nodes.map((node) => node.kill()));
    rmSync(root, { recursive: true });
  };
  return { ams, fra, lon, start, stop };
}
