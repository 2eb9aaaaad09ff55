// Postgres.js (`postgres`).

import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';

import postgres from 'postgres';

import { report } from './report.mjs';

/** @import { Login, Session } from './cases.mjs' */

const authority = process.env.PGSSLROOTCERT;
const encryption = authority ? { ssl: { ca: readFileSync(authority, 'utf8') } } : {};

/** @implements {Session} */
class PostgresJs {
    /** @param {any} sql the client's, or a transaction's, which lacks some of its methods */
    constructor(sql) {
        this.sql = sql;
    }

    /** @param {Login} [changed] */
    static async connect(changed) {
        const sql = postgres({ max: 1, ...encryption, ...changed });
        await sql`SELECT 1`;
        return new PostgresJs(sql);
    }

    /**
     * @param {string} text
     * @param {unknown[]} [values]
     */
    async query(text, values = []) {
        const rows = await this.prepared(text, values);
        return { rows, count: rows.count };
    }

    /**
     * What a tagged template does, for a text that numbers its parameters itself.
     *
     * @param {string} text
     * @param {unknown[]} values
     */
    prepared(text, values) {
        const options = { prepare: true, simple: false };
        return this.sql.unsafe(text, values, options);
    }

    /** @param {string} text */
    async script(text) {
        const results = await this.sql.unsafe(text);
        return Array.isArray(results[0]) ? results : [results];
    }

    /** @param {(session: Session) => Promise<void>} work */
    async transaction(work) {
        await this.sql.begin((/** @type {any} */ sql) => work(new PostgresJs(sql)));
    }

    /** @param {(session: Session) => Promise<void>} work */
    async savepoint(work) {
        await this.sql.savepoint((/** @type {any} */ sql) => work(new PostgresJs(sql)));
    }

    /**
     * @param {string} text
     * @param {unknown[][]} rows
     */
    async batch(text, rows) {
        await this.sql.batch(rows.map((values) => this.prepared(text, values)));
    }

    /**
     * @param {string} text
     * @param {number} size
     */
    portions(text, size) {
        return this.prepared(text, []).cursor(size);
    }

    /** @param {string} text */
    cancellable(text) {
        const query = this.prepared(text, []).execute();
        return { ended: query, cancel: () => query.cancel() };
    }

    /**
     * @param {string} text
     * @param {Buffer} bytes
     */
    async copyIn(text, bytes) {
        await pipeline(Readable.from([bytes]), await this.sql.unsafe(text).writable());
    }

    /** @param {string} text */
    async copyOut(text) {
        return buffer(await this.sql.unsafe(text).readable());
    }

    async close() {
        await this.sql.end({ timeout: 1 });
    }
}

await report('postgres', PostgresJs.connect);
