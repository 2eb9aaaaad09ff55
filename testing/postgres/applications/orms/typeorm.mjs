// TypeORM: schema synchronization, repositories and the query builder.

import assert from 'node:assert/strict';

import { DataSource, EntitySchema, ILike } from 'typeorm';

import { connection, eventually, run } from './harness.mjs';

/** @param {import('typeorm').EntitySchemaOptions<import('typeorm').ObjectLiteral>} options */
const entity = (options) => new EntitySchema(options);

const Member = entity({
    name: 'member',
    columns: {
        id: { type: 'int', primary: true, generated: true },
        email: { type: 'varchar', length: 80, unique: true },
        active: { type: 'boolean', default: true },
        role: { type: 'enum', enum: ['reader', 'editor'], default: 'reader' },
        credit: { type: 'numeric', precision: 10, scale: 2, default: 0 },
        profile: { type: 'jsonb', default: {} },
        createdAt: { type: 'timestamptz', createDate: true },
    },
    relations: {
        photos: { type: 'one-to-many', target: 'photo', inverseSide: 'member', cascade: true },
    },
});

const Photo = entity({
    name: 'photo',
    columns: {
        id: { type: 'uuid', primary: true, generated: 'uuid' },
        title: { type: 'text', default: 'untitled' },
        views: { type: 'smallint', default: 0 },
        tags: { type: 'text', array: true, nullable: true },
        updatedAt: { type: 'timestamp', updateDate: true },
    },
    relations: { member: { type: 'many-to-one', target: 'member', onDelete: 'CASCADE' } },
    indices: [{ columns: ['title', 'views'] }],
    checks: [{ expression: '"views" >= 0' }],
});

/** @param {'PGPORT' | 'SECOND_PGPORT'} portVariable */
function dataSource(portVariable) {
    const { user, ...rest } = connection(portVariable);
    return new DataSource({
        ...rest,
        type: 'postgres',
        username: user,
        uuidExtension: 'pgcrypto',
        installExtensions: false,
        entities: [Member, Photo],
    });
}

const first = dataSource('PGPORT');
const second = dataSource('SECOND_PGPORT');

await run('typeorm', {
    async create() {
        await first.initialize();
        await first.synchronize();
        assert.equal(await first.manager.count(Member), 0);
    },

    async work() {
        const [ida] = await first.manager.save(Member, [
            {
                email: 'ida@example.org',
                photos: [{ title: 'Harbor', tags: ['sea'] }, { views: 3 }],
            },
            { email: 'bo@example.org', role: 'editor', credit: '1.50' },
        ]);
        const { id, active, role, credit, createdAt } = Object(ida);
        assert.deepEqual([typeof id, active, role, credit], ['number', true, 'reader', '0.00']);
        assert.ok(Math.abs(createdAt - Date.now()) < 60_000);
        await first.transaction(async (manager) => {
            await manager.findOneOrFail(Member, {
                where: { id },
                lock: { mode: 'pessimistic_write' },
            });
            await manager.increment(Photo, { title: ILike('harb%') }, 'views', 2);
        });
        const [members, count] = await first.manager.findAndCount(Member, {
            relations: { photos: true },
            order: { email: 'DESC' },
            take: 1,
        });
        assert.deepEqual([count, members[0].photos.length], [2, 2]);
        assert.equal(await first.manager.sum(Photo, 'views'), 5);
    },

    async 'second-node'() {
        await second.initialize();
        await eventually(() => second.manager.sum(Photo, 'views'), 5);
        await second.manager.upsert(Member, { email: 'bo@example.org', active: false }, ['email']);
        await eventually(() => first.manager.countBy(Member, { active: false }), 1);
    },

    async unchanged() {
        for (const source of [first, second]) {
            const { upQueries } = await source.driver.createSchemaBuilder().log();
            assert.deepEqual(
                upQueries.map(({ query }) => query),
                [],
            );
        }
    },
});
