package dev.verdigris.discovery.consulapi.http;

import java.util.LinkedHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// The latest response to each distinct read. All requests for the same data at the same index
/// share one rendering, even while it is in progress. Thread-safe.
final class ResponseCache {
  /// The estimated size of an entry without its key and body.
  private static final int ENTRY_BYTES = 512;

  /// Beyond this size, the cache admits a new key only if it is repeated.
  private static final int UNPROVEN_BYTES_MAX = 2 << 20;

  /// The number of slots for keys that were not admitted.
  private static final int CANDIDATES_MAX = 1024;

  private static final class Entry {
    final long index;
    final CompletableFuture<Response> response;
    long bytes;

    Entry(long index, CompletableFuture<Response> response) {
      this.index = index;
      this.response = response;
    }
  }

  private final long bytesMax;
  private final LinkedHashMap<String, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

  /// The hash codes of recent keys that were not admitted. A collision overwrites the older one.
  private final int[] candidates = new int[CANDIDATES_MAX];

  private long bytes;

  /// @param bytesMax above this size, the least recently used responses are evicted
  ResponseCache(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Returns a response that is at least as new as `index`.
  ///
  /// @param render schedules the rendering, and must not wait for it
  synchronized CompletableFuture<Response> get(
      String key, long index, Supplier<CompletableFuture<Response>> render) {
    Entry cached = entries.get(key);
    if (cached != null && cached.index >= index) {
      return cached.response;
    }
    var entry = new Entry(index, render.get());
    entries.put(key, entry);
    bytes -= cached == null ? 0 : cached.bytes;
    var _ = entry.response.thenAccept(response -> account(key, entry, cached == null, response));
    return entry.response;
  }

  private synchronized void account(String key, Entry entry, boolean isNewKey, Response response) {
    if (!entry.equals(entries.get(key))) {
      return;
    }
    long size = ENTRY_BYTES + key.length() + (long) response.body().length;
    boolean isError = response.status() != 200 && response.status() != 404;
    if (isError
        || !response.isStorable()
        || size > bytesMax / 2
        || (isNewKey
            && bytes + size > Math.min(bytesMax, UNPROVEN_BYTES_MAX)
            && !isRepeated(key))) {
      entries.remove(key);
      return;
    }
    entry.bytes = size;
    bytes += size;
    while (bytes > bytesMax) {
      bytes -= entries.pollFirstEntry().getValue().bytes;
    }
  }

  /// Records a request and returns whether it was also made recently. Without this test, a client
  /// that reads every service would evict the popular responses, and fill the old generation of the
  /// heap with responses that are never used again.
  private boolean isRepeated(String key) {
    int hash = key.hashCode();
    int slot = Math.floorMod(hash, CANDIDATES_MAX);
    boolean isRepeated = candidates[slot] == hash;
    candidates[slot] = hash;
    return isRepeated;
  }
}
