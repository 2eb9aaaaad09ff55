package dev.verdigris.sql.postgres;

import java.util.List;

final class TableKeys {
  static List<String> primaryKey(Schema schema, String table) { return schema.uniqueColumns(table, table + "_pkey"); }
  static boolean isNotNull(Schema schema, String table, String column) { return primaryKey(schema, table).contains(column); }
}
