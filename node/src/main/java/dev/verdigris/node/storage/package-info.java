/// The files of a node: the database and its lock, schema files, native libraries, retired
/// databases, and the staging directories in which a replacement database is prepared.
///
/// Start with [Stores] and [DatabaseLock]. SQL and the CRDT engine are in `dev.verdigris.store`.
/// Methods that open SQLite directly must run on a platform thread.
@NullMarked
package dev.verdigris.node.storage;

import org.jspecify.annotations.NullMarked;
