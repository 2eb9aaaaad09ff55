// Checks the arguments that the client rejects before it sends a request.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "@verdigris/client";

test("transact explains the form of its statements", async () => {
    const client = new Client("http://127.0.0.1:0");
    await assert.rejects(
        client.transact("DELETE FROM apps" as never),
        /expected an array of statements/,
    );
    await assert.rejects(
        client.transact(["DELETE FROM apps WHERE port = ?", [80]] as never),
        /a statement must be a string or \[sql, params\]/,
    );
});
