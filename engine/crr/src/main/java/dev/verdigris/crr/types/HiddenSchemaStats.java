package dev.verdigris.crr.types;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Statistics on the data that a database stores but its schema does not show.
///
/// @param tables the replicated tables
/// @param absent the tables and columns that have clocks but are not in the schema
/// @param altered the columns that show some values differently from how they were written
/// @param parked the number of parked versions, by reason
public record HiddenSchemaStats(
    List<String> tables, List<Absent> absent, List<Altered> altered, Map<String, Long> parked) {

  public HiddenSchemaStats {
    tables = List.copyOf(tables);
    absent = List.copyOf(absent);
    altered = List.copyOf(altered);
    parked = Collections.unmodifiableMap(new TreeMap<>(parked));
  }

  /// A table that the schema lacks entirely or in part.
  ///
  /// @param isPresent whether the schema has the table
  /// @param columns the columns that the schema lacks
  /// @param rows the number of rows, excluding deleted ones
  /// @param cells the number of shadow values in those columns
  public record Absent(
      String table,
      int keyColumns,
      boolean isPresent,
      List<String> columns,
      long rows,
      long cells) {
    public Absent {
      columns = List.copyOf(columns);
    }
  }

  /// A column that converts values written by peers with a different column type.
  ///
  /// @param cells the number of original values in shadow storage
  public record Altered(String table, String column, long cells) {}
}
