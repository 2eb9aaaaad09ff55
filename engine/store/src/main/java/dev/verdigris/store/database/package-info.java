/// The classes that open a database file. Start with [Store], which a running node opens and which
/// may be used from any thread. [Replica] is the same database without threads, for the simulator
/// and the offline tools, such as [SnapshotFile] and [DatabaseCheck]. Those run on one platform
/// thread.
@NullMarked
package dev.verdigris.store.database;

import org.jspecify.annotations.NullMarked;
