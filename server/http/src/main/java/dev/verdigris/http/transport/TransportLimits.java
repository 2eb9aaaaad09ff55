package dev.verdigris.http.transport;

import java.time.Duration;

/// The limits and timeouts that the transport enforces.
///
/// @param drainTimeout how long active requests may take to finish at shutdown
/// @param readTimeout how long a client may pause while sending a request body
/// @param writeTimeout how long a client may go without reading any of a response
public record TransportLimits(Duration drainTimeout, Duration readTimeout, Duration writeTimeout) {}
