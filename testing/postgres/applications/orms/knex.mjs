// Knex: migrations, constraints and queries.

import assert from 'node:assert/strict';

import connect from 'knex';

import { connection, eventually, run } from './harness.mjs';

const directory = new URL('knex-steps', import.meta.url).pathname;
const knex = connect({
    client: 'pg',
    connection: connection('PGPORT'),
    migrations: { directory, loadExtensions: ['.mjs'] },
});

/**
 * @param {string} table
 * @param {object} row
 * @param {string} code the expected SQLSTATE
 */
function rejects(table, row, code) {
    return assert.rejects(async () => await knex(table).insert(row), { code });
}

await run('knex', {
    async create() {
        const [, applied] = await knex.migrate.latest();
        assert.equal(applied.length, 2);
    },

    async work() {
        const [{ id }] = await knex('account').insert({ email: 'ida@example.org' }).returning('id');
        await knex('issue').insert({ title: 'It leaks', account_id: id });
        const issue = await knex('issue').first();
        assert.deepEqual([issue.state, issue.votes, issue.pinned], ['open', 0, false]);
        await rejects('account', { email: 'ida@example.org' }, '23505');
        await rejects('issue', { title: 'Orphan', account_id: 7_000 }, '23503');
        await rejects('issue', { account_id: id }, '23502');
        await rejects('issue', { title: 'Odd', account_id: id, state: 'odd' }, '23514');
    },

    async 'second-node'() {
        const second = connect({ client: 'pg', connection: connection('SECOND_PGPORT') });
        await eventually(async () => await second('issue').pluck('votes'), [0]);
        await second('issue').increment('votes', 2);
        await eventually(async () => await knex('issue').pluck('votes'), [2]);
    },

    async unchanged() {
        const [, applied] = await knex.migrate.latest();
        assert.equal(applied.length, 0);
        await knex.migrate.down();
        assert.ok(await knex.schema.hasColumn('issue', 'labels'));
        assert.ok(!(await knex.schema.hasColumn('issue', 'votes')));
    },
});
