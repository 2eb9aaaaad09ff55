// Connection parameters, and the output format that the runner reads.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';

const REPLICATION_MILLIS_MAX = 30_000;

/** @param {'PGPORT' | 'SECOND_PGPORT'} portVariable */
export function connection(portVariable) {
    return {
        host: String(process.env.PGHOST),
        port: Number(process.env[portVariable]),
        user: String(process.env.PGUSER),
        password: String(process.env.PGPASSWORD),
        database: String(process.env.PGDATABASE),
        ssl: { ca: readFileSync(String(process.env.PGSSLROOTCERT), 'utf8') },
    };
}

/**
 * Polls until `read` returns `expected`. It may fail while its tables are still missing.
 * @param {() => Promise<unknown>} read
 * @param {unknown} expected
 */
export async function eventually(read, expected) {
    const deadline = Date.now() + REPLICATION_MILLIS_MAX;
    for (;;) {
        try {
            return assert.deepEqual(await read(), expected);
        } catch (error) {
            if (Date.now() > deadline) throw error;
            await setTimeout(50);
        }
    }
}

/**
 * @param {string} name the npm package under test
 * @param {Record<string, () => Promise<void>>} cases
 */
export async function run(name, cases) {
    const manifest = new URL(`node_modules/${name}/package.json`, import.meta.url);
    console.log('version', JSON.parse(readFileSync(manifest, 'utf8')).version);
    for (const [name, test] of Object.entries(cases)) {
        try {
            await test();
            console.log('ok', name);
        } catch (error) {
            const { message, cause, sql, query } = Object(error);
            const details = [message, cause?.message, sql ?? query].filter(Boolean).join(': ');
            console.log(`failed ${name}: ${details.replaceAll(/\s+/g, ' ')}`);
        }
    }
    process.exit(0);
}
