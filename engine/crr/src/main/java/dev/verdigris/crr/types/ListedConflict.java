package dev.verdigris.crr.types;

import dev.verdigris.model.SqlValue;

/// A `Conflict` in the form shown to users. Multi-column keys and values are joined into one
/// string.
///
/// @param kind `unique` or `reference`
/// @param key the key of the conflicting row
/// @param value the value written to the columns
/// @param otherKey the key of the row that owns the value, or of the missing parent
/// @param since when the value was written, as a date and time in UTC
public record ListedConflict(
    String kind,
    String table,
    SqlValue key,
    String columns,
    SqlValue value,
    String otherTable,
    SqlValue otherKey,
    String since) {}
