/// Backups of a node's database: makes them while the node runs, and puts them in its place again.
///
/// - Not here: what a snapshot is inside (`SnapshotFile` in `verdigris.store`); the file that keeps
///   a node off its database (`DatabaseLock` in `verdigris.agent`).
/// - Imports: model, time, sqlite, crr, adopt, store. Imported by: the agent, the command.
/// - Thread: any platform thread; one call is one thread's.
/// - Start at: `Backup.run`, then `Restore.run`.
/// - Sources: `docs/backup.md`; sqlite.org/howtocorrupt.html for what must never be done to a file.
@NullMarked
package dev.verdigris.backup;

import org.jspecify.annotations.NullMarked;
