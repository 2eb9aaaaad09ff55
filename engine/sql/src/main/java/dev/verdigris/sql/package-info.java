/// An immutable syntax tree for SQLite's dialect of SQL, with a parser, a printer, a rewriter and a
/// name resolver. Start with `Sql.parse`, then `Select` and `Expression`. `Resolver` binds names to
/// tables and columns. Trees are safe to share between threads.
///
/// Sources: SQLite's `parse.y` and `tokenize.c`; `docs/adr/0024-own-sql-parser.md`.
@NullMarked
package dev.verdigris.sql;

import org.jspecify.annotations.NullMarked;
