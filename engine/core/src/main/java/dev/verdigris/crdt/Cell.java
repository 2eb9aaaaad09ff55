package dev.verdigris.crdt;

/// The CRDT clock of one column of one row.
///
/// @param columnVersion how many times the column was written at the row's current causal length;
///     at least 1
/// @param stamp the transaction that wrote the current value
public record Cell(long columnVersion, Stamp stamp) {}
