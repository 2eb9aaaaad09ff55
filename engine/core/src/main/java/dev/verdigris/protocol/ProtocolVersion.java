package dev.verdigris.protocol;

/// The version that a node states in its membership packets. It rises when a node can be sent
/// something that earlier releases would skip.
public final class ProtocolVersion {
  /// Releases up to 0.4.0 state no version.
  public static final int UNSTATED = 0;

  /// The node follows [RelayInstruction.Share].
  public static final int SHARES = 1;

  /// The node serves a [ProgressBody.IndirectAckRequest].
  public static final int INDIRECT_ACKS = 2;

  /// The node does not request a rumor that may be waiting for a batch.
  public static final int BATCHES = 3;

  public static final int CURRENT = BATCHES;

  /// The version travels in one byte.
  public static final int MAX = 255;

  private ProtocolVersion() {}
}
