package dev.verdigris.verify;

/// Replaces the state of a row, unless the row has changed since it was judged.
///
/// @param expected the [fingerprint][RowState#fingerprint] of the wrong state
/// @param target the right state. It refers only to versions that the replica has merged
public record RowRepair(long expected, RowState target) {}
