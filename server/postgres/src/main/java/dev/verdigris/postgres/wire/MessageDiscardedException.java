package dev.verdigris.postgres.wire;

/// Thrown after a [MessageReader] has skipped a message for which no memory was available. The
/// connection remains usable.
public final class MessageDiscardedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final char kind;

  MessageDiscardedException(char kind, String reason) {
    super(reason, null, false, false);
    this.kind = kind;
  }

  /// Returns the type of the skipped message.
  public char kind() {
    return kind;
  }
}
