package dev.verdigris.sql.lexer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TokenKindTest {
  private static final Connection CONNECTION = Connection.openMemory();

  @AfterAll
  static void close() {
    CONNECTION.close();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "EOF|UNKNOWN|QUOTED")
  void acceptsKeywordsAsIdentifiersWhereSqliteDoes(TokenKind kind) {
    for (String sql :
        List.of(
            "CREATE TABLE x (%s)",
            "SELECT 1 %s",
            "SELECT 1 AS %s",
            "SELECT (%s) FROM (SELECT 1 AS %1$s)",
            "SELECT %s(1)",
            "SELECT 1 COLLATE %s",
            "SELECT * FROM (SELECT 1) %s",
            "SELECT x.%s FROM (SELECT 1 AS %1$s) x")) {
      String text = sql.formatted(kind.name());
      assertThat(parses(text)).as(text).isEqualTo(hasNoSyntaxError(text));
    }
  }

  private static boolean parses(String sql) {
    try {
      Sql.parse(sql);
      return true;
    } catch (MalformedSqlException e) {
      return false;
    }
  }

  private static boolean hasNoSyntaxError(String sql) {
    try {
      CONNECTION.prepare(sql).close();
      return true;
    } catch (SqliteException e) {
      return !e.message().endsWith("syntax error") && !e.message().equals("incomplete input");
    }
  }
}
