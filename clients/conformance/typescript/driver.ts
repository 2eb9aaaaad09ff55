// The conformance driver for the TypeScript client.
import { createInterface } from "node:readline";
import {
    Client,
    type LiveResult,
    OutcomeUnknownError,
    type Parameter,
    type Params,
    ReplicationTimeoutError,
    type Row,
    type Value,
    VerdigrisError,
} from "@verdigris/client";

interface Sql {
    sql: string;
    params?: string[];
    named?: Record<string, string>;
}

type Command =
    | {
          op: "connect";
          nodes: string[];
          token: string | null;
          ca_file?: string;
          timeout: number;
          heartbeat: number;
      }
    | {
          op: "transact" | "burst";
          count?: number;
          statements: Sql[];
          replicas?: number | "all";
          key?: string;
          node?: string;
      }
    | ({ op: "query"; limit?: number } & Sql)
    | ({ op: "live" } & Sql)
    | { op: "next" | "interrupt" }
    | { op: "positions"; add?: string; clear?: boolean };

let client: Client;
let heartbeatMs: number;
let live: LiveResult | undefined;

function decode(value: string): Parameter {
    const text = value.slice(value.indexOf(":") + 1);
    switch (value.split(":", 1)[0]) {
        case "int":
            return Number.isSafeInteger(Number(text))
                ? Number(text)
                : BigInt(text);
        case "real":
            return Number(text);
        case "blob":
            return Buffer.from(text, "hex");
        case "instant":
            return new Date(text);
        case "uuid":
        case "text":
            return text;
        default:
            return null;
    }
}

function encode(value: Value): string {
    if (value instanceof Uint8Array) {
        return `blob:${Buffer.from(value).toString("hex")}`;
    }
    if (typeof value === "bigint" || Number.isSafeInteger(value)) {
        return `int:${value}`;
    }
    return value === null
        ? "null:"
        : `${typeof value === "number" ? "real" : "text"}:${value}`;
}

function mapValues<A, B>(
    record: Record<string, A>,
    map: (value: A) => B,
): Record<string, B> {
    return Object.fromEntries(
        Object.entries(record).map(([name, value]) => [name, map(value)]),
    );
}

function encodeRows(rows: Row[] = []): Record<string, string>[] {
    return rows.map((row) => mapValues(row, encode));
}

function statement({ sql, params = [], named }: Sql): [string, Params] {
    return [sql, named ? mapValues(named, decode) : params.map(decode)];
}

async function perform(command: Command): Promise<object> {
    switch (command.op) {
        case "connect":
            live?.close();
            heartbeatMs = command.heartbeat * 1000;
            client = new Client(command.nodes, {
                token: command.token ?? undefined,
                caFile: command.ca_file,
                timeoutMs: command.timeout * 1000,
            });
            return {};
        case "transact": {
            const { replicas, key: idempotencyKey, node } = command;
            const statements = command.statements.map(statement);
            const { results, ...done } = await client.transact(statements, {
                replicas,
                idempotencyKey,
                node,
            });
            return {
                ...done,
                rows_affected: results.map((result) => result.rowsAffected),
                returned: encodeRows(results.at(-1)?.rows),
                generated: encode(results.at(-1)?.lastInsertRowid ?? null),
            };
        }
        case "burst": {
            const statements = command.statements.map(statement);
            const calls = Array.from({ length: command.count ?? 0 }, () =>
                client
                    .transact(statements, { replicas: command.replicas })
                    .then(
                        (done) => done.node,
                        (error) => error.code,
                    ),
            );
            return { outcomes: await Promise.all(calls) };
        }
        case "query": {
            if (command.limit === undefined) {
                return {
                    rows: encodeRows(await client.query(...statement(command))),
                };
            }
            const rows: Row[] = [];
            for await (const row of client.stream(...statement(command))) {
                if (rows.push(row) === command.limit) {
                    break;
                }
            }
            return { rows: encodeRows(rows) };
        }
        case "live":
            live = client.live(...statement(command), { heartbeatMs });
            return {};
        case "next": {
            const event = await live?.[Symbol.asyncIterator]().next();
            return {
                events: [event?.value?.type],
                rows: encodeRows(live?.rows),
                node: live?.node,
            };
        }
        case "interrupt":
            setTimeout(() => live?.close(), 100);
            return {
                ended: (await live?.[Symbol.asyncIterator]().next())?.done,
            };
        case "positions":
            client.positions.add(command.add ?? "");
            if (command.clear) {
                client.positions.clear();
            }
            return { tokens: client.positions.toString() };
    }
}

function describe(error: unknown): object {
    if (error instanceof VerdigrisError) {
        const key =
            error instanceof OutcomeUnknownError ||
            error instanceof ReplicationTimeoutError
                ? error.idempotencyKey
                : undefined;
        return {
            ...error,
            error: error.code,
            class: error.name,
            message: error.message,
            key,
        };
    }
    if (error instanceof TypeError || error instanceof RangeError) {
        return { error: "invalid_argument", message: error.message };
    }
    throw error;
}

for await (const line of createInterface({ input: process.stdin })) {
    console.log(
        JSON.stringify(await perform(JSON.parse(line)).catch(describe)),
    );
}
