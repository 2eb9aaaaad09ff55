package dev.verdigris.consul;

import java.util.List;

/// A service or check registered with the Consul agent, in the form of a table row.
sealed interface Entry permits Service, Check {
  /// Returns the ID, which is unique among this node's rows in the table.
  String id();

  String name();

  /// Returns the values for [Table#columns].
  List<Object> values();

  /// Returns the same hash that Corrosion computes. The row counts as current while the hash and
  /// the name are unchanged. Other changes, such as a check's output, are written by the next full
  /// comparison.
  long fingerprint();
}
