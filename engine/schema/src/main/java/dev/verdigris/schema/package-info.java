/// Decides which tables can be replicated, and migrates a database from one schema to another.
/// Clock tables and capture triggers are in `dev.verdigris.crr`.
///
/// Start with `SchemaChange.apply`, then read `SchemaBuilder`. For tables that clients create with
/// DDL, start with `ClusterSchema`. Every object is confined to the thread that owns its
/// connection. The rules follow cr-sqlite's conditions for a replicated table; see also
/// `docs/guides/schema.md` and `docs/design/schema.md`.
@NullMarked
package dev.verdigris.schema;

import org.jspecify.annotations.NullMarked;
