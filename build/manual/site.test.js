// Uses the built site in Chromium, from files and without a network.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { chromium } from "playwright-core";

const SITE = new URL("../../target/site/", import.meta.url);
const PHONE = { width: 390, height: 800 };

const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM,
  args: ["--host-resolver-rules=MAP * ~NOTFOUND"],
});
after(() => browser.close());

/** Defines a test that also fails on an exception in the page, or on a failed request. */
function pageTest(name, path, body) {
  test(name, async () => {
    const page = await browser.newPage();
    page.setDefaultTimeout(120_000);
    const errors = [];
    page.on("pageerror", (error) => errors.push(error.message));
    page.on("requestfailed", (request) => {
      const reason = request.failure().errorText;
      // A redirect cancels the requests of the page that it leaves.
      if (reason !== "net::ERR_ABORTED") errors.push(`${request.url()}: ${reason}`);
    });
    await page.goto(new URL(path, SITE).href);
    await body(page);
    assert.deepEqual(errors, []);
    await page.close();
  });
}

async function assertFound(page, query, expected, rankMax) {
  await page.fill("#query", query);
  const urls = await page.locator("#results a").evaluateAll((links) => links.map((link) => link.href));
  const first = urls.slice(0, rankMax);
  assert.ok(
    first.some((url) => url.includes(expected)),
    `${query}: ${first.join(" ")}`,
  );
}

pageTest("a search from the sidebar leads to the section", "docs/guides/dns.html", async (page) => {
  await page.fill(".sidebar-search", "removing nodes");
  await page.keyboard.press("Enter");
  await page.getByRole("link", { name: "Run a cluster › Remove a node" }).click();
  await page.waitForURL(/cluster\.html/);
  assert.match(await page.textContent(":target > h2"), /^Remove a node/);
});

pageTest("tasks, ports, options, keys and problems are among the first results", "search.html", async (page) => {
  for (const [query, expected] of [
    ["how do I remove a node", "operations/cluster.html#remove-a-node"],
    ["8787", "production/hosts.html#open-the-ports"],
    ["--skip-down", "operations/verify.html#"],
    ["perf.apply_queue_timeout", "reference/configuration.html#perf"],
    ["inbound_blocked", "reference/problems.html"],
    ["rollback upgrade", "operations/upgrade.html#downgrade-a-node"],
    ["downgarde", "operations/upgrade.html#downgrade-a-node"],
  ]) {
    await assertFound(page, query, expected, 5);
  }
});

pageTest("an operator's own words lead to one of the first three results", "search.html", async (page) => {
  for (const [query, expected] of [
    ["restore deleted key", "guides/kv.html#recover-deleted-keys"],
    ["dead host rows", "guides/routing.html#delete-the-rows-of-hosts-that-are-gone"],
    ["list nodes status", "operations/cluster.html#list-the-hosts"],
    ["backup", "production/backups.html"],
    ["NXDOMAIN", "guides/dns.html#if-a-lookup-returns-nxdomain"],
  ]) {
    await assertFound(page, query, expected, 3);
  }
});

pageTest("the search separates the pages for maintainers", "search.html?q=tombstone", async (page) => {
  const found = (directory) => page.locator(`#results a[href^="docs/${directory}/"]`).count();
  assert.ok((await found("operations")) > 0);
  assert.equal(await found("design"), 0);

  await page.getByLabel("Search the pages for maintainers").check();
  await page.reload();
  assert.equal(await found("operations"), 0);
  assert.ok((await found("design")) > 0);
});

pageTest("the sidebar shows design pages only to maintainers", "docs/production/hosts.html", async (page) => {
  const shown = page.locator('.sidebar-tree a[href*="design/"]:visible');
  assert.equal(await shown.count(), 0);

  await page.locator(".sidebar-tree").getByRole("link", { name: "For maintainers" }).click();
  await page.waitForURL(/internals\/README/);
  assert.ok((await shown.count()) > 0);
});

pageTest("moved pages and sections redirect", "index.html", async (page) => {
  for (const [old, current] of [
    ["getting-started/tutorial.html", "production/hosts.html"],
    ["operations/threat-model.html#defenses", "reference/threat-model.html#defenses"],
    ["operations/production.html#ports-and-firewall-rules", "reference/network.html#ports"],
    ["operations/upgrade.html#upgrade-from-050", "reference/older-releases.html#upgrade-from-050"],
  ]) {
    await page.evaluate((url) => location.assign(url), new URL(`docs/${old}`, SITE).href);
    await page.waitForURL(new URL(`docs/${current}`, SITE).href);
  }
});

pageTest("every excerpt highlights the match", "search.html?q=schema_mismatch", async (page) => {
  const marks = await page.locator("#results mark:first-of-type").allTextContents();
  assert.deepEqual(new Set(marks), new Set(["schema_mismatch"]));
  assert.equal(marks.length, await page.locator("#results li").count());
});

pageTest("no excerpt can show an HTML comment", "search.html", async (page) => {
  const urls = await page.evaluate('SECTIONS.filter(({ text }) => text.includes("<!--")).map(({ url }) => url)');
  assert.deepEqual(urls, ["CONTRIBUTING.html#documentation"]); // It quotes one as code.
});

pageTest("the sidebar shows the current page", "docs/reference/configuration.html", async (page) => {
  const { y } = await page.locator(".current-page").boundingBox();
  assert.ok(y > 0 && y < page.viewportSize().height, `the entry is at ${y}`);
});

pageTest("a table stays readable on a phone", "docs/reference/configuration.html", async (page) => {
  await page.setViewportSize(PHONE);
  assert.ok((await page.locator("#perf td:last-child").first().boundingBox()).width > 200);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), PHONE.width);
});

pageTest("a picture fits a phone", "docs/concepts/how-it-works.html", async (page) => {
  await page.setViewportSize(PHONE);
  const { x, width } = await page.locator("article img").first().boundingBox();
  assert.ok(width > 300 && x + width <= PHONE.width, `it spans ${width} px from ${x}`);
});

pageTest("a diagram stays readable on a phone", "ARCHITECTURE.html", async (page) => {
  await page.setViewportSize(PHONE);
  assert.ok((await page.locator("pre.mermaid > svg").first().boundingBox()).width > PHONE.width);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), PHONE.width);
});
