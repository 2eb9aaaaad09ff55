/// Messages of PostgreSQL's protocol as bytes.
///
/// - Not here: what they mean (`verdigris.postgres`); values in rows (`verdigris.postgres.types`).
/// - Imports: nothing of ours. Imported by: postgres, postgres.types.
/// - Thread: one owner each.
/// - Start at: `Outgoing`, then `Incoming`.
/// - Sources: postgresql.org/docs/current/protocol-message-formats.html.
@NullMarked
package dev.verdigris.postgres.wire;

import org.jspecify.annotations.NullMarked;
