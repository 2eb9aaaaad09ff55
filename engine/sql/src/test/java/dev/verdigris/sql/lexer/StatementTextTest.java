package dev.verdigris.sql.lexer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class StatementTextTest {
  private static final String TRIGGER =
      """
      CREATE TEMP TRIGGER t AFTER INSERT ON a BEGIN
          UPDATE a SET x = CASE WHEN x > 1 THEN 2 END;
          INSERT INTO b VALUES (';');
      END\
      """;

  @Test
  void splitsOnlyAtSemicolonsBetweenStatements() {
    assertThat(
            texts(
                "SELECT ';' AS \"a;b\", [c;d], `e;f` /* ; */ -- ;\nFROM t; ;\n"
                    + TRIGGER
                    + ";;SELECT 2 ; -- the end;"))
        .containsExactly(
            "SELECT ';' AS \"a;b\", [c;d], `e;f` /* ; */ -- ;\nFROM t", TRIGGER, "SELECT 2");
    assertThat(texts("BEGIN; INSERT INTO a VALUES (1); END; SELECT 3"))
        .containsExactly("BEGIN", "INSERT INTO a VALUES (1)", "END", "SELECT 3");
    assertThat(texts(" -- nothing;\n /* ; */ ;;")).isEmpty();
  }

  @Test
  void statementIsClosedOnlyByTerminatingSemicolon() {
    assertThat(closed("SELECT 1")).isFalse();
    assertThat(closed("SELECT 1;")).isTrue();
    assertThat(closed("SELECT 'it;")).isFalse();
    assertThat(closed("SELECT 1 /* ;")).isFalse();
    assertThat(closed("EXPLAIN QUERY PLAN " + TRIGGER)).isFalse();
    assertThat(closed("EXPLAIN QUERY PLAN " + TRIGGER + "\n;")).isTrue();
    assertThat(closed(TRIGGER.replace("END", "") + ";")).isFalse();
  }

  @Test
  void verbIsMainKeyword() {
    assertThat(verb("select 1")).isEqualTo("SELECT");
    assertThat(verb("WITH a(x) AS (SELECT 1), b AS (VALUES (1)) DELETE FROM c"))
        .isEqualTo("DELETE");
    assertThat(verb("WITH replace AS (SELECT 1) SELECT replace('a', 'b', 'c')"))
        .isEqualTo("SELECT");
    assertThat(verb("nonsense")).isEmpty();
  }

  @Test
  void findsParametersOutsideStringsAndComments() {
    assertThat(
            StatementText.split("SELECT ?, '?', ?2, :a, @b, $c::d(e), :a -- ?")
                .getFirst()
                .parameters())
        .containsExactly("?", "?2", ":a", "@b", "$c::d(e)", ":a");
  }

  private static List<String> texts(String sql) {
    return StatementText.split(sql).stream().map(StatementText::text).toList();
  }

  private static boolean closed(String sql) {
    return StatementText.split(sql).getLast().isClosed();
  }

  private static String verb(String sql) {
    return StatementText.split(sql).getFirst().verb();
  }
}
