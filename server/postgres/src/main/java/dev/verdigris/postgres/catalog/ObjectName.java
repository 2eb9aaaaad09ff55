package dev.verdigris.postgres.catalog;

import java.nio.charset.StandardCharsets;

/// The name of a relation or type within its schema.
record ObjectName(String schema, String name) {
  static final String PUBLIC = "public";

  /// PostgreSQL's limit for the length of an identifier.
  private static final int NAME_BYTES_MAX = 63;

  boolean isPublic() {
    return schema.equals(PUBLIC);
  }

  String qualified() {
    return Identifiers.quoted(schema) + '.' + Identifiers.quoted(name);
  }

  /// Returns the name that PostgreSQL generates for an object of this table, such as
  /// `orders_id_seq`. It shortens the longer of the two parts until the name fits.
  ///
  /// @param columns the column names joined by `_`; may be empty
  String derived(String columns, String suffix) {
    String table = name;
    String rest = columns;
    while (bytes(joined(table, rest, suffix)) > NAME_BYTES_MAX) {
      if (bytes(table) > bytes(rest)) {
        table = table.substring(0, table.offsetByCodePoints(table.length(), -1));
      } else {
        rest = rest.substring(0, rest.offsetByCodePoints(rest.length(), -1));
      }
    }
    return joined(table, rest, suffix);
  }

  private static String joined(String table, String columns, String suffix) {
    return table + (columns.isEmpty() ? "" : '_' + columns) + '_' + suffix;
  }

  private static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }
}
