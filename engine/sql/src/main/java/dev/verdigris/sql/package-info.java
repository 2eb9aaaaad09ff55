/// SQL as a tree: reading it as SQLite does, changing it, writing it.
///
/// - Not here: running SQL (`verdigris.sqlite`); what a schema may hold (`verdigris.schema`).
/// - Imports: nothing of ours. Imported by: cli, cli.prompt, cli.sql, crr, schema, live.plan.
/// - Thread: values and pure functions; any.
/// - Start at: `Sql.parse`, then `Select` and `Expression`; `Resolver` for what names stand for.
/// - Sources: SQLite's `parse.y` and `tokenize.c`; `docs/adr/0024-a-parser-of-our-own.md`.
@NullMarked
package dev.verdigris.sql;

import org.jspecify.annotations.NullMarked;
