/// An immutable syntax tree for SQLite's dialect of SQL, with a printer and a rewriter. Start with
/// `Select` and `Expression`. Trees are safe to share between threads. The subpackages create trees
/// from text and resolve their names. See `docs/adr/0024-own-sql-parser.md`.
@NullMarked
package dev.verdigris.sql;

import org.jspecify.annotations.NullMarked;
