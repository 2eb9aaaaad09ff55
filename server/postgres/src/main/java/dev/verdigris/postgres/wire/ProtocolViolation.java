package dev.verdigris.postgres.wire;

/// A client sent what is no message of the protocol, or one that is too large. What follows in its
/// stream means nothing any more.
public final class ProtocolViolation extends RuntimeException {
  private static final long serialVersionUID = 1;

  public ProtocolViolation(String message) {
    super(message, null, false, false);
  }
}
