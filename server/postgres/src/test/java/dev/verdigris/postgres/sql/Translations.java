package dev.verdigris.postgres.sql;

import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.schema.Schema.Column;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A test case from `postgres.txt` or a similar file: a statement, and the expected result on the
/// next line.
record Translations(String written, String translated) {
  /// The tables that the test cases use.
  static final Schema SCHEMA =
      new Schema() {
        private static final Map<String, List<Column>> TABLES =
            Map.of(
                "users",
                    List.of(
                        new Column("id", "INTEGER"),
                        new Column("name", "TEXT"),
                        new Column("active", "BOOLEAN"),
                        new Column("seen", "TIMESTAMP"),
                        new Column("tags", "TEXT[]"),
                        new Column("data", "JSONB"),
                        new Column("photo", "BLOB")),
                "orders",
                    List.of(
                        new Column("id", "INTEGER"),
                        new Column("user_id", "INTEGER"),
                        new Column("total", "REAL"),
                        new Column("day", "DATE")));

        @Override
        public @Nullable List<Column> columns(String table) {
          return TABLES.get(table.toLowerCase(Locale.ROOT));
        }

        @Override
        public List<String> uniqueColumns(String table, String constraint) {
          return constraint.equals(table + "_pkey") ? List.of("id") : List.of();
        }
      };

  static List<Translations> all() {
    return read("postgres.txt");
  }

  static List<Translations> read(String file) {
    var all = new ArrayList<Translations>();
    List<String> lines = text(file).lines().filter(line -> !line.startsWith("-- ")).toList();
    for (int i = 0; i < lines.size(); i += 2) {
      all.add(new Translations(lines.get(i), lines.get(i + 1).strip()));
    }
    return all;
  }

  private static String text(String file) {
    try (InputStream in = Translations.class.getResourceAsStream("/sql/" + file)) {
      return new String(Objects.requireNonNull(in, file).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
