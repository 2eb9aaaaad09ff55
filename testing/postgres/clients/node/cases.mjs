// The cases of ../README.md, for any client of Node.js.

import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';

import { formats } from './copy.mjs';

/** @typedef {{ password?: string, database?: string }} Login what is not as the environment says */

/**
 * A connection, as a client makes it.
 *
 * @typedef {object} Session
 * @property {(text: string, values?: unknown[]) => Promise<{ rows: any[], count: number | null }>} query
 * @property {(text: string) => Promise<any[][]>} script the rows of each statement in the text
 * @property {(work: (session: Session) => Promise<void>) => Promise<void>} transaction commits,
 *   unless the work fails
 * @property {(work: (session: Session) => Promise<void>) => Promise<void>} savepoint within a
 *   transaction: keeps what the work did, unless it fails
 * @property {(text: string, rows: unknown[][]) => Promise<void>} batch one statement with many
 *   lists of values, sent in one go
 * @property {(text: string, size: number) => AsyncIterable<any[]>} portions
 * @property {(text: string) => { ended: Promise<unknown>, cancel: () => void }} cancellable
 * @property {(text: string, bytes: Buffer) => Promise<void>} copyIn
 * @property {(text: string) => Promise<Buffer>} copyOut
 * @property {() => Promise<void>} close
 */

/** @typedef {(open: (changed?: Login) => Promise<Session>) => Promise<void>} Case */

const LONG_QUERY = `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000000000)
  SELECT count(*) FROM n`;

/** @type {Record<string, Case>} */
export const cases = {
    async login(open) {
        const session = await open();
        const { rows } = await session.query('SHOW server_version');
        assert.match(rows[0].server_version, /^\d/);
    },

    int8: type(
        'int8_value',
        'bigint',
        ['-9223372036854775808', '9223372036854775807', '0'].map(BigInt),
        String,
    ),
    float8: type('float8_value', 'double precision', [0.1, -Number.MAX_VALUE, Number.MIN_VALUE]),
    bool: type('bool_value', 'boolean', [true, false]),
    text: type('text_value', 'text', [
        '😀 naïve',
        `it's "quoted" \\ \\n $1 ? %s :x`,
        'a tab\tand\na line',
        '',
    ]),
    bytea: type('bytea_value', 'bytea', [Buffer.from([...Array(256).keys()]), Buffer.alloc(0)]),
    numeric: type('numeric_value', 'numeric', ['1234.5', '-0.25']),
    timestamp: type(
        'timestamp_value',
        'timestamp',
        ['2024-02-29 23:59:59.123456', '1969-07-20 20:17:40'],
        (text) => new Date(text),
    ),
    timestamptz: type('timestamptz_value', 'timestamptz', [
        new Date('2024-02-29T23:59:59.123+02:00'),
    ]),
    date: type(
        'date_value',
        'date',
        ['2024-02-29', '1969-07-20'],
        (text) => new Date(`${text} 00:00`),
    ),
    uuid: type('uuid_value', 'uuid', ['00112233-4455-6677-8899-aabbccddeeff']),

    async json(open) {
        const value = { a: "it's 😀", b: [1, 2.5, null, true] };
        const session = await open();
        await comesBack(session, 'json_value', 'json', value, value);
        const found = await session.query(
            "SELECT id FROM sample WHERE json_value ->> 'a' = $2 AND id = $1",
            [1, value.a],
        );
        assert.equal(found.rows.length, 1);
    },

    async null(open) {
        const session = await open();
        const types = 'int8 float8 bool text bytea numeric timestamp timestamptz date uuid json';
        const columns = types.split(' ').map((name) => `${name}_value`);
        await session.query('DELETE FROM sample');
        await session.query(
            `INSERT INTO sample (id, ${columns}) VALUES ($1, ${columns.map((_, i) => `$${i + 2}`)})`,
            [1, ...columns.map(() => null)],
        );
        const { rows } = await session.query('SELECT * FROM sample WHERE text_value IS NULL');
        assert.equal(rows.length, 1);
        assert.deepEqual(
            columns.map((column) => rows[0][column]),
            columns.map(() => null),
        );
    },

    async counts(open) {
        const session = await open();
        await session.query('DELETE FROM place');
        const counts = [];
        for (const statement of [
            "INSERT INTO place (shelf, level) VALUES ('a', 1), ('a', 2), ('b', 1)",
            "UPDATE place SET item = 5 WHERE shelf = 'a'",
            "DELETE FROM place WHERE shelf = 'b'",
            "DELETE FROM place WHERE shelf = 'b'",
        ]) {
            counts.push((await session.query(statement)).count);
        }
        assert.deepEqual(counts, [3, 2, 1, 0]);
    },

    async returning(open) {
        const session = await open();
        await session.query('DELETE FROM item');
        const insert = 'INSERT INTO item (price) VALUES ($1) RETURNING id, name, stock';
        const [first] = (await session.query(insert, [1.5])).rows;
        const [second] = (await session.query(insert, [2.5])).rows;
        assert.ok(BigInt(first.id) > 0n);
        assert.notEqual(first.id, second.id);
        assert.deepEqual([first.name, first.stock], ['new', '7']);
    },

    async upsert(open) {
        const session = await open();
        await session.query('DELETE FROM place');
        const insert = 'INSERT INTO place (shelf, level, item) VALUES ($1, $2, $3) ON CONFLICT';
        const update = `${insert} (shelf, level) DO UPDATE SET item = excluded.item`;
        await session.query(update, ['a', 1, 10]);
        await session.query(update, ['a', 1, 20]);
        const { count } = await session.query(`${insert} DO NOTHING`, ['a', 1, 30]);
        assert.equal(count, 0);
        assert.deepEqual(await column(session, 'SELECT item FROM place'), ['20']);
    },

    async commit(open) {
        const [writer, reader] = [await open(), await open()];
        const insert = 'INSERT INTO place (shelf, level) VALUES ($1, $2)';
        const levels = () => column(reader, 'SELECT level FROM place');
        await writer.query('DELETE FROM place');
        await writer.transaction(async (session) => {
            await session.query(insert, ['a', 1]);
            assert.deepEqual(await levels(), []);
        });
        assert.deepEqual(await levels(), ['1']);
        const work = writer.transaction(async (session) => {
            await session.query(insert, ['a', 2]);
            throw new Error('changed my mind');
        });
        await assert.rejects(work, /changed my mind/);
        assert.deepEqual(await levels(), ['1']);
    },

    async failed(open) {
        const session = await open();
        await session.query('DELETE FROM place');
        /** @type {string[]} */
        const states = [];
        const work = session.transaction(async (inside) => {
            await inside.query("INSERT INTO place (shelf, level) VALUES ('a', 1)");
            for (const statement of ['SELECT * FROM missing', 'SELECT 1']) {
                await inside.query(statement).catch((error) => states.push(error.code));
            }
            throw new Error('there is no point in going on');
        });
        await assert.rejects(work);
        assert.deepEqual(states, ['42P01', '25P02']);
        assert.deepEqual(await column(session, 'SELECT shelf FROM place'), []);
    },

    async savepoint(open) {
        const session = await open();
        const insert = 'INSERT INTO place (shelf, level) VALUES ($1, $2)';
        await session.query('DELETE FROM place');
        await session.transaction(async (outer) => {
            await outer.query(insert, ['a', 1]);
            await fails(
                '23505',
                outer.savepoint(async (inner) => {
                    await inner.query(insert, ['lost', 1]);
                    await inner.query(insert, ['a', 1]);
                }),
            );
            await outer.query(insert, ['b', 1]);
        });
        assert.deepEqual(await column(session, 'SELECT shelf FROM place ORDER BY shelf'), [
            'a',
            'b',
        ]);
    },

    async errors(open) {
        const session = await open();
        await session.query('DELETE FROM place');
        await session.query("INSERT INTO place (shelf, level) VALUES ('a', 1)");
        for (const [state, statement] of [
            ['23505', "INSERT INTO place (shelf, level) VALUES ('a', 1)"],
            ['23502', 'INSERT INTO item (name) VALUES (NULL)'],
            ['42P01', 'SELECT * FROM missing'],
            ['42601', 'SELEC 1'],
        ]) {
            await fails(state, session.query(statement));
            await works(session);
        }
    },

    async thousand(open) {
        const session = await open();
        const names = Array.from({ length: 10 }, (_, i) => `name ${i}`);
        await session.query('DELETE FROM item');
        for (const [i, name] of names.entries()) {
            await session.query('INSERT INTO item (id, name) VALUES ($1, $2)', [i + 1, name]);
        }
        for (let i = 0; i < 1000; i++) {
            const { rows } = await session.query('SELECT name FROM item WHERE id = $1', [
                (i % 10) + 1,
            ]);
            assert.deepEqual({ ...rows }, { 0: { name: names[i % 10] } });
        }
    },

    async batch(open) {
        const session = await open();
        const rows = Array.from({ length: 500 }, (_, i) => ['a', i, 2 * i]);
        await session.query('DELETE FROM place');
        await session.batch('INSERT INTO place (shelf, level, item) VALUES ($1, $2, $3)', rows);
        const written = await session.query('SELECT shelf, level, item FROM place ORDER BY level');
        assert.deepEqual(
            written.rows.map(({ shelf, level, item }) => [shelf, Number(level), Number(item)]),
            rows,
        );
    },

    async portions(open) {
        const session = await open();
        await session.query('DELETE FROM item');
        const values = Array.from({ length: 10_000 }, (_, i) => `(${i + 1}, 'name ${i}')`);
        await session.query(`INSERT INTO item (id, name) VALUES ${values}`);
        const sizes = [];
        const ids = [];
        for await (const rows of session.portions('SELECT id FROM item ORDER BY id', 100)) {
            sizes.push(rows.length);
            ids.push(...rows.map(({ id }) => Number(id)));
        }
        assert.deepEqual(sizes, Array(100).fill(100));
        assert.deepEqual(
            ids,
            values.map((_, i) => i + 1),
        );
    },

    async cancel(open) {
        const session = await open();
        const { ended, cancel } = session.cancellable(LONG_QUERY);
        let running = true;
        const stopped = fails('57014', ended).finally(() => (running = false));
        while (running) {
            cancel();
            await Promise.race([stopped, setTimeout(100)]);
        }
        await works(session);
    },

    async empty(open) {
        const session = await open();
        await session.script('');
        await session.query('');
        await works(session);
    },

    async several(open) {
        const session = await open();
        const results = await session.script('SELECT 1 AS n; SELECT 2 AS n');
        assert.deepEqual(
            results.map((rows) => Number(rows[0].n)),
            [1, 2],
        );
        await session.query('DELETE FROM place');
        const insert = "INSERT INTO place (shelf, level) VALUES ('a', 1)";
        await fails('23505', session.script(`${insert}; ${insert}`));
        assert.deepEqual(await column(session, 'SELECT shelf FROM place'), []);
    },

    async 'wrong-password'(open) {
        await fails('28P01', open({ password: 'wrong' }), process.env.PGUSER);
    },

    async 'wrong-database'(open) {
        await fails('3D000', open({ database: 'nowhere' }), 'nowhere');
    },

    async large(open) {
        const session = await open();
        const text = '0123456789'.repeat(500_000);
        await session.query('DELETE FROM sample');
        await session.query('INSERT INTO sample (id, text_value) VALUES ($1, $2)', [1, text]);
        const [read] = await column(session, 'SELECT text_value FROM sample');
        assert.ok(read === text, `${read.length} characters came back, or others`);
    },

    'copy-text': copy('text'),
    'copy-csv': copy('csv'),
    'copy-binary': copy('binary'),

    async catalog(open) {
        const session = await open();
        const tables = `SELECT table_name FROM information_schema.tables
      WHERE table_schema = current_schema() AND table_type = 'BASE TABLE' ORDER BY table_name`;
        assert.deepEqual(await column(session, tables), ['item', 'place', 'sample']);

        const columns = await session.query(
            `SELECT column_name, data_type, is_nullable FROM information_schema.columns
        WHERE table_schema = current_schema() AND table_name = $1 ORDER BY ordinal_position`,
            ['item'],
        );
        assert.deepEqual(columns.rows.map(Object.values), [
            ['id', 'bigint', 'NO'],
            ['name', 'text', 'NO'],
            ['price', 'double precision', 'YES'],
            ['stock', 'bigint', 'NO'],
            ['image', 'bytea', 'YES'],
        ]);

        const key = await session.query(
            `SELECT k.constraint_name, k.column_name FROM information_schema.table_constraints c
        JOIN information_schema.key_column_usage k
          ON k.constraint_schema = c.constraint_schema AND k.constraint_name = c.constraint_name
        WHERE c.constraint_type = 'PRIMARY KEY' AND c.table_name = $1 ORDER BY k.ordinal_position`,
            ['place'],
        );
        assert.deepEqual(key.rows.map(Object.values), [
            ['place_pkey', 'shelf'],
            ['place_pkey', 'level'],
        ]);

        const index = await session.query(
            `SELECT a.attname, x.indisunique FROM pg_index x
        JOIN pg_class i ON i.oid = x.indexrelid
        JOIN pg_attribute a ON a.attrelid = x.indrelid AND a.attnum = ANY (x.indkey)
        WHERE x.indrelid = 'item'::regclass AND i.relname = $1`,
            ['item_name'],
        );
        assert.deepEqual(index.rows.map(Object.values), [['name', false]]);
    },
};

/**
 * A case that writes, reads and finds each value.
 *
 * @template T
 * @param {string} name of the column
 * @param {string} sqlType
 * @param {T[]} values
 * @param {(value: T) => unknown} read what the clients make of a value that they read
 * @returns {Case}
 */
function type(name, sqlType, values, read = (value) => value) {
    return async (open) => {
        const session = await open();
        for (const value of values) {
            await comesBack(session, name, sqlType, value, read(value));
            const find = `SELECT id FROM sample WHERE ${name} = $2 AND id = $1`;
            const { rows } = await session.query(find, [1, value]);
            assert.equal(rows.length, 1, `${name} is not found by ${value}`);
        }
    };
}

/**
 * @param {Session} session
 * @param {string} name
 * @param {string} sqlType
 * @param {unknown} value
 * @param {unknown} expected
 */
async function comesBack(session, name, sqlType, value, expected) {
    await session.query('DELETE FROM sample');
    await session.query(`INSERT INTO sample (id, ${name}) VALUES ($1, $2)`, [1, value]);
    const stored = await column(session, `SELECT ${name} FROM sample WHERE id = $1`, [1]);
    assert.deepEqual(stored, [expected]);
    const cast = await column(session, `SELECT CAST($1 AS ${sqlType}) AS value`, [value]);
    assert.deepEqual(cast, [expected]);
}

/**
 * @param {'text' | 'csv' | 'binary'} format
 * @returns {Case}
 */
function copy(format) {
    const special = ['tab\tline\n"quoted" it\'s \\ \\n', '', 'null'];
    const places = Array.from({ length: 1000 }, (_, level) => ({
        shelf: special[level] ?? `shelf ${level}`,
        level,
        item: level % 3 === 0 ? null : level,
    }));
    const bytes = formats[format](places);
    return async (open) => {
        const session = await open();
        await session.query('DELETE FROM place');
        await session.copyIn(
            `COPY place (shelf, level, item) FROM STDIN (FORMAT ${format})`,
            bytes,
        );
        const shelves = await column(session, 'SELECT shelf FROM place ORDER BY level');
        assert.deepEqual(
            shelves,
            places.map(({ shelf }) => shelf),
        );
        const ordered = 'SELECT shelf, level, item FROM place ORDER BY level';
        const copied = await session.copyOut(`COPY (${ordered}) TO STDOUT (FORMAT ${format})`);
        assert.deepEqual(copied.toString('latin1'), bytes.toString('latin1'));
    };
}

/**
 * The only column of a query.
 *
 * @param {Session} session
 * @param {string} text
 * @param {unknown[]} [values]
 */
async function column(session, text, values) {
    const { rows } = await session.query(text, values);
    return rows.map((row) => Object.values(row)[0]);
}

/** @param {Session} session */
async function works(session) {
    assert.deepEqual(await column(session, 'SELECT CAST($1 AS text)', ['still here']), [
        'still here',
    ]);
}

/**
 * @param {string} state
 * @param {Promise<unknown>} work
 * @param {string} said what the message has to name
 */
async function fails(state, work, said = '') {
    await assert.rejects(work, (/** @type {any} */ error) => {
        assert.equal(error.code, state, `${error.code} instead of ${state}: ${error.message}`);
        assert.ok(error.message.includes(said), `"${error.message}" does not name ${said}`);
        return true;
    });
}
