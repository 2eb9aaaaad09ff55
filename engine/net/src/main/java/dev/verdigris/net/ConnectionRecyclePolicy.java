package dev.verdigris.net;

import java.time.Duration;

/// What its streams have left behind on one connection, and whether another should take over.
/// QUIC's libraries forget none of it while the connection lasts, which may be for months. Owned by
/// the connection's event loop.
final class ConnectionRecyclePolicy {
  /// Of a conversation that broke off they keep as many bytes as of so many other streams.
  static final int STREAMS_PER_BROKEN = 64;

  private final int streamsMax;
  private final long blockedNanosMax;
  private long streams;
  private int conversations;
  private long freeNanos;

  /// @param blockedMax how long the peer may allow no conversation though none is open
  ConnectionRecyclePolicy(int streamsMax, Duration blockedMax, long nowNanos) {
    this.streamsMax = streamsMax;
    this.blockedNanosMax = blockedMax.toNanos();
    this.freeNanos = nowNanos;
  }

  void oneWayStreamOpened() {
    streams++;
  }

  void conversationOpened() {
    conversations++;
  }

  /// @param isWhole whether it was read to its end
  void conversationClosed(boolean isWhole) {
    conversations--;
    streams += isWhole ? 1 : STREAMS_PER_BROKEN;
  }

  boolean hasConversations() {
    return conversations > 0;
  }

  /// To be asked at an interval. A conversation that was stopped may go on counting at the peer
  /// among those that are open, until it allows no more.
  ///
  /// @param conversationsAllowed how many more the peer lets us open
  boolean isWornOut(long conversationsAllowed, long nowNanos) {
    if (conversationsAllowed > 0 || hasConversations()) {
      freeNanos = nowNanos;
    }
    return streams >= streamsMax || nowNanos - freeNanos >= blockedNanosMax;
  }
}
