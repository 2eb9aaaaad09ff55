package dev.verdigris.sql;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.GenerateSeries;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Compiles statements to SQLite bytecode. Statements with the same bytecode are equivalent.
public final class Bytecode {
  private Bytecode() {}

  /// Opens a database with the tables that the statements in the `sql/` resources use.
  public static Connection openWithTables() {
    Connection connection = Connection.openMemory();
    connection.createTableFunction("generate_series", new GenerateSeries());
    connection.exec(text("schema.sql"));
    return connection;
  }

  /// Returns the statements of a resource file, one per line.
  public static List<String> statements(String file) {
    return text(file).lines().filter(line -> !line.startsWith("-- ")).toList();
  }

  private static String text(String file) {
    try (InputStream in = Bytecode.class.getResourceAsStream("/sql/" + file)) {
      return new String(Objects.requireNonNull(in, file).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the result column names, followed by one line per instruction.
  public static List<String> of(Connection connection, String sql) {
    var program = new ArrayList<String>();
    try (Statement statement = connection.prepare(sql)) {
      for (int i = 0; i < statement.columnCount(); i++) {
        program.add(statement.columnName(i));
      }
    }
    try (Statement rows = connection.prepare("EXPLAIN " + sql)) {
      while (rows.step()) {
        var line = new StringBuilder();
        for (int i = 0; i < 7; i++) { // the eighth column is a comment
          line.append(rows.columnText(i)).append(' ');
        }
        program.add(
            line.toString()
                .replaceAll("vtab:\\w+", "vtab")
                .replaceAll("(?s) Trace .*", " Trace")); // Trace contains the trigger's text
      }
    }
    return program;
  }
}
