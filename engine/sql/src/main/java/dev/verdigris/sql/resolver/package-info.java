/// Binds the names in a syntax tree to tables and columns, by SQLite's scoping rules. Start with
/// [dev.verdigris.sql.resolver.Resolver]. A resolver is confined to the thread that uses it.
@NullMarked
package dev.verdigris.sql.resolver;

import org.jspecify.annotations.NullMarked;
