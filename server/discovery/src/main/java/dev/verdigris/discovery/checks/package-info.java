/// Runs the probes of health checks: HTTP, TCP, gRPC and scripts.
///
/// Start with [ProbeRunner]. All timers and sockets belong to one Netty event loop,
/// `discovery-checks`. Name lookups and scripts block, so they have threads of their own.
@NullMarked
package dev.verdigris.discovery.checks;

import org.jspecify.annotations.NullMarked;
