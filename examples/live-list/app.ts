import {
    Client,
    OutcomeUnknownError,
    type Params,
    PositionTimeoutError,
} from "@verdigris/client";

interface Item {
    id: number;
    text: string;
    done: number;
    created: number;
}

const status = find("#status", HTMLElement);
const problem = find("#problem", HTMLElement);
const input = find("#text", HTMLInputElement);
const list = find("#items", HTMLElement);

const nodes: string[] = await (await fetch("nodes.json")).json();
const client = new Client(nodes, { timeoutMs: 10_000 });

find("#add", HTMLFormElement).addEventListener("submit", async (event) => {
    event.preventDefault();
    const text = input.value;
    input.value = "";
    if (
        !(await write("INSERT INTO items (text, created) VALUES (?, ?)", [
            text,
            Date.now(),
        ]))
    ) {
        input.value ||= text;
    }
});

const items = client.live<Item>("SELECT id, text, done, created FROM items");
try {
    for await (const event of items) {
        if (event.type === "disconnected") {
            showStatus("Reconnecting…", false);
        } else {
            showStatus(`Live on ${items.node}`, true);
            render();
        }
    }
} catch (error) {
    showStatus(`${error}. Reload the page to try again.`, false);
}

/** Returns whether the change is known to be saved. The live result then updates the page. */
async function write(sql: string, params: Params): Promise<boolean> {
    problem.textContent = "";
    try {
        await client.execute(sql, params);
        return true;
    } catch (error) {
        if (error instanceof PositionTimeoutError) {
            // A node failed before it replicated an earlier change. Continue without that change.
            client.positions.clear();
            problem.textContent =
                "An earlier change is missing until its node returns. Try again.";
        } else if (error instanceof OutcomeUnknownError) {
            problem.textContent =
                "The node failed while saving. Check the list before you retry.";
        } else {
            problem.textContent = `The change was not saved. ${error}`;
        }
        render();
        return false;
    }
}

function render(): void {
    const focused = document.activeElement?.id;
    const rows = items.rows.sort(
        (a, b) => a.created - b.created || a.id - b.id,
    );
    list.replaceChildren(...rows.map(renderItem));
    document.getElementById(focused ?? "")?.focus();
}

function renderItem({ id, text, done }: Item): DocumentFragment {
    const row = document.importNode(
        find("#item", HTMLTemplateElement).content,
        true,
    );
    find("span", HTMLElement, row).textContent = text;
    const box = find("input", HTMLInputElement, row);
    box.id = `done-${id}`;
    box.checked = done !== 0;
    box.onchange = () =>
        write("UPDATE items SET done = ? WHERE id = ?", [box.checked, id]);
    const remove = find("button", HTMLButtonElement, row);
    remove.id = `remove-${id}`;
    remove.ariaLabel = `Remove ${text}`;
    remove.onclick = () => write("DELETE FROM items WHERE id = ?", [id]);
    return row;
}

function showStatus(text: string, isLive: boolean): void {
    status.textContent = text;
    status.classList.toggle("live", isLive);
}

function find<T>(
    selector: string,
    type: new () => T,
    parent: ParentNode = document,
): T {
    const element = parent.querySelector(selector);
    if (!(element instanceof type)) {
        throw new Error(`the page has no ${selector}`);
    }
    return element;
}
