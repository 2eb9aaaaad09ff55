package dev.verdigris.migration;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The keys that Consul has changed since an import, with their values. Immutable.
///
/// @param hashes by key; empty for a deleted one
/// @param index Consul's index of its keys; all changes up to it are included
/// @param completeUntil so are all writes that Consul has acknowledged before this time
record KeyChanges(
    Map<String, String> hashes, Map<String, Keys.Entry> values, long index, Instant completeUntil) {
  static final KeyChanges NONE = new KeyChanges(Map.of(), Map.of(), 0, Instant.EPOCH);

  /// Limits the memory: 16 MiB of values, in hexadecimal.
  private static final int CHARS_MAX = 32 << 20;

  /// For a key that does not exist, Consul returns the index of the whole store.
  private static final String MISSING_KEY = "kv/" + UUID.randomUUID() + "?consistent";

  /// Thrown if the changes do not fit in memory.
  static final class TooLargeException extends IOException {
    private static final long serialVersionUID = 1;

    TooLargeException() {
      super("more than 16 MiB of keys have changed in Consul since the import");
    }
  }

  /// Adds the later changes. A key that returns to its imported value stays among the changes,
  /// because another import may have copied the value in between.
  KeyChanges update(Keys imported, KeyScanner scanner) throws IOException {
    Instant start = Instant.now();
    long latest = imported.consul().index(MISSING_KEY);
    if (latest == index && latest > 0) {
      return new KeyChanges(hashes, values, index, start);
    }
    var next = new KeyChanges(new HashMap<>(hashes), new HashMap<>(values), latest, start);
    // The index goes back if a snapshot is restored.
    scanner.scan(latest < index ? 0 : index, new Collector(imported, next));
    return next;
  }

  /// Fills a copy that is not shared yet.
  private static final class Collector implements KeyScanner.Sink {
    private final Keys imported;
    private final KeyChanges changes;
    private long chars;

    Collector(Keys imported, KeyChanges changes) {
      this.imported = imported;
      this.changes = changes;
      this.chars = changes.values.values().stream().mapToLong(Collector::charsOf).sum();
    }

    @Override
    public void present(Keys.Entry entry) throws TooLargeException {
      String key = entry.key();
      if (imported.isExcluded(key) || entry.objection() != null) {
        return;
      }
      String hash = entry.hash();
      if (changes.hashes.containsKey(key) || !hash.equals(imported.inConsul().get(key))) {
        changes.hashes.put(key, hash);
        chars += charsOf(entry) - charsOf(changes.values.put(key, entry));
        if (chars > CHARS_MAX) {
          throw new TooLargeException();
        }
      }
    }

    @Override
    public void absent(String key) {
      if (changes.hashes.containsKey(key) || imported.inConsul().containsKey(key)) {
        changes.hashes.put(key, "");
        chars -= charsOf(changes.values.remove(key));
      }
    }

    private static long charsOf(Keys.@Nullable Entry entry) {
      return entry == null ? 0 : (long) entry.key().length() + entry.hex().length();
    }
  }
}
