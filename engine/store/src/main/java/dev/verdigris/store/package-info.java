/// The storage API of a node: a replicated SQLite database with one writer and a pool of readers.
/// Start with [Store], which a running node opens and which may be used from any thread. Its
/// consumers depend on one of [ClientSql], [ChangeSource], [Replication], [SchemaAdministration]
/// and [StoreMaintenance]. [Replica] is the same database without threads, for the simulator and
/// the offline tools, such as [SnapshotFile] and [DatabaseCheck].
///
/// The subpackages implement this API and are not exported. `dev.verdigris.crr` keeps the CRDT
/// metadata, whose layout is described in `docs/adr/0006-one-clock-row-per-row.md`, and
/// `dev.verdigris.schema` validates and migrates schemas.
@NullMarked
package dev.verdigris.store;

import org.jspecify.annotations.NullMarked;
