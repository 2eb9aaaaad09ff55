/// The interfaces and values of the storage API: a replicated SQLite database with one writer and a
/// pool of readers. Code that does not own the database depends on one of [ClientSql],
/// [ChangeSource], [Replication], [SchemaAdministration] and [StoreMaintenance], which may be used
/// from any thread.
///
/// This package uses none of its subpackages. `dev.verdigris.store.database` opens a database, and
/// the others implement it and are not exported.
@NullMarked
package dev.verdigris.store;

import org.jspecify.annotations.NullMarked;
