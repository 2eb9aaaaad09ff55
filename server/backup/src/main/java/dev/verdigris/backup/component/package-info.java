/// Scheduled backups as a component of the server: the `[backup]` section and the schedule, which
/// runs on a platform thread of its own. Start with [BackupComponent].
@NullMarked
package dev.verdigris.backup.component;

import org.jspecify.annotations.NullMarked;
