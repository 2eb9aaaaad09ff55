/// The result of a translation, which the server executes. Start with `PostgresCommand`. All values
/// are immutable.
@NullMarked
package dev.verdigris.postgres.sql.command;

import org.jspecify.annotations.NullMarked;
