package dev.verdigris.access;

/// Thrown when a login violates the SCRAM protocol or appears to be intercepted. The login has
/// failed, and the message is sent to the client.
public final class ScramException extends Exception {
  private static final long serialVersionUID = 1;

  ScramException(String message) {
    super(message);
  }
}
