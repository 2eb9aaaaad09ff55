// Runs examples/live-list in headless Chromium. SCREENSHOT optionally specifies a PNG file to write.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { type TestContext, test } from "node:test";
import { fileURLToPath } from "node:url";
import { Client } from "@verdigris/client";
import { chromium } from "playwright-core";

const WAIT_MS = 120_000;
const EXAMPLE = fileURLToPath(
    new URL("../../../../examples/live-list/run", import.meta.url),
);

interface Example {
    page: string;
    nodes: { address: string; pid: number }[];
}

async function startExample(context: TestContext): Promise<Example> {
    const run = spawn(EXAMPLE, {
        env: { ...process.env, PORT: "0" },
        stdio: ["ignore", "pipe", "inherit"],
    });
    const exit = once(run, "exit");
    context.after(async () => {
        run.kill();
        await exit;
    });
    const nodes: Example["nodes"] = [];
    for await (const line of createInterface({ input: run.stdout })) {
        const [, address, pid] = /^Node .: (\S+),.* (\d+)$/.exec(line) ?? [];
        const [, page] = /^Open (\S+)/.exec(line) ?? [];
        if (address) {
            nodes.push({ address, pid: Number(pid) });
        } else if (page) {
            return { page, nodes };
        }
    }
    throw new Error("the example did not start");
}

test("live list keeps working when its node is killed", {
    timeout: 4 * WAIT_MS,
}, async (context) => {
    const example = await startExample(context);
    const [a, b] = example.nodes;
    assert(a && b);
    const browser = await chromium.launch({
        executablePath: process.env.CHROMIUM,
        args: ["--disable-gpu", "--disable-quic"],
    });
    context.after(() => browser.close());
    const page = await browser.newPage({
        viewport: { width: 760, height: 440 },
    });
    page.setDefaultTimeout(WAIT_MS);
    const errors: Error[] = [];
    page.on("pageerror", (error) => errors.push(error));
    const add = async (text: string): Promise<void> => {
        await page.getByLabel("New item").fill(text);
        await page.keyboard.press("Enter");
        await page.getByText(text, { exact: true }).waitFor();
    };

    await page.goto(example.page);
    await page.getByText(`Live on ${a.address}`).waitFor();
    await add("Water the <b>plants</b>");
    await add("Buy crème fraîche");
    const other = new Client(b.address);
    const replicated = other.live("SELECT id FROM items");
    for await (const _ of replicated) {
        if (replicated.rows.length === 2) {
            break;
        }
    }

    process.kill(a.pid, "SIGKILL");
    await page.getByText(`Live on ${b.address}`).waitFor();
    await add("Replace node A");
    await other.execute("UPDATE items SET done = 1 WHERE text LIKE 'Water%'");
    await page
        .getByRole("checkbox", { name: "Water the", checked: true })
        .waitFor();
    await page.screenshot({ path: process.env.SCREENSHOT });
    await page.getByRole("button", { name: "Remove Buy" }).click();
    await page.getByText("Buy crème fraîche").waitFor({ state: "detached" });
    assert.deepEqual(await page.locator("li span").allTextContents(), [
        "Water the <b>plants</b>",
        "Replace node A",
    ]);

    // A new client starts with a write, so no earlier failure has shown it that node A is down.
    const fresh = await page.evaluate(
        async (nodes) => {
            const client = new (await import("@verdigris/client")).Client(
                nodes,
            );
            const { node, results } = await client.transact([
                [
                    "UPDATE items SET done = 0 WHERE done RETURNING ? AS big, ? AS bytes",
                    [2n ** 63n - 1n, new Uint8Array([0, 255])],
                ],
            ]);
            return [
                node,
                ...Object.values(results[0]?.rows[0] ?? {}).map(String),
            ];
        },
        [a.address, b.address],
    );
    assert.deepEqual(fresh, [b.address, "9223372036854775807", "0,255"]);
    assert.equal(
        await page.getByRole("alert", { includeHidden: true }).textContent(),
        "",
    );
    assert.deepEqual(errors, []);
});
