// Sequelize: model synchronization, queries and table descriptions.

import assert from 'node:assert/strict';

import { DataTypes, Op, Sequelize, UniqueConstraintError } from 'sequelize';

import { connection, eventually, run } from './harness.mjs';

/** @param {'PGPORT' | 'SECOND_PGPORT'} portVariable */
function connect(portVariable) {
    const { user, ssl, ...rest } = connection(portVariable);
    const db = new Sequelize({
        ...rest,
        username: user,
        dialect: 'postgres',
        dialectOptions: { ssl },
        logging: false,
    });
    const Project = db.define('Project', {
        name: { type: DataTypes.STRING(40), allowNull: false, unique: true },
        budget: { type: DataTypes.DECIMAL(10, 2), defaultValue: 0 },
        labels: DataTypes.ARRAY(DataTypes.TEXT),
        settings: DataTypes.JSONB,
    });
    const Task = db.define(
        'Task',
        {
            title: DataTypes.TEXT,
            done: { type: DataTypes.BOOLEAN, defaultValue: false },
            priority: { type: DataTypes.ENUM('low', 'high'), defaultValue: 'low' },
        },
        { paranoid: true, indexes: [{ fields: ['done', 'priority'] }] },
    );
    Project.hasMany(Task, { onDelete: 'CASCADE' });
    return { db, Project, Task };
}

const { db, Project, Task } = connect('PGPORT');
const second = connect('SECOND_PGPORT');

await run('sequelize', {
    async create() {
        await db.sync();
        assert.deepEqual((await db.getQueryInterface().showAllTables()).sort(), [
            'Projects',
            'Tasks',
        ]);
    },

    async work() {
        const values = { name: 'Roof', budget: '10.10', labels: ['a'], settings: { floor: 2 } };
        const ProjectId = (await Project.create(values)).get('id');
        assert.equal(typeof ProjectId, 'number');
        await Task.bulkCreate([
            { ProjectId, title: 'Tiles', priority: 'high' },
            { ProjectId, title: 'Gutter' },
            { ProjectId, title: 'Chimney' },
        ]);
        await Task.destroy({ where: { title: { [Op.iLike]: 'chim%' } } });
        await assert.rejects(
            Project.create({ name: 'Roof' }),
            (error) => error instanceof UniqueConstraintError && error.fields.name === 'Roof',
        );
        await db.transaction((transaction) =>
            Project.increment({ budget: 0.2 }, { where: { id: ProjectId }, transaction }),
        );
        const { count, rows } = await Project.findAndCountAll({
            where: { labels: { [Op.contains]: ['a'] }, settings: { floor: 2 } },
            include: Task,
            order: [[Task, 'priority', 'ASC']],
            distinct: true,
            limit: 5,
        });
        const { budget, Tasks } = rows[0].toJSON();
        assert.deepEqual([count, budget, Tasks.length, Tasks[0].title], [1, '10.30', 2, 'Gutter']);
    },

    async 'second-node'() {
        await eventually(() => second.Task.count(), 2);
        await second.Project.upsert({ name: 'Cellar', budget: 5 });
        await eventually(() => Project.sum('budget'), 15.3);
    },

    async unchanged() {
        const schema = second.db.getQueryInterface();
        await second.db.sync();
        assert.equal(Object(await schema.showIndex('Tasks')).length, 2);
        const { id, done, priority } = await schema.describeTable('Tasks');
        assert.deepEqual(
            [
                id.type,
                id.primaryKey,
                done.defaultValue,
                priority.defaultValue,
                Object(priority).special,
            ],
            ['INTEGER', true, false, 'low', ['low', 'high']],
        );
        const [key] = Object(await schema.getForeignKeyReferencesForTable('Tasks'));
        assert.equal(key.referencedTableName, 'Projects');
    },
});
