package dev.verdigris.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.sql.schema.Schema;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that the translator leaves the SQLite statements of the parser tests unchanged.
class SqlitePassThroughTest {
  private static final Path PARSER_CASES = Path.of("../../engine/sql/src/test/resources/sql");
  private static final Schema SCHEMA =
      new Schema() {
        @Override
        public @Nullable List<Column> columns(String table) {
          return !table.equals("users")
              ? null
              : Stream.of(
                      "id INTEGER", "name TEXT", "email TEXT", "age INT", "org_id INT", "data TEXT")
                  .map(column -> {
                    String[] words = column.split(" ");
                    return new Column(words[0], words[1]);
                  })
                  .toList();
        }

        @Override
        public List<String> uniqueColumns(String table, String constraint) {
          return List.of();
        }
      };

  static List<String> statements() throws IOException {
    var statements = new ArrayList<String>();
    for (String file : List.of("selects", "commands", "definitions")) {
      Files.readAllLines(PARSER_CASES.resolve(file + ".txt")).stream()
          .filter(line -> !line.startsWith("-- "))
          .forEach(statements::add);
    }
    // a Tcl parameter name in SQLite, but a cast in PostgreSQL
    statements.removeIf(sql -> sql.contains("$a::b(c)"));
    return statements;
  }

  @ParameterizedTest
  @MethodSource("statements")
  void sqliteStatementsPassThroughUnchanged(String sql) {
    String plain = sql.replace("$1", "?1").replace("$2", "?2").replaceFirst(" -- .*", "");
    for (Schema schema : new Schema[] {Schema.EMPTY, SCHEMA}) {
      if (PostgresSql.read(sql, schema).getFirst() instanceof Run run) {
        assertThat(run.sql()).isEqualTo(plain);
      }
    }
  }
}
