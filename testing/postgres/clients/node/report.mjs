// Runs the cases against a client, and prints one line for each as soon as it has ended.

import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';

import { cases } from './cases.mjs';

/** @import { Case, Login, Session } from './cases.mjs' */

const CASE_MILLIS_MAX = 30_000;

/** What the client cannot do with any server. */
export class Unsupported extends Error {}

/**
 * @param {string} library whose version is printed
 * @param {(changed?: Login) => Promise<Session>} connect
 */
export async function report(library, connect) {
    const about = new URL(`node_modules/${library}/package.json`, import.meta.url);
    console.log('version', JSON.parse(readFileSync(about, 'utf8')).version);
    for (const [name, run] of Object.entries(cases)) {
        console.log(await outcome(name, run, connect));
    }
    process.exit();
}

/**
 * @param {string} name
 * @param {Case} run
 * @param {(changed?: Login) => Promise<Session>} connect
 */
async function outcome(name, run, connect) {
    /** @type {Session[]} */
    const sessions = [];
    const open = async (/** @type {Login} */ changed = {}) => {
        const session = await connect(changed);
        sessions.push(session);
        return session;
    };
    try {
        await withinLimit(run(open));
        return `ok ${name}`;
    } catch (error) {
        const said = String(error instanceof Error ? error.message : error).replaceAll(/\s+/g, ' ');
        return `${error instanceof Unsupported ? 'unsupported' : 'failed'} ${name}: ${said}`;
    } finally {
        await Promise.allSettled(sessions.map((session) => session.close()));
    }
}

/** @param {Promise<void>} work */
async function withinLimit(work) {
    const abort = new AbortController();
    const late = setTimeout(CASE_MILLIS_MAX, undefined, { signal: abort.signal }).then(() => {
        throw new Error(`has not ended after ${CASE_MILLIS_MAX / 1000} seconds`);
    });
    try {
        await Promise.race([work, late]);
    } finally {
        abort.abort();
        late.catch(() => {});
    }
}
