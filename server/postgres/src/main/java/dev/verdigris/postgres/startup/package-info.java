/// The settings of a listener, and what precedes a session: TLS, the startup message and
/// authentication. Start with `StartupHandshake`, which runs on the connection's thread. The
/// settings are thread-safe.
@NullMarked
package dev.verdigris.postgres.startup;

import org.jspecify.annotations.NullMarked;
