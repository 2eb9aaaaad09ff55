/// PostgreSQL's types, their conversions, and the choice among a function's overloads. Start with
/// `SqlType`. All values are immutable.
@NullMarked
package dev.verdigris.postgres.sql.typesystem;

import org.jspecify.annotations.NullMarked;
