// Drives the console as a user would. The tests run in order, and the last ones stop nodes.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import axe from "axe-core";
import { chromium } from "playwright-core";
import { TIMEOUT_MS, TOKENS, createCluster, until } from "./cluster.js";
import { findLayoutFaults } from "./layout.js";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {import("playwright-core").Locator} Locator */

const PHONE = { width: 390, height: 844 };
const LAPTOP = { width: 1280, height: 860 };
const MARKUP = `<img src="x" onerror="document.title='injected'"><script>document.title='injected'</script>`;
const ENDLESS = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n";

const { ams, fra, lon, start } = createCluster();
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM,
  args: ["--host-resolver-rules=MAP console.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
});
before(start);
after(() => browser.close());

/**
 * Defines a test with its own browser profile. It also fails on an exception in the page, a
 * violation of the content security policy, or a request to another origin.
 * @param {string} name
 * @param {(page: Page) => Promise<void>} body
 */
function browserTest(name, body) {
  test(name, async () => {
    const context = await browser.newContext({ viewport: LAPTOP, ignoreHTTPSErrors: true });
    context.setDefaultTimeout(TIMEOUT_MS);
    /** @type {string[]} */
    const faults = [];
    await context.exposeFunction("reportFault", (/** @type {string} */ fault) => faults.push(fault));
    await context.addInitScript(
      `addEventListener("securitypolicyviolation", (event) => reportFault(event.violatedDirective + " " + event.blockedURI))`,
    );
    const page = await context.newPage();
    page.on("pageerror", (error) => faults.push(String(error.stack)));
    page.on("request", (request) => {
      if (!request.isNavigationRequest() && new URL(request.url()).origin !== new URL(page.url()).origin)
        faults.push(request.url());
    });
    try {
      await body(page);
    } catch (cause) {
      await screenshot(page, `failed ${name}`);
      const content = await page.locator("body").innerText();
      throw new Error(`${cause}\nfaults: ${faults}\npage: ${content.slice(0, 2000)}`, { cause });
    } finally {
      await context.close();
    }
    assert.deepEqual(faults, []);
  });
}

/**
 * @param {Page} page
 * @param {import("./cluster.js").TestNode} node
 * @param {string} view
 */
async function open(page, node, view, token = TOKENS.admin) {
  await page.goto(`${node.url}/ui#/${view}`);
  if (!node.isOpen) {
    await page.getByLabel("Token").fill(token);
    await page.keyboard.press("Enter");
  }
  await page.getByRole("navigation", { name: "Views" }).waitFor();
}

/**
 * @param {Page} page
 * @param {string} name
 */
async function screenshot(page, name, fullPage = false) {
  if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}.png`), fullPage });
}

/**
 * Checks that nothing overflows or is truncated, on a phone and on a laptop.
 * @param {Page} page
 * @param {string} name
 */
async function checkLayout(page, name) {
  const initial = page.viewportSize() ?? LAPTOP;
  for (const size of [PHONE, LAPTOP]) {
    await page.setViewportSize(size);
    await page.evaluate(() => scrollTo(0, 0));
    await screenshot(page, `${name}-${size.width}`, true);
    const faults = await page.evaluate(findLayoutFaults);
    assert.deepEqual(faults, [], `${name} at ${size.width} px: ${faults.join("; ")}`);
  }
  await page.setViewportSize(initial);
}

/**
 * Checks the page's layout, and its accessibility in both themes.
 * @param {Page} page
 * @param {string} name
 */
async function review(page, name) {
  await checkLayout(page, name);
  if (await page.evaluate(() => !("axe" in window))) await page.evaluate(`${axe.source}; null`);
  for (const colorScheme of /** @type {const} */ (["dark", "light"])) {
    await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
    await screenshot(page, `${name}-${colorScheme}`);
    const rules = colorScheme === "dark" ? ["color-contrast"] : ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa"];
    /** @type {import("axe-core").AxeResults} */
    const { violations } = await page.evaluate(
      `axe.run({ runOnly: ${JSON.stringify(rules)}, preload: false, resultTypes: ["violations"] })`,
    );
    assert.deepEqual(
      violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html} ${node.failureSummary}`)),
      [],
    );
  }
}

/** @type {(scope: Page | Locator, text: string | RegExp) => Promise<void>} */
const see = (scope, text) => scope.getByText(text).first().waitFor();

/** @type {(scope: Page | Locator, name: string) => Promise<void>} */
const press = (scope, name) => scope.getByRole("button", { name, exact: true }).click();

/** @type {(page: Page, name: string) => Promise<void>} */
const follow = (page, name) => page.getByRole("link", { name }).first().click();

/** @type {(page: Page, name: string) => Locator} */
const region = (page, name) => page.getByRole("region", { name });

/** @type {(scope: Page | Locator) => Locator} */
const rows = (scope) => scope.locator("tbody tr");

/**
 * Waits until the elements match the patterns, one each and in order.
 * @param {Locator} elements
 * @param {RegExp[]} patterns
 */
function seeAll(elements, ...patterns) {
  return until(async () => {
    const texts = await elements.allTextContents();
    assert.equal(texts.length, patterns.length, String(texts));
    patterns.forEach((pattern, i) => assert.match(texts[i] ?? "", pattern));
    return true;
  });
}

/** @type {(page: Page, sql: string) => Promise<void>} */
async function runSql(page, sql) {
  await page.getByLabel("SQL", { exact: true }).fill(sql);
  await page.keyboard.press("Control+Enter");
}

browserTest("signing in needs a valid token, which lasts until signing out", async (page) => {
  await page.goto(`${ams.url}/ui`);
  await see(page, "Sign in to Verdigris");
  await review(page, "sign-in");
  await page.getByLabel("Token").fill("wrong");
  await press(page, "Sign in");
  await see(page.getByRole("alert"), "does not accept this token");
  await checkLayout(page, "sign-in-rejected");
  await page.getByLabel("Token").fill(` ${TOKENS.admin} `);
  await press(page, "Sign in");
  await region(page, "Recent changes").waitFor();
  await page.reload();
  await press(page, "Sign out");
  await page.reload();
  await see(page, "Sign in to Verdigris");
});

browserTest("the header calls the configuration's single token the admin token", async (page) => {
  await page.route("**/api/session", async (route) => {
    const session = await (await route.fetch()).json();
    await route.fulfill({ json: { ...session, user: "bearer-token" } });
  });
  await open(page, ams, "cluster");
  assert.doesNotMatch(await page.getByRole("banner").innerText(), /bearer/);
  await see(page.getByRole("banner"), "Admin token");
});

browserTest("the cluster view lists the members and charts their writes", async (page) => {
  await open(page, ams, "cluster");
  await seeAll(rows(region(page, "Members")), /^amsthis node/, /^fraAlive.*\d m?s$/, /^lon.*\d m?s$/);
  let isWriting = true;
  const writers = [ams, fra, lon].map(async (node, i) => {
    while (isWriting) {
      await node.write("INSERT INTO events (kind) VALUES ('view')");
      await pause(150 + 70 * Math.sin(performance.now() / 4000 + i));
    }
  });
  try {
    await seeAll(page.locator(".legend strong"), /[1-9].*\/s$/, /[1-9].*\/s$/, /\d m?s$/, /\d m?s$/);
    if (process.env.SCREENSHOTS) await pause(30_000); // Fills the charts.
    await review(page, "cluster");
  } finally {
    isWriting = false;
    await Promise.all(writers);
  }
});

browserTest("the cluster view shows regions and a paused breaker, and notices dead gateways", async (page) => {
  await open(page, ams, "cluster");
  await region(page, "Members").waitFor();
  const bridges = JSON.stringify({ "discovery-export": { status: "paused", reason: `40 deletions ${MARKUP}` } });
  await ams.write(
    "INSERT INTO bridge_regions VALUES ('eu', 'held', 1, 0), ('us', 'current', 1, 80), ('asia', 'unreachable', 1, NULL)",
    [
      `INSERT INTO bridge_gateways (id, name, region, node, state, bridges)
        SELECT 'g', name, 'eu', actor, 'active', ? FROM discovery_nodes WHERE name = 'fra'`,
      [bridges],
    ],
  );
  try {
    await seeAll(rows(region(page, "Regions")), /^asiaUnreachable/, /^euthis regionHeld/, /^usCurrent.*80 ms$/);
    await seeAll(rows(region(page, "Gateways")), /^fraActivediscovery-exportPaused40 deletions <img/);
    await review(page, "regions");

    await ams.write("UPDATE bridge_gateways SET node = 'gone'");
    await seeAll(rows(region(page, "Regions")), /^asiaUnknown/, /^eu.*Unknown/, /^usUnknown/);
  } finally {
    await ams.write("DELETE FROM bridge_regions", "DELETE FROM bridge_gateways");
  }
  await region(page, "Regions").waitFor({ state: "detached" });
});

browserTest("the cluster view handles 1,000 members", async (page) => {
  const members = Array.from({ length: 999 }, (_, i) => ({
    actor_id: `${String(i).padStart(8, "0")}-0000-4000-8000-000000000000`,
    address: `10.0.${i >> 8}.${i & 255}:8787`,
    state: i === 900 ? "down" : i % 400 === 7 ? "suspect" : "alive",
    rtt_ms: i === 555 ? 480 : 1 + (i % 90),
    head: i * 13,
    missing_versions: i === 407 ? 5 : 0,
    behind_versions: i === 807 ? 1200 : 0,
    report_age_ms: 42_000,
  }));
  await page.route("**/api/members", (route) => route.fulfill({ json: { members, unreachable: [] } }));
  await open(page, fra, "cluster");
  const table = region(page, "Members");
  await see(table, "1–50 of 1,000");
  assert.equal(await table.locator(".overview span").count(), 1000);
  await seeAll(rows(table).first(), /^00000900Down/);

  await checkLayout(page, "cluster-1000");
  await press(table, "Round trip");
  await seeAll(rows(table).first(), /^00000555.*480 ms/);
  await press(table, "Next");
  await see(table, "51–100 of 1,000");
  await press(table, "Alive");
  await see(table, /^1–50 of 996$/);
  await press(table, "Suspected");
  await seeAll(rows(table), /^00000807.*1,200 versions 42 s ago/, /^00000407.*5 missing/, /^00000007.*In sync/);
  await page.getByLabel("Filter members").fill("10.0.1.151");
  await seeAll(rows(table), /^00000407/);
});

browserTest("the overview leads from a failing instance to its host and its timeline on a phone", async (page) => {
  await page.setViewportSize(PHONE);
  await open(page, ams, "");
  await seeAll(
    rows(region(page, "Failing instances")),
    /^Left outweb-2.*version=1.4.*503/,
    /^Returnedwarningcheckout-3/,
  );
  await see(region(page, "Recent changes"), "503 Service Unavailable");
  await review(page, "overview");
  await follow(page, "fra");
  await seeAll(rows(page), /^Left outweb-2/, /checkout-2/);
  await seeAll(page.getByRole("group", { name: "Release" }), /^Release\d\S+Of/);
  await review(page, "host");
  await follow(page, "web");
  const bar = region(page, "Timeline").getByRole("listitem").filter({ hasText: "web-1" });
  await ams.setHealth("web-1", "critical", MARKUP);
  await see(region(page, "Recent changes"), MARKUP);
  await ams.setHealth("web-1", "passing", "OK");
  await bar.locator(".left_out[title*='<img'] ~ .returned").first().waitFor();
  await page.setViewportSize(LAPTOP);
  await review(page, "timeline");
});

browserTest("the overview and the timeline handle the failure of 1,000 hosts", async (page) => {
  const hosts = Array.from({ length: 1000 }, (_, i) => `host-${i}`);
  const now = Date.now();
  const minutesAgo = (/** @type {number} */ minutes) => now - minutes * 60_000;
  const left = {
    change: "left",
    service: "fleet",
    id: "fleet",
    datacenter: "dc1",
    before: "returned",
    after: "left_out",
  };
  const entries = [
    { change: "gap", since: minutesAgo(20), time: minutesAgo(10), reason: "this node was paused" },
    ...hosts.map((node) => ({
      ...left,
      node,
      time: minutesAgo(90),
      since: minutesAgo(90),
      reason: "its agent is down",
      count: 1,
      event: 1,
    })),
  ];
  const members = hosts.map((name) => ({ actor_id: name, address: "192.0.2.1:8787", state: "down" }));
  await page.route("**/api/members", (route) => route.fulfill({ json: { members, unreachable: [] } }));
  await page.route("**/discovery/history*", (route) =>
    route.fulfill({ json: { begins: minutesAgo(600), now, next: 0, entries } }),
  );
  await open(page, fra, "overview");
  await see(region(page, "Down and suspected hosts"), "1–50 of 1,000");
  await seeAll(
    region(page, "Recent changes").getByRole("listitem"),
    /^No recordFor 10 min/,
    /^Left out1,000 instances of fleet on 1,000 nodes/,
  );
  await press(page, "999 more");
  await see(page, "on host-999: its agent is down");
  await follow(page, "fleet");
  await see(region(page, "Timeline"), "1–50 of 1,000");
  await seeAll(region(page, "Timeline").getByRole("listitem").first(), /^fleet host-070 min left out$/);
  await checkLayout(page, "timeline-1000");
});

browserTest("the history shows what a registration changed and who removed it, and no password", async (page) => {
  await open(page, ams, "services/mail");
  const changes = region(page, "Recent changes").getByRole("listitem");
  try {
    await ams.register("mail", "mail-1", "10.0.1.40:25", []);
    await see(changes, "mail/mail-1");
    await ams.register("mail", "mail-1", "10.0.1.40:52", []);
    await see(changes.filter({ hasText: /^Modified/ }), "port changed from 25 to 52");
    await see(changes.filter({ hasText: /^Request/ }), /^admin from .* 25 to 52/);
    await ams.setHealth("mail-1", "critical", "cannot reach postgres://app:hunter2@db.test/mail");
    await see(changes, "db.test");
    await see(rows(page), "db.test");
    assert.doesNotMatch(await page.locator("main").innerText(), /hunter2/);
  } finally {
    await ams.consul("PUT", "agent/service/deregister/mail-1");
  }
  await see(changes, /admin from 127\.0\.0\.1.* deregistered/);
  await checkLayout(page, "history");
});

browserTest("an outage is shown beside the flapping that preceded it", async (page) => {
  const now = Date.now();
  const instance = {
    service: "api",
    id: "api",
    node: "fra",
    datacenter: "dc1",
    before: "returned",
    evidence: "current",
    reason: "",
  };
  const entries = [
    { ...instance, change: "left", after: "left_out", since: now - 20_000, time: now - 20_000, count: 1, event: 2 },
    {
      ...instance,
      change: "flapped",
      after: "returned",
      since: now - 90_000,
      time: now - 40_000,
      count: 12,
      event: 1,
      between: "check api is critical: slow",
    },
  ];
  await page.route("**/discovery/history*", (route) =>
    route.fulfill({ json: { begins: now - 120_000, now, next: 0, entries } }),
  );
  await open(page, fra, "services/api");
  await see(region(page, "Timeline"), "20 s left out, flapping");
  await see(region(page, "Recent changes"), "In between: check api is critical: slow");
});

browserTest("an instance that is only last known, or fails open, never counts as passing", async (page) => {
  const common = { status: "passing", returned: true, unsupervised: false };
  const json = [
    { ...common, node: "fra", id: "checkout-2", evidence: "last_known", reason: "this node is isolated" },
    { ...common, node: "fra", id: "web-2", evidence: "fail_open", reason: "no instance passes" },
  ];
  await page.route("**/discovery/explain?exceptions", (route) => route.fulfill({ json }));
  await open(page, ams, "overview");
  await seeAll(
    rows(region(page, "Failing instances")),
    /^Fails openweb-2/,
    /^Last knowncheckout-2.*This node is isolated/,
    /checkout-3/,
  );
  await checkLayout(page, "overview-last-known");
  await follow(page, "checkout");
  await press(page, "Passing");
  await seeAll(rows(page), /^Returnedcheckout-1/);
  await page.route("**/discovery/explain?exceptions", (route) =>
    route.fulfill({ status: 503, json: { error: "not ready" } }),
  );
  await see(page, "Lookups may differ from this page");
  await seeAll(rows(page), /checkout-1/, /checkout-2/);
});

browserTest("the layout check notices a truncated host name and an overflow", async (page) => {
  await open(page, fra, "services/web");
  const name = region(page, "Timeline").locator(".name", { hasText: "lon-" });
  await name.evaluate(({ style }) => Object.assign(style, { overflow: "hidden", whiteSpace: "nowrap" }));
  assert.match(String(await page.evaluate(findLayoutFaults)), /cut off: +lon-/);
  await page.locator("main").evaluate(({ style }) => style.setProperty("width", "1400px"));
  assert.match(String(await page.evaluate(findLayoutFaults)), /scrolls sideways/);
});

browserTest("10,000 keys can be browsed, and one created, edited and deleted", async (page) => {
  await fra.write(
    "INSERT INTO discovery_kv (key, value) SELECT 'bulk/' || value, x'00ff' FROM generate_series(1, 10000)",
  );
  await open(page, fra, "keys");
  await follow(page, "bulk/");
  await see(page, "1–50 of 10,000");
  await page.getByLabel("Find a key").fill("9999");
  await follow(page, "9999");
  assert.equal(await page.getByLabel("Value in hexadecimal").inputValue(), "00FF");
  await page.getByLabel("Find a key").fill("");

  await press(page, "New key");
  await page.getByLabel("Key", { exact: true }).fill("bulk/1");
  await page.getByLabel("Value").fill(MARKUP);
  await press(page, "Save");
  await see(page, "The key already exists");
  await page.getByLabel("Key", { exact: true }).fill("bulk/it's");
  await press(page, "Save");
  await region(page, "bulk/it's").getByLabel("Value").fill("grün");
  assert.equal(await fra.consul("GET", "kv/bulk/it's?raw"), MARKUP);
  await fra.consul("PUT", "kv/bulk/it's", 1);
  await see(page, "The key has changed since");
  await review(page, "keys");
  await press(page, "Save");
  await see(page, "Saved.");
  assert.equal(await fra.consul("GET", "kv/bulk/it's?raw"), "grün");
  await see(page, "1–50 of 10,001");
  await press(page, "Delete");
  await press(page, "Delete the key");
  await see(page, "1–50 of 10,000");
});

browserTest("the services view puts failing instances first, filters them and updates live", async (page) => {
  await open(page, ams, "services");
  await seeAll(
    rows(page),
    /^Left outweb-2.*503/,
    /^Returnedwarningcheckout-3/,
    /cache-1/,
    /checkout-1/,
    /checkout-2/,
    /web-1/,
    /web-3/,
  );
  await review(page, "services");
  await press(page, "Checks");
  await press(page, "Failing");
  await seeAll(rows(page), /web-2.*503/, /checkout-3.*Payment/);
  await review(page, "services-checks");
  await press(page, "Instances");
  await fra.setHealth("web-2", "passing", "OK");
  await lon.setHealth("web-3", "critical", MARKUP);
  await seeAll(rows(page), /^Left outweb-3.*<img src/, /checkout-3/);
  await lon.setHealth("web-3", "passing", "OK");
  await press(page, "All");
  await follow(page, "web");
  await seeAll(rows(page), /^Returnedweb-1/, /^Returnedweb-2/, /^Returnedweb-3/);
  await lon.setHealth("web-3", "critical", MARKUP);
  await press(page, "Why");
  await seeAll(
    rows(page),
    /^Left outweb-3.*is critical.*lon-\S+: check .* critical.*<img src/,
    /^Returnedweb-1.*ams: agent alive/,
    /^Returnedweb-2/,
  );
  await review(page, "services-why");
  await lon.setHealth("web-3", "passing", "OK");
  await press(page, "Instances");
  await page.getByLabel("Filter by name").fill("canary");
  await seeAll(rows(page), /web-3/);
  await page.getByLabel("Filter by name").fill("nothing");
  await see(page, "No matching instances");
  await checkLayout(page, "services-no-match");
});

browserTest("the services view and the host view show the rows of a query", async (page) => {
  await fra.write("INSERT INTO events VALUES (-1, 'passing'), (-2, 'warning')");
  await open(page, ams, "services/shop");
  await seeAll(
    rows(page),
    /^Returnedwarningm-2.*Row status/,
    /^Returnedm-1.*10\.0\.9\.1:80.*Row of the query machines/,
  );
  await follow(page, "fra");
  await see(region(page, "Services"), "m-1");
  await fra.write("DELETE FROM events WHERE id < 0");
  await page.goBack();
  await see(page, "No matching instances");
});

browserTest("a table shows its rows, its schema and the writer of a cell", async (page) => {
  await fra.write("UPDATE orders SET status = 'shipped' WHERE id = 3");
  await until(async () => (await ams.query("SELECT status FROM orders WHERE id = 3")).includes("shipped"));
  await open(page, ams, "data");
  const tables = page.getByRole("navigation", { name: "Data" });
  await seeAll(tables, /TablescustomerseventsnotesordersBuilt-in tables.*discovery_kv/);
  await follow(page, "orders");
  await see(page, "1–50 of 120");
  const panel = page.getByRole("complementary");
  await rows(page).nth(2).getByText("Copper kettle").click();
  await seeAll(panel.locator("dd").first(), /^ams \(this node\)$/);
  await page.getByRole("gridcell", { name: "shipped" }).click();
  await seeAll(panel.locator("dd").first(), /^fra$/);
  await review(page, "data-rows");
  await page.getByLabel("WHERE").fill("id = 4");
  await page.getByRole("switch", { name: "Live" }).check();
  await seeAll(rows(page), /^4LeslieBrass lamp30\.0open$/);
  await page.getByRole("gridcell", { name: "open" }).click();
  await lon.write("UPDATE orders SET status = 'paid' WHERE id = 4");
  await seeAll(panel.locator("dd").first(), /^lon-\S+$/);
  await press(page, "Schema");
  await see(page, "orders_by_status");
  await review(page, "data-schema");
  await press(page, "Open in editor");
  await press(page, "Run");
  await see(page, "100 rows in");
});

browserTest("the live mode of the editor highlights inserts, updates and deletes", async (page) => {
  await page.clock.install();
  await open(page, fra, "data");
  await see(page, "Run a statement");
  await checkLayout(page, "editor-empty");
  await page.getByRole("switch", { name: "Live" }).check();
  await runSql(
    page,
    "-- Large orders\nSELECT id, customer, item, total, status\nFROM orders\nWHERE total > 850 AND status <> 'canceled'",
  );
  await see(page, "7 rows, 0 changes");
  // The test moves the page's clock, so that the highlights cannot end before it has seen them.
  await page.clock.pauseAt(await page.evaluate(() => Date.now() + 10_000));
  await ams.write(
    "INSERT INTO orders VALUES (121, 'Tony', 'Weather vane', 990.5, 'open')",
    "UPDATE orders SET status = 'shipped' WHERE id = 116",
    "DELETE FROM orders WHERE id = 118",
  );
  await until(async () => (await fra.query("SELECT item FROM orders WHERE id = 121")).includes("vane"));
  await until(async () => {
    await page.clock.runFor(20);
    return page.getByText("3 changes").isVisible();
  });
  await seeAll(page.locator("tr.insert"), /^121Tony/);
  await seeAll(page.locator("td.changed"), /^shipped$/);
  await seeAll(page.locator("tr.delete"), /^118/);
  await page.emulateMedia({ colorScheme: "dark" });
  await screenshot(page, "editor-live-dark");
  await page.emulateMedia({ colorScheme: "light" });
  await screenshot(page, "editor-live-light");
  await page.clock.resume();
  await seeAll(page.locator("tr.insert, td.changed, tr.delete"));
  assert.equal(await rows(page).count(), 7);
  await runSql(page, "DELETE FROM orders");
  await see(page, "Live mode needs a SELECT");
});

browserTest("a live result keeps its order, and never shows half of a transaction", async (page) => {
  await fra.write("INSERT INTO events VALUES (-1, 'b'), (-2, 'd')");
  await open(page, fra, "data");
  await page.getByRole("switch", { name: "Live" }).check();
  await runSql(page, "SELECT id FROM events WHERE id < 0 ORDER BY kind");
  await seeAll(rows(page), /^-1$/, /^-2$/);
  await fra.write("INSERT INTO events VALUES (-3, 'c')", "UPDATE events SET kind = 'e' WHERE id = -1");
  await seeAll(rows(page), /^-3$/, /^-2$/, /^-1$/);

  const lines = [
    { columns: ["n"] },
    { row: [1, [100]] },
    { eoq: { time: 0, change_id: 0 } },
    { change: ["update", 1, [90], 1] },
    { eob: { change_id: 1 } },
    { change: ["update", 1, [70], 2] },
  ];
  const body = lines.map((line) => `${JSON.stringify(line)}\n`).join("");
  await page.route("**/v1/subscriptions?*", (route) => route.fulfill({ body }));
  await runSql(page, "SELECT 'interrupted'");
  await see(page, "Reconnecting");
  await seeAll(rows(page), /^90$/);
});

browserTest("the editor reports errors, limits its rows, and writes only after confirmation", async (page) => {
  await open(page, fra, "data");
  await runSql(page, "SELECT nothing_here FROM orders");
  await see(page.getByRole("alert"), "no such column: nothing_here");
  await review(page, "editor-error");
  await runSql(page, "SELECT value FROM generate_series(1, 1000000)");
  await see(page, "First 10,000 rows");
  await runSql(page, "DELETE FROM orders WHERE id = 1 RETURNING item");
  await see(page, "This statement writes");
  await checkLayout(page, "editor-confirm");
  assert.match(await fra.query("SELECT item FROM orders WHERE id = 1"), /Brass lamp/);
  await press(page, "Run as a transaction");
  await see(page, "1 row changed");
  await seeAll(rows(page), /^Brass lamp$/);
  assert.doesNotMatch(await fra.query("SELECT item FROM orders WHERE id = 1"), /Brass lamp/);
  await runSql(page, "CREATE VIEW open_orders AS SELECT * FROM orders WHERE status = 'open'");
  await press(page, "Run as a transaction");
  await see(page, "view open_orders exists only on this node");
  await follow(page, "open_orders");
  await see(page, "Copper kettle");
});

browserTest("markup in values and names stays text, and values are exact", async (page) => {
  const table = `<img src=x>/"#%`;
  await fra.write(
    ["INSERT INTO notes VALUES (?, x'00ff', ?)", ["it's & #1", MARKUP]],
    "INSERT INTO notes VALUES ('max', x'', 9223372036854775807), ('none', x'', NULL)",
    `CREATE VIEW "${table.replaceAll('"', '""')}" AS SELECT body AS "<img src=y>" FROM notes`,
  );
  await open(page, fra, "data/tables/notes");
  await seeAll(rows(page), /^it's & #1x'00ff'<img src="x".*<\/script>$/, /9223372036854775807$/, /NULL$/);
  await page.getByRole("gridcell", { name: MARKUP }).click();
  await seeAll(page.getByRole("complementary").locator("dd").first(), /^fra/);
  assert.equal(await page.getByRole("complementary").locator("pre").textContent(), MARKUP);
  assert.equal(await page.locator("main img, main script").count(), 0);
  await follow(page, table);
  await seeAll(page.getByRole("columnheader"), /^<img src=y>$/);
  assert.equal(await page.locator("main img, main script").count(), 0);
  assert.equal(await page.title(), "Data · Verdigris");
});

test("the content security policy forbids markup from strings, and other origins", async () => {
  const other = await browser.newPage();
  await other.goto(`${fra.url}/ui/`);
  await assert.rejects(other.evaluate(`document.body.innerHTML = "<b></b>"`), /TrustedHTML/);
  await assert.rejects(other.evaluate(`fetch("${ams.url}/ui/api/access", { mode: "no-cors" })`), /Failed to fetch/);
  await other.close();
});

browserTest("conflicts are listed until they are resolved", async (page) => {
  await open(page, ams, "data/conflicts");
  await seeAll(rows(page), /^Uniquecustomers.*emailada@example\.com/);
  await review(page, "conflicts");
  await fra.write("DELETE FROM customers");
  await see(page, "No conflicts");
  await checkLayout(page, "conflicts-empty");
});

browserTest("the activity view lists live queries and cancels a statement", async (page) => {
  const other = await page.context().newPage();
  await open(other, ams, "services");
  await see(other, "web-1");
  await open(page, ams, "activity");
  await see(page, "No statements are running");
  await see(region(page, "Memory"), "Service catalog");
  await checkLayout(page, "activity-empty");
  await see(region(page, "Live queries"), "discovery_checks");
  const outcome = ams.query(ENDLESS).catch(String);
  const row = rows(region(page, "Running statements")).filter({ hasText: "RECURSIVE" });
  await seeAll(row, /admin/);
  await checkLayout(page, "activity-light");
  await row.getByRole("button").click();
  await see(page, "was canceled");
  assert.match(await outcome, /cancel/);
  await review(page, "activity-canceled");
});

browserTest("a user with grants sees only what they allow, until the token is revoked", async (page) => {
  await open(page, lon, "data", TOKENS.shop);
  await seeAll(
    page.getByRole("navigation", { name: "Data" }).getByRole("link"),
    /SQL editor/,
    /Conflicts/,
    /Discarded writes/,
    /^orders$/,
  );
  await runSql(page, "SELECT * FROM customers");
  await see(page, "no grant to read it");
  await runSql(page, "DELETE FROM orders");
  await see(page, /role read|no grant to write/);
  await follow(page, "Conflicts");
  await see(region(page, "Conflicts"), "You do not have access");
  await follow(page, "Discarded writes");
  await see(region(page, "Discarded writes"), "You do not have access");
  await page.getByRole("searchbox", { name: "Exact table name" }).fill("orders");
  await see(page, "No discarded writes");
  await follow(page, "Services");
  await see(page, "You do not have access");
  await review(page, "services-forbidden");
  await follow(page, "Keys");
  await see(page, "discovery_kv");
  assert.equal(await page.getByRole("button", { name: "New key" }).count(), 0);
  await follow(page, "Activity");
  await see(page, "For admins only");
  await checkLayout(page, "activity-restricted");
  await lon.configure({ peer: ams, tokens: { admin: TOKENS.admin } });
  await see(page, "does not accept this token");
});

browserTest("the keyboard reaches the views, the filter, the rows and the theme", async (page) => {
  const focused = () => page.locator(":focus");
  /** @param {Locator} target */
  const tabTo = (target) =>
    until(async () => {
      await page.keyboard.press("Tab");
      return (await target.and(focused()).count()) > 0;
    });
  await open(page, fra, "cluster");
  await page.keyboard.press("Tab");
  await seeAll(focused(), /Skip to content/);
  await tabTo(page.getByRole("link", { name: "Data" }));
  await page.keyboard.press("Enter");
  await see(page, "orders");
  await page.keyboard.press("/");
  await page.keyboard.type("notes");
  await tabTo(page.getByRole("link", { name: "notes" }));
  await page.keyboard.press("Enter");
  await tabTo(page.getByRole("gridcell").first());
  await page.keyboard.press("ArrowDown");
  await seeAll(focused(), /^max$/);
  for (const key of ["ArrowRight", "ArrowRight", "Enter"]) await page.keyboard.press(key);
  await seeAll(page.getByRole("complementary").locator("pre"), /^9223372036854775807$/);
  await page.keyboard.press("Escape");
  await page.getByRole("complementary").waitFor({ state: "detached" });
  await seeAll(focused(), /^9223372036854775807$/);
  await tabTo(page.getByRole("button", { name: "Switch to the dark theme" }));
  await page.keyboard.press("Enter");
  await page.reload();
  await page.getByRole("button", { name: "Switch to the light theme" }).waitFor();
  assert.equal(await page.evaluate(() => getComputedStyle(document.body).backgroundColor), "rgb(14, 20, 21)");
});

browserTest("a node without tokens explains why it rejects a page at a host name", async (page) => {
  await page.goto(`${fra.url.replace("127.0.0.1", "console.test")}/ui`);
  await see(page, "api.cors_origins");
  await review(page, "origin-rejected");
});

browserTest("the services view has states for loading, no services and no discovery", async (page) => {
  await page.route("**/v1/subscriptions?*", () => {});
  await open(page, fra, "services");
  await page.getByRole("status", { name: "Loading" }).waitFor();
  await checkLayout(page, "services-loading");
  await page.route("**/v1/subscriptions?*", (route) =>
    route.fulfill({ body: '{"columns":[]}\n{"eoq":{"time":0}}\n{"eob":{"change_id":0}}\n' }),
  );
  await page.reload();
  await see(page, "No services are registered");
  await checkLayout(page, "services-empty");
  await page.route("**/v1/subscriptions?*", (route) =>
    route.continue({ postData: route.request().postData()?.replaceAll("discovery_", "absent_") }),
  );
  await page.reload();
  await see(page, "Service discovery is not enabled");
});

browserTest("a failed node, its instances and the problems of this node are shown", async (page) => {
  await open(page, ams, "services/web");
  await see(page, "web-3");
  await lon.kill();
  await seeAll(rows(page).first(), /^Left outweb-3.*The node is down/);
  await checkLayout(page, "services-node-down");
  await see(page.getByRole("banner"), "1 host down");
  await see(page.getByRole("banner"), "This node: Healthy");
  await follow(page, "Overview");
  await see(region(page, "Down and suspected hosts"), /ince \d{4}-/);
  await see(region(page, "Recent changes"), "checkout-3");
  const labels = await region(page, "Recent changes").locator(".badge").allTextContents();
  assert.deepEqual(new Set(labels.filter((label) => /left|out/i.test(label))), new Set(["Left out"]));
  await review(page, "outage");
  await follow(page, "Cluster");
  await seeAll(rows(region(page, "Members")).first(), /^lon-\S+Down.*ince \d{4}-/);
  writeFileSync(join(ams.directory, "services", "broken.json"), "{");
  await see(region(page, "Problems"), "broken.json");
  await see(page.getByRole("banner"), "This node: Degraded");
  await review(page, "cluster-problems");
  await follow(page, "Overview");
  await seeAll(rows(region(page, "Down and suspected hosts")), /^Downlon-.*ince \d{4}-/);
  await see(region(page, "Problems"), "broken.json");
  await checkLayout(page, "overview-problems");
});

browserTest("the page reports that its node is gone, and continues after a restart", async (page) => {
  await open(page, fra, "services/cache");
  await seeAll(rows(page), /^Returnedcache-1/);
  await fra.kill();
  await see(page, "Reconnecting");
  await see(page.getByRole("alert"), "The node does not respond");
  await checkLayout(page, "disconnected");
  await ams.setHealth("cache-1", "critical", "Out of memory");
  await fra.start();
  await seeAll(rows(page), /^Left outcache-1.*Out of memory/);
  await page.getByRole("alert").waitFor({ state: "detached" });
});
