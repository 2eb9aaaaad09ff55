package dev.verdigris.store.database;

import java.util.ArrayList;

/// Formats a query result as one string.
final class Rows {
  private Rows() {}

  /// Separates columns with commas and rows with spaces, as in `1,a 2,b`.
  static String text(Replica replica, String sql) {
    var rows = new ArrayList<String>();
    try (var all = replica.connection().prepare(sql)) {
      while (all.step()) {
        var row = new ArrayList<String>();
        for (int column = 0; column < all.columnCount(); column++) {
          row.add(String.valueOf(all.columnText(column)));
        }
        rows.add(String.join(",", row));
      }
    }
    return String.join(" ", rows);
  }
}
