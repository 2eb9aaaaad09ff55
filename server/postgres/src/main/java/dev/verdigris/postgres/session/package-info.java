/// Runs the query protocol for one client: prepared statements, portals, settings and `COPY`. Start
/// with `Session`, then `Commands` and `Executor`.
///
/// `Services` are shared and thread-safe. All other state is confined to the session's thread.
@NullMarked
package dev.verdigris.postgres.session;

import org.jspecify.annotations.NullMarked;
