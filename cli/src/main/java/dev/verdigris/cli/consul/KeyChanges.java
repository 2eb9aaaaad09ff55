package dev.verdigris.cli.consul;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/// The keys that Consul has changed since an import, with their values. Immutable.
///
/// @param hashes by key; empty for a deleted one
/// @param index Consul's index of its keys; all changes up to it are included
/// @param completeUntil so are all writes that Consul has acknowledged before this time
record KeyChanges(
    Map<String, String> hashes, List<Keys.Entry> values, long index, Instant completeUntil) {
  static final KeyChanges NONE = new KeyChanges(Map.of(), List.of(), 0, Instant.EPOCH);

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

  /// Reads all keys again if one has changed. A key that returns to its imported value stays among the changes,
  /// because another import may have copied the value in between.
  KeyChanges update(Keys imported) throws IOException {
    Instant start = Instant.now();
    long latest = imported.consul().index(MISSING_KEY);
    if (latest == index && latest > 0) {
      return new KeyChanges(hashes, values, index, start);
    }
    var next = new KeyChanges(new HashMap<>(), new ArrayList<>(), latest, start);
    var deleted = new HashSet<>(imported.inConsul().keySet());
    deleted.addAll(hashes.keySet());
    var chars = new AtomicLong();
    imported
        .consul()
        .forEach(
            Keys.ALL,
            json -> {
              Keys.Entry entry = Keys.Entry.of(json);
              String key = entry.key();
              deleted.remove(key);
              if (!imported.isExcluded(key)
                  && entry.objection() == null
                  && (hashes.containsKey(key)
                      || !entry.hash().equals(imported.inConsul().get(key)))) {
                if (chars.addAndGet((long) key.length() + entry.hex().length()) > CHARS_MAX) {
                  throw new TooLargeException();
                }
                next.hashes.put(key, entry.hash());
                next.values.add(entry);
              }
            });
    deleted.forEach(key -> next.hashes.put(key, ""));
    return next;
  }
}
