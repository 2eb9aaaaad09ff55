package dev.verdigris.crr.tables;

import dev.verdigris.model.PackedKey;

/// Identifies a row on every node.
///
/// @param table the unquoted table name
public record RowKey(String table, PackedKey key) {}
