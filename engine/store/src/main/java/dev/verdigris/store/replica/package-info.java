/// The operations that write a database: client transactions, merging, schema changes, tombstone
/// removal and storage upkeep. Start with [ReplicaCore], which creates one component for each, and
/// [TransactionManager], which they share. The package starts no thread, and its objects are used
/// by one platform thread at a time.
@NullMarked
package dev.verdigris.store.replica;

import org.jspecify.annotations.NullMarked;
