package dev.verdigris.sql.parser;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sql.Bytecode;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MalformedSqlTest {
  private static final Pattern SYNTAX =
      Pattern.compile("(?s)near \".*\": syntax error|unrecognized token: \".*\"");
  private static final List<String> PIECES =
      List.of(
          "(",
          ")",
          ",",
          ";",
          "'",
          "\"",
          "[",
          "]",
          "*",
          ".",
          "=",
          "-",
          "/*",
          "--",
          "?",
          "x'",
          "0x",
          " NOT ",
          " SELECT ",
          " FROM ",
          " AS ",
          " ON ",
          " NULL ",
          " IN ",
          " BY ",
          " END ",
          " x ",
          "\u00e9",
          "!",
          "\\",
          "1",
          "e");

  /// Returns SQLite's syntax error for a statement, an empty string for any other error, or null if
  /// it compiles.
  private static @Nullable String sqliteError(Connection connection, String sql) {
    try {
      connection.prepare(sql).close();
      return null;
    } catch (SqliteException e) {
      if (e.message().equals("incomplete input")) {
        return e.message();
      }
      // An error without an offset was detected after parsing, such as a misplaced "_" in a number.
      return SYNTAX.matcher(e.message()).matches() && e.offset() != SqliteException.NO_OFFSET
          ? e.message() + " at " + e.offset()
          : "";
    }
  }

  private static @Nullable String parserError(String sql) {
    try {
      Sql.parse(sql);
      return null;
    } catch (MalformedSqlException e) {
      int bytes = sql.substring(0, e.offset()).getBytes(StandardCharsets.UTF_8).length;
      return e.getMessage() + " at " + bytes;
    }
  }

  private static String mutated(String sql, Random random) {
    var text = new StringBuilder(sql);
    for (int i = random.nextInt(3); i >= 0; i--) {
      int at = random.nextInt(text.length() + 1);
      int end = Math.min(text.length(), at + random.nextInt(8));
      switch (random.nextInt(4)) {
        case 0 -> text.setLength(at);
        case 1 -> text.delete(at, end);
        case 2 -> text.insert(at, PIECES.get(random.nextInt(PIECES.size())));
        default -> text.insert(random.nextInt(text.length() + 1), text.substring(at, end));
      }
    }
    return text.toString();
  }

  @Test
  void syntaxErrorsMatchSqliteInMessageAndOffset() {
    var statements = new ArrayList<>(Bytecode.statements("selects.txt"));
    statements.addAll(Bytecode.statements("commands.txt"));
    statements.addAll(Bytecode.statements("definitions.txt"));
    var differences = new ArrayList<String>();
    int rejections = 0;
    try (Connection connection = Bytecode.openWithTables()) {
      for (long seed = 0; seed < 3_000; seed++) {
        var random = new Random(seed);
        String sql = mutated(statements.get(random.nextInt(statements.size())), random);
        String expected = sqliteError(connection, sql);
        String actual = parserError(sql);
        rejections += expected != null && !expected.isEmpty() ? 1 : 0;
        // An empty string means a non-syntax error, in which case the syntax may or may not be
        // valid.
        if (expected == null
            ? actual != null
            : !expected.isEmpty() && !(actual + " at ").startsWith(expected + " at ")) {
          differences.add(
              "seed " + seed + ": " + sql + "\n  SQLite " + expected + "\n  parser " + actual);
        }
      }
    }
    assertThat(differences).isEmpty();
    assertThat(rejections).isGreaterThan(500);
  }

  @Test
  void columnWithTwoGenerationClausesIsRejectedAsInSqlite() {
    String sql = "CREATE TABLE twice (a, b AS (a) VIRTUAL NOT NULL AS (a + 1))";
    try (Connection connection = Bytecode.openWithTables()) {
      assertThat(sqliteError(connection, sql)).isNotNull();
    }
    assertThat(parserError(sql))
        .isEqualTo("a column can have only one generation clause at " + sql.lastIndexOf("AS"));
    assertThat(parserError("CREATE TABLE once (a, b AS (a), c AS (a + 1))")).isNull();
  }
}
