package dev.verdigris.store;

/// A key that this node has picked for a row.
///
/// @param column of the table's key
public record PickedKey(String table, String column, long value) {}
