/** @param {import('knex').Knex} knex */
export async function up(knex) {
    await knex.schema.createTable('account', (table) => {
        table.increments();
        table.string('email').notNullable().unique();
        table.timestamps(true, true);
    });
    await knex.schema.createTable('issue', (table) => {
        table.bigIncrements('id');
        table.string('title', 200).notNullable();
        table.enu('state', ['open', 'closed']).notNullable().defaultTo('open');
        table
            .bigInteger('account_id')
            .notNullable()
            .references('id')
            .inTable('account')
            .onDelete('CASCADE')
            .index();
        table.jsonb('labels').defaultTo('[]');
        table.uuid('token').defaultTo(knex.fn.uuid());
        table.boolean('pinned').notNullable().defaultTo(false);
    });
}

/** @param {import('knex').Knex} knex */
export async function down(knex) {
    await knex.schema.dropTable('issue');
    await knex.schema.dropTable('account');
}
