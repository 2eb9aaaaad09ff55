package dev.verdigris.discovery.registry;

/// Thrown when a change to the catalog is rejected. The message is for the client.
public final class RegistryException extends Exception {
  private static final long serialVersionUID = 1;

  /// Why a change was rejected.
  public enum Reason {
    /// The request is invalid, or conflicts with what is registered.
    INVALID,
    /// The node, instance or check does not exist.
    NOT_FOUND,
    /// The change would exceed a limit.
    LIMIT,
    /// The node cannot write at the moment. The client may retry.
    UNAVAILABLE
  }

  private final Reason reason;

  public RegistryException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
