package dev.verdigris.consul;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/// All services of an agent, or all checks.
///
/// @param entries by id
/// @param malformed why the others cannot be read, by id
record Listing<E extends Entry>(Map<String, E> entries, Map<String, String> malformed) {
  /// @param entry makes one of an id and what Consul says of it, or throws [Malformed]
  /// @throws IOException if it is no listing at all
  static <E extends Entry> Listing<E> parse(byte[] json, BiFunction<String, Map<?, ?>, E> entry)
      throws IOException {
    if (!(Json.parse(json) instanceof Map<?, ?> all)) {
      throw new IOException("not a map of ids, as an agent answers");
    }
    var entries = new LinkedHashMap<String, E>();
    var malformed = new TreeMap<String, String>();
    all.forEach(
        (key, value) -> {
          String id = String.valueOf(key);
          try {
            if (!(value instanceof Map<?, ?> one)) {
              throw new Malformed("it", value);
            }
            entries.put(id, entry.apply(id, one));
          } catch (Malformed problem) {
            malformed.put(id, String.valueOf(problem.getMessage()));
          }
        });
    return new Listing<>(entries, malformed);
  }

  Listing<E> only(Predicate<? super E> wanted) {
    var some = new LinkedHashMap<>(entries);
    some.values().removeIf(wanted.negate());
    return new Listing<>(some, malformed);
  }

  /// The same with some entries in a new state, or new.
  Listing<E> with(List<E> changed) {
    var all = new LinkedHashMap<>(entries);
    var unread = new TreeMap<>(malformed);
    for (E entry : changed) {
      all.put(entry.id(), entry);
      unread.remove(entry.id());
    }
    return new Listing<>(all, unread);
  }

  /// Whatever Consul has, readable or not.
  Set<String> ids() {
    var ids = new LinkedHashSet<>(entries.keySet());
    ids.addAll(malformed.keySet());
    return ids;
  }
}
