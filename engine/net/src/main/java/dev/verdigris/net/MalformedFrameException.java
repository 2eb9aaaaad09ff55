package dev.verdigris.net;

/// Thrown for malformed input from a peer. Only the affected stream or datagram is discarded.
public final class MalformedFrameException extends Exception {
  private static final long serialVersionUID = 1L;

  /// What was wrong, as counted in [TransportStats#malformed].
  public enum Reason {
    /// The length prefix exceeds the limit for this kind of stream.
    OVERSIZED,
    /// A frame is empty where a payload is required.
    EMPTY,
    /// The stream ended inside a frame, or a bidirectional stream ended without its end marker.
    TRUNCATED,
    /// The partially received frames of one connection exceed its memory limit.
    OVER_BUDGET,
    /// The handler could not decode the frame.
    REJECTED
  }

  private final Reason reason;

  /// Creates the exception for a handler. `detail` is logged and must not contain secrets.
  public MalformedFrameException(String detail) {
    this(Reason.REJECTED, detail);
  }

  MalformedFrameException(Reason reason, String detail) {
    super(detail);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
