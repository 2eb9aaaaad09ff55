package dev.verdigris.protocol;

/// The version that a node states in its membership packets. It rises when a node can be sent
/// something that earlier releases would skip.
public final class ProtocolVersion {
  /// Releases up to 0.4.0 state no version.
  public static final int UNSTATED = 0;

  /// The version of releases 0.6.0 and 0.7.0. A member with a lower one cannot share a cluster with this node.
  public static final int OLDEST_SUPPORTED = 3;

  public static final int CURRENT = 3;

  /// The version travels in one byte.
  public static final int MAX = 255;

  private ProtocolVersion() {}
}
