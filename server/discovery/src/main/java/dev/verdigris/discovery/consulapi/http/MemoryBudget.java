package dev.verdigris.discovery.consulapi.http;

import dev.verdigris.memory.MemoryAccount;
import java.util.IdentityHashMap;

/// Limits the memory of bodies that are being received or sent. Thread-safe.
final class MemoryBudget {
  private final IdentityHashMap<Response, Integer> senders = new IdentityHashMap<>();
  private final MemoryAccount account;

  /// The pieces of responses that have been passed to the transport.
  final MemoryAccount unsent;

  MemoryBudget(MemoryAccount account, MemoryAccount unsent) {
    this.account = account;
    this.unsent = unsent;
  }

  /// Reserves memory, unless the budget is already exhausted.
  synchronized boolean tryReserve(int size) {
    if (account.availableBytes() <= 0) {
      return false;
    }
    account.add(size);
    return true;
  }

  synchronized void release(int size) {
    account.add(-size);
  }

  /// Reserves memory for a response, which counts once however many connections send it.
  synchronized boolean tryRetain(Response response) {
    if (!senders.containsKey(response) && !tryReserve(response.body().length)) {
      return false;
    }
    senders.merge(response, 1, Integer::sum);
    return true;
  }

  synchronized void release(Response response) {
    if (senders.computeIfPresent(response, (_, count) -> count == 1 ? null : count - 1) == null) {
      release(response.body().length);
    }
  }

  static ApiException exhausted() {
    return new ApiException(
        503, "too much data is being sent to or from other clients; retry later");
  }
}
