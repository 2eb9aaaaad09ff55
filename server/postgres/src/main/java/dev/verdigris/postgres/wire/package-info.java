/// Frames the messages of PostgreSQL's wire protocol. Start with `MessageWriter` and
/// `MessageReader`. Instances are not thread-safe.
///
/// Sources: postgresql.org/docs/current/protocol-message-formats.html.
@NullMarked
package dev.verdigris.postgres.wire;

import org.jspecify.annotations.NullMarked;
