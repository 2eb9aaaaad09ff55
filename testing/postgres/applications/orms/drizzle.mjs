// Drizzle: generated migrations, the query builder and relational queries.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { relative } from 'node:path';

import { eq, sql, sum } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import { migrate } from 'drizzle-orm/node-postgres/migrator';

import * as schema from './drizzle-schema.mjs';
import { connection, eventually, run } from './harness.mjs';

const { boards, cards } = schema;
const first = drizzle({ connection: connection('PGPORT'), schema });
const second = drizzle({ connection: connection('SECOND_PGPORT'), schema });
const migrationsFolder = relative('.', `${process.env.SCRATCH}/migrations`);

/** @param {typeof first} db */
async function totalCost(db) {
    const [{ total }] = await db.select({ total: sum(cards.cost) }).from(cards);
    return total;
}

await run('drizzle-orm', {
    async create() {
        const options = ['--dialect=postgresql', '--schema=drizzle-schema.mjs'];
        execFileSync('node_modules/.bin/drizzle-kit', [
            'generate',
            ...options,
            '--out',
            migrationsFolder,
        ]);
        await migrate(first, { migrationsFolder });
        assert.equal(await first.$count(cards), 0);
    },

    async work() {
        const [{ id }] = await first.insert(boards).values({ name: 'Garden' }).returning();
        await first.transaction(async (transaction) => {
            await transaction.insert(cards).values([
                { board: id, title: 'Seeds', cost: '0.10' },
                { board: id, title: 'Spade', cost: '19.90', status: 'closed' },
            ]);
        });
        await first
            .insert(boards)
            .values({ name: 'Garden' })
            .onConflictDoUpdate({ target: boards.name, set: { archived: true } });
        const board = await first.query.boards.findFirst({
            columns: { archived: true },
            with: { cards: { columns: { title: true, status: true }, orderBy: cards.status } },
        });
        assert.deepEqual(board, {
            archived: true,
            cards: [
                { title: 'Seeds', status: 'open' },
                { title: 'Spade', status: 'closed' },
            ],
        });
    },

    async 'second-node'() {
        await eventually(() => totalCost(second), '20.00');
        await second
            .update(cards)
            .set({ cost: sql`${cards.cost} / 2` })
            .where(eq(cards.status, 'closed'));
        await eventually(() => totalCost(first), '10.05');
    },

    async unchanged() {
        await migrate(second, { migrationsFolder });
        const { rows } = await second.execute(sql`SELECT id FROM drizzle.__drizzle_migrations`);
        assert.equal(rows.length, 1);
    },
});
