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

/// All services or all checks of a Consul agent.
///
/// @param entries the valid entries by ID
/// @param malformed the parse error of each invalid entry by ID
record Listing<E extends Entry>(Map<String, E> entries, Map<String, String> malformed) {
  /// @param entryParser creates an entry from its ID and JSON object, or throws
  ///     [MalformedEntryException]
  /// @throws IOException if the response is not a JSON object
  static <E extends Entry> Listing<E> parse(
      byte[] json, BiFunction<String, AgentEntry, E> entryParser) throws IOException {
    if (!(Json.parse(json) instanceof Map<?, ?> all)) {
      throw new IOException("the response from Consul is not a map of IDs to entries");
    }
    var entries = new LinkedHashMap<String, E>();
    var malformed = new TreeMap<String, String>();
    all.forEach((key, value) -> {
      String id = String.valueOf(key);
      try {
        if (!(value instanceof Map<?, ?> object)) {
          throw new MalformedEntryException("the entry", value);
        }
        entries.put(id, entryParser.apply(id, new AgentEntry(object)));
      } catch (MalformedEntryException problem) {
        malformed.put(id, String.valueOf(problem.getMessage()));
      }
    });
    return new Listing<>(entries, malformed);
  }

  Listing<E> filter(Predicate<? super E> predicate) {
    var matching = new LinkedHashMap<>(entries);
    matching.values().removeIf(predicate.negate());
    return new Listing<>(matching, malformed);
  }

  /// Returns a copy with the given entries added or replaced.
  Listing<E> with(List<E> changed) {
    var all = new LinkedHashMap<>(entries);
    var stillMalformed = new TreeMap<>(malformed);
    for (E entry : changed) {
      all.put(entry.id(), entry);
      stillMalformed.remove(entry.id());
    }
    return new Listing<>(all, stillMalformed);
  }

  /// Returns the IDs of all entries, including the malformed ones.
  Set<String> ids() {
    var ids = new LinkedHashSet<>(entries.keySet());
    ids.addAll(malformed.keySet());
    return ids;
  }
}
