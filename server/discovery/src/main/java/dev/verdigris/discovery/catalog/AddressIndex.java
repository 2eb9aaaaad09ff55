package dev.verdigris.discovery.catalog;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Maps IP addresses to the names that use them. One thread writes, and any thread reads.
final class AddressIndex {
  /// The number of uses of each name, by address.
  private final Map<InetAddress, Map<String, Integer>> uses = new ConcurrentHashMap<>();

  /// Returns the address that `text` spells, or null if it is a host name.
  static @Nullable InetAddress parse(String text) {
    boolean mayBeLiteral =
        text.indexOf(':') >= 0 || text.chars().filter(c -> c == '.').count() == 3;
    try {
      return mayBeLiteral ? InetAddress.ofLiteral(text) : null;
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  List<String> namesAt(InetAddress address) {
    return uses.getOrDefault(address, Map.of()).keySet().stream().sorted().toList();
  }

  void add(@Nullable InetAddress address, String name) {
    if (address == null) {
      return;
    }
    // Most addresses have one use, for which an immutable map is a fifth of the size.
    Map<String, Integer> names = uses.putIfAbsent(address, Map.of(name, 1));
    if (names != null) {
      if (!(names instanceof ConcurrentHashMap)) {
        names = new ConcurrentHashMap<>(names);
        uses.put(address, names);
      }
      names.merge(name, 1, Integer::sum);
    }
  }

  void remove(@Nullable InetAddress address, String name) {
    if (address == null) {
      return;
    }
    Map<String, Integer> names = uses.get(address);
    if (names instanceof ConcurrentHashMap) {
      names.computeIfPresent(name, (_, count) -> count == 1 ? null : count - 1);
    }
    if (names != null && (names.isEmpty() || !(names instanceof ConcurrentHashMap))) {
      uses.remove(address);
    }
  }
}
