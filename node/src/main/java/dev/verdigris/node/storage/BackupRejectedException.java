package dev.verdigris.node.storage;

/// Thrown when a backup, restore or snapshot cannot be performed. Nothing has been changed, and the
/// message says what to do.
public final class BackupRejectedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public BackupRejectedException(String message) {
    super(message);
  }
}
