package dev.verdigris.net;

/// The reason why a peer could not be reached.
///
/// @param reason the kind of failure
/// @param detail a human-readable description, without secrets
public record Unreachable(Reason reason, String detail) {
  /// Kinds of failure.
  public enum Reason {
    /// No packet arrived within the connect timeout.
    NO_ANSWER,
    /// This node rejected the peer's certificate.
    BAD_CERTIFICATE,
    /// The peer aborted the handshake, possibly because it rejected this node's certificate or
    /// protocol.
    REFUSED,
    /// An established connection stopped acknowledging packets.
    SILENT,
    /// The dial failed locally.
    LOCAL,
    /// The peer responded, but the handshake did not complete within the connect timeout.
    SLOW_HANDSHAKE
  }
}
