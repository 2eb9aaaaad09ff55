/** @param {import('knex').Knex} knex */
export async function up(knex) {
    await knex('account').insert({ email: 'root@example.org' });
    await knex.schema.alterTable('issue', (table) => {
        table.integer('votes').notNullable().defaultTo(0);
        table.timestamp('due');
        table.dropColumn('labels');
        table.index(['state', 'votes']);
    });
    await knex.schema.alterTable('issue', (table) => {
        table.string('title', 400).notNullable().alter();
        table.unique(['title', 'account_id']);
    });
}

/** @param {import('knex').Knex} knex */
export async function down(knex) {
    await knex.schema.alterTable('issue', (table) => {
        table.dropUnique(['title', 'account_id']);
        table.dropIndex(['state', 'votes']);
        table.dropColumn('votes');
        table.dropColumn('due');
        table.jsonb('labels').defaultTo('[]');
    });
}
