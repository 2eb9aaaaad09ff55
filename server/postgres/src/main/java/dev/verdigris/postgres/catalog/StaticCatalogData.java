package dev.verdigris.postgres.catalog;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What the catalogs of a PostgreSQL 14 look like, and what in them is the same everywhere.
final class StaticCatalogData {
  /// @param kind `r` for a table, `v` for a view
  /// @param key places of the columns of its primary key, from 1 on; empty if it has none
  /// @param rows as text, with a null for NULL
  record Relation(
      String schema,
      String name,
      long oid,
      String kind,
      List<Integer> key,
      List<Column> columns,
      List<@Nullable String[]> rows) {}

  /// @param type as in `pg_type`
  record Column(String name, String type, boolean nullable) {}

  static final StaticCatalogData FACTS = read();

  final List<Relation> relations;

  private StaticCatalogData(List<Relation> relations) {
    this.relations = relations;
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

  /// @param words schema and name, number, kind, key, and then the columns
  private static Relation relation(String[] words) {
    int dot = words[0].indexOf('.');
    List<Integer> key =
        words[3].equals("-")
            ? List.of()
            : Arrays.stream(words[3].split(",")).map(Integer::valueOf).toList();
    List<Column> columns = Arrays.stream(words).skip(4).map(StaticCatalogData::column).toList();
    return new Relation(
        words[0].substring(0, dot),
        words[0].substring(dot + 1),
        Long.parseLong(words[1]),
        words[2],
        key,
        columns,
        new ArrayList<>());
  }

  private static Column column(String written) {
    boolean nullable = written.endsWith("?");
    int colon = written.indexOf(':');
    int end = nullable ? written.length() - 1 : written.length();
    return new Column(written.substring(0, colon), written.substring(colon + 1, end), nullable);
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
