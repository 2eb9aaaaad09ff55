package dev.verdigris.protocol;

/// A member's state as seen by this node. Alive and suspected members are *active* and are sent
/// messages.
public enum Liveness {
  ALIVE,
  SUSPECT,
  DOWN;

  public boolean isActive() {
    return this != DOWN;
  }
}
