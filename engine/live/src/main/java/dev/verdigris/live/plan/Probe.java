package dev.verdigris.live.plan;

/// Maps the key of a written row or of a partition to keys of a target partition.
public sealed interface Probe {
  /// Returns the target partition, as an index into [Plan#partitions].
  int partition();

  /// The key is itself a key of the target partition, if it is within the range.
  record SameKey(int partition, KeyRange range) implements Probe {}

  /// The target partition has one slice, with an empty key, which is always affected.
  record Always(int partition) implements Probe {}

  /// Finds the affected keys with a query.
  ///
  /// @param sql takes the key as `?1`, `?2`, ... and returns keys of the target partition in its
  ///     leading columns, possibly with duplicates and unaffected keys. If the partition has one
  ///     slice with an empty key, any returned row means that it is affected
  /// @param keepsKey whether the query only finds routing values: each key that it returns consists
  ///     of those and the given key, and selects a slice with rows
  record Lookup(String sql, int partition, boolean keepsKey) implements Probe {
    public Lookup(String sql, int partition) {
      this(sql, partition, false);
    }
  }
}
