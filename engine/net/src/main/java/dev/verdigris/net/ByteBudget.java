package dev.verdigris.net;

/// Limits the memory of one connection's partially received frames. Confined to the connection's
/// event loop.
final class ByteBudget {
  private final int limitBytes;
  private int usedBytes;

  ByteBudget(int limitBytes) {
    this.limitBytes = limitBytes;
  }

  /// Reserves `bytes`, or returns false and reserves nothing if that would exceed the limit.
  boolean tryReserve(int bytes) {
    if (bytes > limitBytes - usedBytes) {
      return false;
    }
    usedBytes += bytes;
    return true;
  }

  void release(int bytes) {
    usedBytes -= bytes;
  }
}
