package dev.verdigris.access;

/// A client does not keep to SCRAM, or somebody between it and us does not. The message says how,
/// for the client to read; nobody has logged in.
public final class ScramException extends Exception {
  private static final long serialVersionUID = 1;

  ScramException(String message) {
    super(message);
  }
}
