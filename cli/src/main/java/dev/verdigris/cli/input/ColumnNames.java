package dev.verdigris.cli.input;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;

/// Converts the field names of an input file to valid, unique column names.
final class ColumnNames {
  /// SQLite allows 2,000 columns, but a lower limit keeps a row within one message.
  static final int COLUMNS_MAX = 200;

  /// The name of the generated primary key column. A field with this name is renamed.
  static final String KEY = "entry";

  private ColumnNames() {}

  /// Returns a column name for each field. The names are unique even when compared
  /// case-insensitively, as SQLite does.
  static List<String> of(List<String> fieldNames) {
    if (fieldNames.size() > COLUMNS_MAX) {
      throw new InputException(
          "the input has " + fieldNames.size() + " columns, but the limit is " + COLUMNS_MAX);
    }
    var used = new TreeSet<String>();
    used.add(KEY);
    var names = new ArrayList<String>();
    for (String text : fieldNames) {
      String base = text.isBlank() ? "column" : text.strip().replace("\0", "");
      String name = base;
      for (int i = 2; !used.add(name.toLowerCase(Locale.ROOT)); i++) {
        name = base + "_" + i;
      }
      names.add(name);
    }
    return names;
  }

  static List<Column> withGeneratedKey(List<Column> columns) {
    var all = new ArrayList<Column>();
    all.add(Column.key(KEY, "INTEGER"));
    all.addAll(columns);
    return all;
  }
}
