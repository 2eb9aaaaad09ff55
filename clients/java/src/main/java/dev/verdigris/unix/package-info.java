/// Unix sockets at paths of any length.
///
/// - Not here: what is said on them.
/// - Imports: nothing of ours. Imported by: admin, client, consul.
/// - Thread: any; nothing is kept.
/// - Start at: `SocketPath`.
/// - Sources: unix(7).
@NullMarked
package dev.verdigris.unix;

import org.jspecify.annotations.NullMarked;
