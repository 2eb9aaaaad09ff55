package dev.verdigris.cli.load;

import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.postgres.sql.schema.ColumnTypes;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.schema.UserTypes;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.parser.Sql;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The table that receives the rows.
record TargetTable(String name, List<Column> columns, List<ForeignKey> foreignKeys) {
  /// @param declaration the declared type, or an empty string
  /// @param isKey whether the column is part of the primary key
  record Column(
      String name,
      String declaration,
      SqlType type,
      boolean isKey,
      boolean isNotNull,
      boolean hasDefault,
      boolean isGenerated) {}

  /// @param columns the indexes of the referencing columns
  record ForeignKey(List<Integer> columns, String parent, List<String> parentColumns) {}

  /// Reads the definition from a node, and returns null if there is no such table.
  static @Nullable TargetTable read(VerdigrisClient node, String name) {
    List<List<String>> rows =
        query(
            node,
            """
            SELECT name, type, pk > 0, "notnull", dflt_value IS NOT NULL, hidden > 0
            FROM pragma_table_xinfo(?)\
            """,
            name);
    if (rows.isEmpty()) {
      return null;
    }
    var columns = new ArrayList<Column>();
    for (List<String> row : rows) {
      columns.add(
          new Column(
              row.get(0),
              row.get(1),
              type(node, row.get(1)),
              row.get(2).equals("1"),
              row.get(3).equals("1"),
              row.get(4).equals("1"),
              row.get(5).equals("1")));
    }
    var table = new TargetTable(name, columns, List.of());
    return new TargetTable(name, columns, table.readForeignKeys(node));
  }

  /// Resolves a declaration, including the labels of a PostgreSQL enum.
  private static SqlType type(VerdigrisClient node, String declaration) {
    String enumName = UserTypes.ofDeclaration(declaration);
    if (enumName != null) {
      for (List<String> row :
          query(node, "SELECT name, sql FROM sqlite_schema WHERE type = ?", "table")) {
        if (UserTypes.isEnumTable(row.get(0))
            && UserTypes.enumName(row.get(0)).equalsIgnoreCase(enumName)
            && Sql.parse(row.get(1)) instanceof CreateTable definition) {
          SqlType type =
              SqlType.enumeration(
                  enumName,
                  UserTypes.labels(definition).stream().map(UserTypes.Label::text).toList());
          return declaration.endsWith("]") ? type.array() : type;
        }
      }
    }
    return type(declaration);
  }

  /// Resolves a declaration as PostgreSQL clients see it.
  static SqlType type(String declaration) {
    if (declaration.equalsIgnoreCase("ANY")) {
      return SqlType.DYNAMIC;
    }
    return declaration.matches("(?i)(NUMBER|MONEY)\\b.*")
        ? SqlType.NUMERIC
        : ColumnTypes.of(declaration, Schema.EMPTY);
  }

  private List<ForeignKey> readForeignKeys(VerdigrisClient node) {
    var keys = new LinkedHashMap<String, ForeignKey>();
    String sql =
        """
        SELECT f.id, f."table", f."from",
          coalesce(f."to", (SELECT name FROM pragma_table_info(f."table") WHERE pk = f.seq + 1))
        FROM pragma_foreign_key_list(?) AS f ORDER BY f.id, f.seq\
        """;
    for (List<String> row : query(node, sql, name)) {
      ForeignKey key =
          keys.computeIfAbsent(
              row.get(0), _ -> new ForeignKey(new ArrayList<>(), row.get(1), new ArrayList<>()));
      key.columns().add(indexOf(row.get(2)));
      key.parentColumns().add(row.get(3));
    }
    return List.copyOf(keys.values());
  }

  private static List<List<String>> query(VerdigrisClient node, String sql, String parameter) {
    var rows = new ArrayList<List<String>>();
    node.query(
        Statement.of(sql, parameter),
        null,
        values -> rows.add(values.stream().map(String::valueOf).toList()));
    return rows;
  }

  /// Returns the index of the column that a name denotes, or -1. If no column has that name,
  /// letter case, spaces, hyphens and underscores are ignored: `First Name` denotes `first_name`.
  int indexOf(String written) {
    List<Integer> matches =
        indexes(column -> Name.folded(column.name()).equals(Name.folded(written)));
    if (matches.isEmpty()) {
      String wanted = simplified(written);
      matches = indexes(column -> !wanted.isEmpty() && simplified(column.name()).equals(wanted));
    }
    return matches.size() == 1 ? matches.getFirst() : -1;
  }

  private static String simplified(String name) {
    return Normalizer.normalize(name, Normalizer.Form.NFC)
        .toUpperCase(Locale.ROOT)
        .replaceAll("[\\h\\v_-]", "");
  }

  /// Like [#indexOf], for a name in an option.
  int require(String written, String option) {
    int index = indexOf(written);
    if (index < 0) {
      throw new LoadException(option + ": " + describeUnknown(written));
    }
    return index;
  }

  String describeUnknown(String written) {
    return "table %s has no column %s (its columns: %s)"
        .formatted(name, LoadException.quote(written), names(indexes(_ -> true)));
  }

  List<Integer> indexes(Predicate<Column> filter) {
    return IntStream.range(0, columns.size())
        .filter(i -> filter.test(columns.get(i)))
        .boxed()
        .toList();
  }

  /// Lists columns for a message.
  String names(List<Integer> indexes) {
    return indexes.stream()
        .map(i -> LoadException.printable(columns.get(i).name()))
        .collect(Collectors.joining(", "));
  }

  boolean isSelfReference(ForeignKey key) {
    return Name.of(name).is(key.parent());
  }

  boolean referencesItself() {
    return foreignKeys.stream().anyMatch(this::isSelfReference);
  }

  static String quoted(String identifier) {
    return Name.inQuotes(identifier).sql();
  }
}
