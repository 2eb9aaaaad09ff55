package dev.verdigris.store;

/// A primary key that this node generated for an inserted row.
///
/// @param column the name of the table's key column
public record GeneratedKey(String table, String column, long value) {}
