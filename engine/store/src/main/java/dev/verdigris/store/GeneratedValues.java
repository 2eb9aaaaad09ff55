package dev.verdigris.store;

import java.util.List;

/// The values that one statement generated for a table, whether or not it stored them.
///
/// @param columns the columns that can have received the values, in the table's order
/// @param count the number of values
/// @param last the most recent value
public record GeneratedValues(String table, List<String> columns, long count, long last) {}
