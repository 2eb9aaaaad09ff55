/// Recursive-descent parsers for SQLite's grammar (`parse.y`) and for the additions of PostgreSQL's
/// dialect. Start with [dev.verdigris.sql.parser.Sql]. Each call creates its own parsers, so any
/// thread may parse.
@NullMarked
package dev.verdigris.sql.parser;

import org.jspecify.annotations.NullMarked;
