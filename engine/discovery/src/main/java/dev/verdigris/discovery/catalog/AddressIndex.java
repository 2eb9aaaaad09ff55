package dev.verdigris.discovery.catalog;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Maps IP addresses to the names that use them. One thread writes, and any thread reads.
final class AddressIndex {
  /// One use of each address. Most addresses have no other.
  private final Map<InetAddress, String> firstUses = new ConcurrentHashMap<>();

  /// The number of further uses of each name, by address.
  private final Map<InetAddress, Map<String, Integer>> furtherUses = new ConcurrentHashMap<>();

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
    var names = new TreeSet<>(furtherUses.getOrDefault(address, Map.of()).keySet());
    Optional.ofNullable(firstUses.get(address)).ifPresent(names::add);
    return List.copyOf(names);
  }

  void add(@Nullable InetAddress address, String name) {
    if (address != null && firstUses.putIfAbsent(address, name) != null) {
      furtherUses
          .computeIfAbsent(address, _ -> new ConcurrentHashMap<>())
          .merge(name, 1, Integer::sum);
    }
  }

  void remove(@Nullable InetAddress address, String name) {
    Map<String, Integer> names = address == null ? null : furtherUses.get(address);
    if (names != null && names.containsKey(name)) {
      names.computeIfPresent(name, (_, count) -> count == 1 ? null : count - 1);
      furtherUses.remove(address, Map.of());
    } else if (address != null) {
      firstUses.remove(address);
    }
  }
}
