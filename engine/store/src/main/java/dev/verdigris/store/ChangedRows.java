package dev.verdigris.store;

import java.util.List;

/// The rows that a transaction has deleted from one table, or those that it has written. A key is shown as its text columns, joined by `/`.
///
/// @param count at least 1
/// @param firstKeys those of the first few rows
/// @param commonPrefix that of the keys of all rows
public record ChangedRows(
    String table, boolean areDeleted, int count, List<String> firstKeys, String commonPrefix) {}
