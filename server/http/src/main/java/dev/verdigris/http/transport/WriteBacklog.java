package dev.verdigris.http.transport;

import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;

/// Counts the bytes, across all clients, that were passed to the transport but have not been sent
/// yet.
///
/// While the count exceeds the limit, each client may have only one unsent message, and stalled clients
/// get a shorter timeout. Thread-safe.
public final class WriteBacklog {
  private final MemoryAccount account;

  /// @param bytesMax applies in addition to the limit that all network buffers share
  public WriteBacklog(long bytesMax) {
    this.account = MemoryPlan.PROCESS.open(MemoryUse.NETWORK, bytesMax);
  }

  /// @param delta negative when bytes were sent
  void add(long delta) {
    account.add(delta);
  }

  boolean isFull() {
    return account.availableBytes() < 0;
  }
}
