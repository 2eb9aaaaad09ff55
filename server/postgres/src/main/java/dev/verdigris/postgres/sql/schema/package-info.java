/// What the translation knows about the database, and how PostgreSQL's types, sequences, views and
/// schemas are stored in SQLite. Start with `Schema`, whose implementations have their own
/// threading rules. The other classes have no mutable state.
@NullMarked
package dev.verdigris.postgres.sql.schema;

import org.jspecify.annotations.NullMarked;
