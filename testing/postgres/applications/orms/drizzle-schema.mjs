import { relations } from 'drizzle-orm';
import * as pg from 'drizzle-orm/pg-core';

export const status = pg.pgEnum('status', ['open', 'closed']);

export const boards = pg.pgTable('boards', {
    id: pg.serial().primaryKey(),
    name: pg.varchar({ length: 40 }).notNull().unique(),
    archived: pg.boolean().default(false),
    created: pg.timestamp({ withTimezone: true }).defaultNow(),
});

export const cards = pg.pgTable(
    'cards',
    {
        id: pg.integer().primaryKey().generatedAlwaysAsIdentity(),
        board: pg.integer().references(() => boards.id, { onDelete: 'cascade' }),
        title: pg.text().notNull(),
        status: status().default('open'),
        cost: pg.numeric({ precision: 8, scale: 2 }),
        token: pg.uuid().defaultRandom(),
    },
    (table) => [pg.index('cards_by_board').on(table.board)],
);

export const boardRelations = relations(boards, ({ many }) => ({ cards: many(cards) }));

export const cardRelations = relations(cards, ({ one }) => ({
    owner: one(boards, { fields: [cards.board], references: [boards.id] }),
}));
