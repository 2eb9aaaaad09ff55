package dev.verdigris.http.transport;

import java.time.Duration;

/// The limits and timeouts that the transport enforces.
///
/// @param connectionsMax the maximum number of open connections
/// @param idleTimeout how long a connection may stay open without a request
/// @param shutdownGrace how long an idle connection stays open during shutdown
/// @param drainTimeout how long active requests may take to finish after the grace period
/// @param readTimeout how long a client may pause while sending a request body
/// @param writeTimeout how long a client may go without reading any of a response
public record TransportLimits(
    int connectionsMax,
    Duration idleTimeout,
    Duration shutdownGrace,
    Duration drainTimeout,
    Duration readTimeout,
    Duration writeTimeout) {}
