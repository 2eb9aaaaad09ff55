// Writes a row, reads it back, and watches it change. Start a node with this table first:
//   CREATE TABLE apps (name TEXT NOT NULL PRIMARY KEY, host TEXT, port INTEGER);
// Usage: node example.mjs [ADDRESS...]
import { Client } from "@verdigris/client";

const nodes =
    process.argv.length > 2 ? process.argv.slice(2) : "http://127.0.0.1:8080";
const client = new Client(nodes, { token: process.env.VERDIGRIS_API_TOKEN });

await client.transact([
    ["DELETE FROM apps WHERE name = ?", ["web"]],
    ["INSERT INTO apps VALUES (?, ?, ?)", ["web", "host-1", 80]],
]);

for await (const app of client.stream("SELECT name, host, port FROM apps")) {
    console.log(`${app.name} runs on ${app.host}:${app.port}`);
}

const apps = client.live("SELECT name, port FROM apps");
for await (const event of apps) {
    if (event.type === "reset") {
        await client.execute("UPDATE apps SET port = 8000 WHERE name = ?", [
            "web",
        ]);
    } else if (event.type === "update") {
        console.log(`${event.row.name} moved to port ${event.row.port}`);
        break;
    }
}
