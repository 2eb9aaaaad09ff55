package dev.verdigris.access;

import java.util.Locale;

/// A kind of object in service discovery to which a [Policy] grants access.
public enum Resource {
  SERVICE,
  NODE,
  /// A key of the KV store.
  KEY,
  /// A prepared query.
  QUERY,
  /// The process of a node, identified by the node's name.
  AGENT;

  /// Returns the keyword of its rules.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Lookups ignore the case of all names but keys, so rules must too. Otherwise a client could
  /// evade a rule for `payments` by registering `Payments`.
  String normalize(String name) {
    return this == KEY ? name : name.toLowerCase(Locale.ROOT);
  }
}
