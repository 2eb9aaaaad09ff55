package dev.verdigris.live.plan;

/// Leads from a key, of a touched row or of a part, to keys of a part.
public sealed interface Probe {
  /// The part it leads to, as an index into [Plan#parts].
  int part();

  /// The key is a key of the part itself, if it is within the range.
  record Same(int part, KeyRange range) implements Probe {}

  /// There is only one piece, with an empty key, and it is always concerned.
  record Always(int part) implements Probe {}

  /// A question to the database.
  ///
  /// @param sql takes the key as `?1`, `?2`, ... and returns keys of the part in its first
  ///     columns, some perhaps more than once and some that are not concerned. If the part has a
  ///     single piece, with an empty key, any row says that it is concerned
  record Ask(String sql, int part) implements Probe {}
}
