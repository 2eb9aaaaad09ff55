package dev.verdigris.net;

/// The limits at which the transport drops or rejects data. [TransportStats] counts each case.
///
/// @param peers remote addresses with an outbound connection or its state; at the limit no new
///     address is dialed
/// @param inboundConnections concurrent inbound connections, including incomplete handshakes; at
///     the limit a new one is closed
/// @param uniStreams open unidirectional streams from one peer; QUIC enforces the limit
/// @param biStreams open bidirectional streams from one peer; QUIC enforces the limit
/// @param biStreamsTotal open bidirectional streams from all peers; at the limit a new one is reset
/// @param uniFrameBytes the largest frame on a unidirectional stream; a larger one aborts its
///     stream
/// @param biFrameBytes the largest frame on a bidirectional stream; a larger one aborts its stream
/// @param unfinishedBytes the partially received frames of one connection; a stream that needs more
///     is rejected. Must fit one frame of either kind
/// @param queuedDatagrams datagrams queued for one peer; at the limit the oldest is dropped
/// @param queuedUniBytes unidirectional messages queued for one peer; at the limit the oldest is
///     dropped
/// @param uniBytesInFlight unidirectional messages for one peer that were passed to QUIC but not
///     yet accepted by it
/// @param biBufferedBytes the buffered frames per direction of a bidirectional stream; at the limit
///     the writer blocks
/// @param waitingOpens requests to open a bidirectional stream that wait for one peer to become
///     reachable; further ones fail immediately
/// @param streamsPerConnection streams opened on one outbound connection before it is replaced. The
///     QUIC libraries retain about 12 bytes per stream at both ends until the connection closes
/// @param connections established connections in both directions; above this number, the least
///     recently used idle ones are closed
public record TransportLimits(
    int peers,
    int inboundConnections,
    int uniStreams,
    int biStreams,
    int biStreamsTotal,
    int uniFrameBytes,
    int biFrameBytes,
    int unfinishedBytes,
    int queuedDatagrams,
    int queuedUniBytes,
    int uniBytesInFlight,
    int biBufferedBytes,
    int waitingOpens,
    int streamsPerConnection,
    int connections) {
  /// Suitable for clusters of up to a few thousand nodes.
  public static final TransportLimits DEFAULT =
      new TransportLimits(
          8_192, 8_192, 256, 32, 512, 10 << 20, 16 << 20, 32 << 20, 512, 16 << 20, 1 << 20,
          256 << 10, 64, 100_000, 256);

  public TransportLimits {
    for (int each :
        new int[] {
          peers,
          inboundConnections,
          uniStreams,
          biStreams,
          biStreamsTotal,
          uniFrameBytes,
          biFrameBytes,
          unfinishedBytes,
          queuedDatagrams,
          queuedUniBytes,
          uniBytesInFlight,
          biBufferedBytes,
          waitingOpens,
          streamsPerConnection,
          connections
        }) {
      if (each < 1) {
        throw new IllegalArgumentException("every limit must be at least 1, not " + each);
      }
    }
    if (unfinishedBytes < Math.max(uniFrameBytes, biFrameBytes)) {
      throw new IllegalArgumentException(
          "unfinishedBytes must be at least the size of the largest frame");
    }
  }

  public TransportLimits withConnections(int newConnections) {
    return new TransportLimits(
        peers,
        inboundConnections,
        uniStreams,
        biStreams,
        biStreamsTotal,
        uniFrameBytes,
        biFrameBytes,
        unfinishedBytes,
        queuedDatagrams,
        queuedUniBytes,
        uniBytesInFlight,
        biBufferedBytes,
        waitingOpens,
        streamsPerConnection,
        newConnections);
  }
}
