package dev.verdigris.migration;

import dev.verdigris.consul.ConsulClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads the parts of Consul's KV store that have changed. Not thread-safe.
///
/// Consul has no feed of changes, but a list of key names has the index of the last write or deletion
/// below its prefix. So a scan descends into the prefixes whose index is new, until one is small
/// enough to read with its values.
final class KeyScanner {
  /// A prefix of up to this size is read in one request.
  private static final long PART_BYTES_MAX = 256 << 10;

  /// The approximate size of an entry's other fields in a response.
  private static final int ENTRY_BYTES = 100;

  /// Changes all over the store are read faster in large parts, so a scan then stops descending.
  private static final int LISTS_MAX = 256;

  /// Matches a prefix that some release of Consul rejects or rewrites in a URL.
  private static final Pattern UNSAFE_PREFIX =
      Pattern.compile("^[ /]| \\z|//|\\.\\.|(^|/)\\.(/|\\z)|[%\\p{C}\\x{FFFD}]|[\\p{Z}&&[^ ]]");

  /// Receives all changes, and may receive keys that have not changed.
  interface Sink {
    void present(Keys.Entry entry) throws IOException;

    void absent(String key);
  }

  private final Keys imported;

  /// The size in bytes of each key that has existed. A deleted key stays, so that a scan can be
  /// repeated after a failure.
  private final NavigableMap<String, Integer> sizes = new TreeMap<>();

  private int listsLeft;

  KeyScanner(Keys imported) {
    this.imported = imported;
    imported.inConsul().keySet().forEach(key -> sizes.put(key, 0));
  }

  /// @param since the index up to which the caller has all changes; 0 reads the whole store
  void scan(long since, Sink sink) throws IOException {
    listsLeft = LISTS_MAX;
    if (since == 0 || isSmall("")) {
      readAll("", sink);
    } else {
      scan("", since, sink);
    }
  }

  private void scan(String prefix, long since, Sink sink) throws IOException {
    if (imported.isExcluded(prefix)) {
      return;
    }
    var names = new ArrayList<String>();
    long index =
        imported
            .consul()
            .forEach(path(prefix) + "&keys&separator=/", each -> names.add(String.valueOf(each)));
    if (index > 0 && index <= since) {
      return;
    }
    if (names.isEmpty()
        || isSmall(prefix)
        || !names.stream().allMatch(each -> each.startsWith(prefix))) {
      readAll(prefix, sink);
      return;
    }
    // A single name may be a directory, whose keys only its own list shows.
    String stem =
        names.size() == 1 ? prefix : names.stream().reduce(KeyScanner::commonPrefix).orElseThrow();
    List<String> parts = split(stem, names);
    boolean isStemAKey = names.contains(stem);
    if (parts.size() > listsLeft
        || parts.stream().anyMatch(UNSAFE_PREFIX.asPredicate())
        || (isStemAKey && UNSAFE_PREFIX.matcher(stem).find())) {
      readAll(prefix, sink);
      return;
    }
    listsLeft -= parts.size();
    Set<String> present = isStemAKey ? read(path(stem), sink) : Set.of();
    known(prefix)
        .map(Map.Entry::getKey)
        .filter(key -> !present.contains(key) && parts.stream().noneMatch(key::startsWith))
        .forEach(sink::absent);
    for (String part : parts) {
      scan(part, since, sink);
    }
  }

  /// Groups the names by their character after `stem`, and returns the common prefix of each group.
  private static List<String> split(String stem, List<String> names) {
    var groups = new HashMap<Integer, String>();
    for (String name : names) {
      if (name.length() > stem.length()) {
        groups.merge(name.codePointAt(stem.length()), name, KeyScanner::commonPrefix);
      }
    }
    return List.copyOf(groups.values());
  }

  private static String commonPrefix(String one, String other) {
    int end = 0;
    while (end < Math.min(one.length(), other.length())
        && one.codePointAt(end) == other.codePointAt(end)) {
      end = one.offsetByCodePoints(end, 1);
    }
    return one.substring(0, end);
  }

  private void readAll(String prefix, Sink sink) throws IOException {
    Set<String> present = read(path(prefix) + "&recurse", sink);
    known(prefix)
        .map(Map.Entry::getKey)
        .filter(key -> !present.contains(key))
        .forEach(sink::absent);
  }

  /// Returns the keys in the response.
  private Set<String> read(String path, Sink sink) throws IOException {
    var keys = new HashSet<String>();
    imported
        .consul()
        .forEach(
            path,
            json -> {
              Keys.Entry entry = Keys.Entry.of(json);
              keys.add(entry.key());
              recordSize(entry);
              sink.present(entry);
            });
    return keys;
  }

  /// The excluded keys can be any number, so their prefix stands for them, and counts as large.
  private void recordSize(Keys.Entry entry) {
    String key = entry.key();
    imported.excluded().stream()
        .filter(key::startsWith)
        .findAny()
        .ifPresentOrElse(
            prefix -> sizes.put(prefix, Integer.MAX_VALUE),
            () -> sizes.put(key, ENTRY_BYTES + key.length() + entry.hex().length() / 2));
  }

  private boolean isSmall(String prefix) {
    return known(prefix).mapToLong(Map.Entry::getValue).sum() <= PART_BYTES_MAX;
  }

  private Stream<Map.Entry<String, Integer>> known(String prefix) {
    // The stream of a tail map's entries would first count all of them.
    return Stream.iterate(
        sizes.ceilingEntry(prefix),
        each -> each != null && each.getKey().startsWith(prefix),
        each -> sizes.higherEntry(each.getKey()));
  }

  private static String path(String prefix) {
    return "kv/" + ConsulClient.encode(prefix) + "?consistent";
  }
}
