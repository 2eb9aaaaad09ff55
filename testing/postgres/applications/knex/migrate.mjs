// Knex, with migrations in JavaScript.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

import connect from 'knex';

const { PGHOST, PGPORT, PGUSER, PGPASSWORD, PGDATABASE, PGSSLROOTCERT } = process.env;
const knex = connect({
    client: 'pg',
    connection: {
        host: PGHOST,
        port: Number(PGPORT),
        user: PGUSER,
        password: PGPASSWORD,
        database: PGDATABASE,
        ssl: PGSSLROOTCERT ? { ca: readFileSync(PGSSLROOTCERT, 'utf8') } : false,
    },
    migrations: { directory: new URL('steps', import.meta.url).pathname, loadExtensions: ['.mjs'] },
});

const cases = {
    async up() {
        const [, done] = await knex.migrate.latest();
        assert.equal(done.length, 2);
    },

    async again() {
        const [, done] = await knex.migrate.latest();
        assert.equal(done.length, 0);
    },

    async rows() {
        const [{ id }] = await knex('account').insert({ email: 'ida@example.org' }).returning('id');
        await knex('issue').insert({ title: 'It leaks', account_id: id });
        const issue = await knex('issue').first();
        assert.deepEqual([issue.state, issue.votes, issue.pinned], ['open', 0, false]);
        const fails = (table, row, code) => assert.rejects(knex(table).insert(row), { code });
        await fails('account', { email: 'ida@example.org' }, '23505');
        await fails('issue', { title: 'Nobody has it', account_id: 7_000 }, '23503');
        await fails('issue', { account_id: id }, '23502');
        await fails('issue', { title: 'Odd', account_id: id, state: 'odd' }, '23514');
    },

    async down() {
        await knex.migrate.down();
        assert.ok(await knex.schema.hasColumn('issue', 'labels'));
        assert.ok(!(await knex.schema.hasColumn('issue', 'votes')));
    },
};

const about = new URL('node_modules/knex/package.json', import.meta.url);
console.log('version', JSON.parse(readFileSync(about, 'utf8')).version);
for (const [name, run] of Object.entries(cases)) {
    try {
        await run();
        console.log('ok', name);
    } catch (error) {
        console.log(`failed ${name}: ${String(error.message).replaceAll(/\s+/g, ' ')}`);
    }
}
await knex.destroy();
