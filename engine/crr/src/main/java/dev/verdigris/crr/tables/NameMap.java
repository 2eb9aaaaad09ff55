package dev.verdigris.crr.tables;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Maps between the identities and the local names of a database's tables, or of one table's
/// columns. A name without an entry is its own identity.
public final class NameMap {
  public static final NameMap EMPTY = new NameMap(Map.of());

  private final SortedMap<String, String> names = new TreeMap<>();
  private final Map<String, String> identities = new HashMap<>();

  /// Creates a map from distinct local names, by identity.
  public NameMap(Map<String, String> namesByIdentity) {
    namesByIdentity.forEach((identity, name) -> {
      if (!identity.equals(name)) {
        names.put(identity, name);
        identities.put(name, identity);
      }
    });
  }

  public String nameOf(String identity) {
    return names.getOrDefault(identity, identity);
  }

  public String identityOf(String name) {
    return identities.getOrDefault(name, name);
  }

  /// Returns whether the name and the identity of the same spelling belong together.
  public boolean isOwnIdentity(String name) {
    return !names.containsKey(name) && !identities.containsKey(name);
  }

  /// Returns the local names that differ from their identities, by identity.
  public SortedMap<String, String> entries() {
    return Collections.unmodifiableSortedMap(names);
  }
}
