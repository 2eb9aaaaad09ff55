/// Plans the statements that define tables, views, enums, sequences and schemas, as scripts of
/// simpler statements. Start with `TypedDefinitions`. A script is planned on the thread that
/// executes it.
@NullMarked
package dev.verdigris.postgres.sql.ddl;

import org.jspecify.annotations.NullMarked;
