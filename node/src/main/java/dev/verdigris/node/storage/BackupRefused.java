package dev.verdigris.node.storage;

/// What was asked for cannot be done. Nothing was changed, and the message says what to do.
public final class BackupRefused extends RuntimeException {
  private static final long serialVersionUID = 1;

  public BackupRefused(String message) {
    super(message);
  }
}
