/// What discovery needs from the process that runs it: time, task queues, the membership, the
/// database and probes. The server implements these interfaces with threads and sockets, and the
/// simulator with events.
///
/// Start with [Environment]. Implementations are thread-safe.
@NullMarked
package dev.verdigris.discovery.environment;

import org.jspecify.annotations.NullMarked;
