package dev.verdigris.net;

/// Decides from packet counts whether a peer still responds.
///
/// QUIC abandons a connection only at the idle timeout, so data sent to a killed peer is lost until
/// then. This class detects the failure earlier, when sent packets stay unacknowledged although
/// they included an ack-eliciting probe. Not thread-safe.
final class DeadPathDetector {
  /// The action that the connection must take.
  enum Action {
    /// No action.
    FINE,
    /// Send an ack-eliciting packet.
    PROBE,
    /// Close the connection.
    DEAD
  }

  private final long idleNanos;
  private final long silenceNanos;
  private final long unusedNanos;
  private final long intervalNanos;

  private long sentAtLastReceive;
  private long received = -1;
  private long sent;
  private long lastTrafficNanos;
  private long unansweredSinceNanos;
  private long checkedNanos;
  private boolean unanswered;
  private boolean probed;

  DeadPathDetector(TransportTimes times) {
    idleNanos = times.idleTimeout().toNanos();
    silenceNanos = times.ackTimeout().toNanos();
    unusedNanos = times.keepAliveLimit().toNanos();
    // Frequent enough for both timeouts, however they are configured.
    intervalNanos =
        Math.min(times.sampleInterval().toNanos(), Math.min(silenceNanos, idleNanos) / 5);
  }

  /// Returns the time between two checks.
  long intervalNanos() {
    return intervalNanos;
  }

  /// Returns whether a [#check] could find anything. It cannot if the last one saw neither traffic
  /// nor an unanswered packet, nothing was sent since, and no keep-alive is due. That applies to
  /// most connections of a large cluster, and reading their counts would dominate idle CPU time.
  boolean needsCheck(long nowNanos, long lastUsedNanos) {
    return received < 0
        || unanswered
        || lastTrafficNanos == checkedNanos
        || lastUsedNanos - checkedNanos >= 0
        || isQuiet(nowNanos);
  }

  private boolean isQuiet(long nowNanos) {
    return nowNanos - lastTrafficNanos >= idleNanos / 2 - intervalNanos;
  }

  /// Evaluates the connection's cumulative packet counts.
  ///
  /// @param lastUsedNanos when application data was last sent
  Action check(long sentPackets, long receivedPackets, long nowNanos, long lastUsedNanos) {
    checkedNanos = nowNanos;
    boolean hasReceived = receivedPackets != received;
    if (hasReceived || sentPackets != sent) {
      lastTrafficNanos = nowNanos;
    }
    sent = sentPackets;
    if (hasReceived) {
      received = receivedPackets;
      sentAtLastReceive = sentPackets;
      unanswered = false;
      return Action.FINE;
    }
    if (sentPackets > sentAtLastReceive) {
      return unanswered(nowNanos);
    }
    boolean used = nowNanos - lastUsedNanos < unusedNanos;
    return isQuiet(nowNanos) && used ? Action.PROBE : Action.FINE;
  }

  /// The packets sent may have been only acknowledgements, which get no response. So the path is
  /// probed before it is declared dead.
  private Action unanswered(long nowNanos) {
    if (!unanswered) {
      unanswered = true;
      unansweredSinceNanos = nowNanos;
      probed = false;
      return Action.FINE;
    }
    long silentNanos = nowNanos - unansweredSinceNanos;
    if (silentNanos >= silenceNanos && probed) {
      return Action.DEAD;
    }
    if (silentNanos >= silenceNanos / 2 && !probed) {
      probed = true;
      return Action.PROBE;
    }
    return Action.FINE;
  }
}
