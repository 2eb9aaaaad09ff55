package dev.verdigris.net;

import java.util.Map;

/// The transport's statistics since it started. Components named `open…` are gauges; the others are
/// monotonic counters.
///
/// @param datagramsSent datagrams passed to QUIC
/// @param datagramsReceived datagrams delivered to the handler
/// @param datagramsDropped datagrams not sent: queue full, too large, or peer unreachable
/// @param uniSent unidirectional messages passed to QUIC
/// @param uniSentBytes their size, including length prefixes
/// @param uniReceivedFrames frames of unidirectional messages delivered to the handler
/// @param uniReceivedBytes their size, excluding length prefixes
/// @param uniDropped unidirectional messages not sent: queue full, peer unreachable, or connection
///     lost
/// @param uniDroppedBytes their size
/// @param biOpened bidirectional streams that this node opened
/// @param biAccepted bidirectional streams that peers opened
/// @param biRefused bidirectional streams reset because of [TransportLimits#biStreamsTotal]
/// @param dials connection attempts
/// @param dialsFailed failed connection attempts
/// @param handshakesFailed inbound connections that closed before they were established
/// @param connectionsRefused inbound connections closed because of
///     [TransportLimits#inboundConnections], or of the limits of the [TcpPort]
/// @param connectionsSilent established connections closed because the peer stopped responding
/// @param tunnelsOpened TCP connections that this node opened because a peer did not respond
/// @param openOutgoing established outbound connections
/// @param openInbound inbound connections, including incomplete handshakes
/// @param openStreams streams being read: bidirectional ones, and inbound unidirectional ones
/// @param malformed rejected streams and datagrams, by reason
public record TransportStats(
    long datagramsSent,
    long datagramsReceived,
    long datagramsDropped,
    long uniSent,
    long uniSentBytes,
    long uniReceivedFrames,
    long uniReceivedBytes,
    long uniDropped,
    long uniDroppedBytes,
    long biOpened,
    long biAccepted,
    long biRefused,
    long dials,
    long dialsFailed,
    long handshakesFailed,
    long connectionsRefused,
    long connectionsSilent,
    long tunnelsOpened,
    long openOutgoing,
    long openInbound,
    long openStreams,
    Map<MalformedFrameException.Reason, Long> malformed) {}
