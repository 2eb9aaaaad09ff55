/// An immutable syntax tree for SQLite's dialect of SQL, with a printer and a rewriter. Start with
/// `Select` and `Expression`. Trees are safe to share between threads. The subpackages create trees
/// from text and resolve their names. See `docs/design/dependencies.md#the-sql-parser`.
@NullMarked
package dev.verdigris.sql;

import org.jspecify.annotations.NullMarked;
