package dev.verdigris.postgres.catalog;

import dev.verdigris.postgres.sql.schema.Schema;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The structure of PostgreSQL 14's catalogs, and the rows that are the same in every database.
final class StaticCatalogData {
  /// @param kind `r` for a table, `v` for a view
  /// @param key the 1-based positions of the primary key columns; empty if there is no key
  /// @param rows the values as text, with null for NULL
  record Relation(
      String schema,
      String name,
      long oid,
      String kind,
      List<Integer> key,
      List<Column> columns,
      List<@Nullable String[]> rows) {}

  /// @param type the type name in `pg_type`
  record Column(String name, String type, boolean nullable) {}

  static final StaticCatalogData INSTANCE = read();

  final List<Relation> relations;

  /// The columns of each relation, by its qualified name.
  final Map<String, List<Schema.Column>> columns = new HashMap<>();

  private StaticCatalogData(List<Relation> relations) {
    this.relations = relations;
    for (Relation relation : relations) {
      columns.put(
          relation.schema() + '.' + relation.name(),
          relation.columns().stream()
              .map(column -> new Schema.Column(column.name(), column.type()))
              .toList());
    }
  }

  Relation relation(String name) {
    return relations.stream()
        .filter(relation -> relation.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static StaticCatalogData read() {
    try (InputStream bytes =
            Objects.requireNonNull(StaticCatalogData.class.getResourceAsStream("facts.tsv"));
        var lines = new BufferedReader(new InputStreamReader(bytes, StandardCharsets.UTF_8))) {
      var relations = new ArrayList<Relation>();
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("=")) {
          relations.add(relation(line.substring(1).split("[\t ]")));
        } else {
          relations.getLast().rows().add(row(line));
        }
      }
      return new StaticCatalogData(relations);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// @param fields the qualified name, OID, kind and key, followed by the columns
  private static Relation relation(String[] fields) {
    int dot = fields[0].indexOf('.');
    List<Integer> key =
        fields[3].equals("-")
            ? List.of()
            : Arrays.stream(fields[3].split(",")).map(Integer::valueOf).toList();
    List<Column> columns = Arrays.stream(fields).skip(4).map(StaticCatalogData::column).toList();
    return new Relation(
        fields[0].substring(0, dot),
        fields[0].substring(dot + 1),
        Long.parseLong(fields[1]),
        fields[2],
        key,
        columns,
        new ArrayList<>());
  }

  private static Column column(String spec) {
    boolean nullable = spec.endsWith("?");
    int colon = spec.indexOf(':');
    int end = nullable ? spec.length() - 1 : spec.length();
    return new Column(spec.substring(0, colon), spec.substring(colon + 1, end), nullable);
  }

  private static @Nullable String[] row(String line) {
    @Nullable String[] values = line.split("\t", -1);
    for (int i = 0; i < values.length; i++) {
      if ("\\N".equals(values[i])) {
        values[i] = null;
      }
    }
    return values;
  }
}
