// node-postgres (`pg`), with pg-cursor and pg-copy-streams.
//
//     node-postgres.mjs          as it is
//     node-postgres.mjs named    with names for statements, which it then prepares only once

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';

import pg from 'pg';
import { from, to } from 'pg-copy-streams';
import Cursor from 'pg-cursor';

import { report } from './report.mjs';

/** @import { Login, Session } from './cases.mjs' */

const isNamed = process.argv[2] === 'named';
const authority = process.env.PGSSLROOTCERT;
const encryption = authority ? { ssl: { ca: readFileSync(authority, 'utf8') } } : {};

/** @implements {Session} */
class NodePostgres {
    /** @param {pg.Client} client */
    constructor(client) {
        this.client = client;
    }

    /** @param {Login & pg.ClientConfig} [changed] */
    static async connect(changed) {
        const client = new pg.Client({ ...encryption, ...changed });
        client.on('error', (error) => console.error('lost a connection:', error.message));
        await client.connect();
        return new NodePostgres(client);
    }

    /**
     * @param {string} text
     * @param {unknown[]} [values]
     */
    async query(text, values) {
        const name = isNamed ? createHash('md5').update(text).digest('hex') : undefined;
        const { rows, rowCount } = await this.client.query({ name, text, values });
        return { rows, count: rowCount };
    }

    /** @param {string} text */
    async script(text) {
        return [await this.client.query(text)].flat().map((result) => result.rows);
    }

    /** @param {(session: Session) => Promise<void>} work */
    async transaction(work) {
        await this.client.query('BEGIN');
        try {
            await work(this);
        } catch (error) {
            await this.client.query('ROLLBACK');
            throw error;
        }
        await this.client.query('COMMIT');
    }

    /** @param {(session: Session) => Promise<void>} work */
    async savepoint(work) {
        await this.client.query('SAVEPOINT here');
        try {
            await work(this);
        } catch (error) {
            await this.client.query('ROLLBACK TO SAVEPOINT here');
            throw error;
        }
        await this.client.query('RELEASE SAVEPOINT here');
    }

    /**
     * @param {string} text
     * @param {unknown[][]} rows
     */
    async batch(text, rows) {
        const { client } = await NodePostgres.connect({ pipeline: true });
        try {
            await Promise.all(rows.map((values) => client.query(text, values)));
        } finally {
            await client.end();
        }
    }

    /**
     * @param {string} text
     * @param {number} size
     */
    async *portions(text, size) {
        const cursor = this.client.query(new Cursor(text));
        for (let rows = await cursor.read(size); rows.length > 0; rows = await cursor.read(size)) {
            yield rows;
        }
        await cursor.close();
    }

    /** @param {string} text */
    cancellable(text) {
        const query = new pg.Query(text);
        const ended = new Promise((resolve, reject) => {
            query.on('end', resolve);
            query.on('error', reject);
        });
        this.client.query(query);
        const canceller = () => /** @type {any} */ (new pg.Client(encryption));
        return { ended, cancel: () => canceller().cancel(this.client, query) };
    }

    /**
     * @param {string} text
     * @param {Buffer} bytes
     */
    async copyIn(text, bytes) {
        await pipeline(Readable.from([bytes]), this.client.query(from(text)));
    }

    /** @param {string} text */
    async copyOut(text) {
        return buffer(this.client.query(to(text)));
    }

    async close() {
        await this.client.end();
    }
}

await report('pg', NodePostgres.connect);
