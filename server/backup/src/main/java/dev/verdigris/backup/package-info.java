/// Backs up a node's database while the node runs, and restores it. Start with `Backup.run`, then
/// `Restore.run`. Each call runs on the caller's thread, which must be a platform thread.
///
/// `SnapshotFile` in the store module defines the contents of a snapshot, and the node's
/// `DatabaseLock` keeps a node from opening its database during a restore. See
/// `docs/operations/backup.md`, and sqlite.org/howtocorrupt.html for the file operations that must
/// be avoided.
@NullMarked
package dev.verdigris.backup;

import org.jspecify.annotations.NullMarked;
