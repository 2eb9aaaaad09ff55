package dev.verdigris.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RowsTest {
  private static final String TWO_ROWS = "VALUES ('a'), ('b')";

  private final Connection connection = Connection.openMemory();

  @AfterEach
  void close() {
    connection.close();
  }

  @Test
  void bindsParametersInOrder() {
    String query = "SELECT quote(?1) || ?2 || ?3 || quote(?4)";
    assertThat(connection.query(query, "a", 1, 2L, new byte[] {3}).text()).isEqualTo("'a'12X'03'");
    assertThatThrownBy(() -> connection.query("SELECT ?1", 0.5).exist())
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void emptyResultGivesTheDefaults() {
    String none = "SELECT 1 WHERE false";
    assertThat(connection.query(none).exist()).isFalse();
    assertThat(connection.query(none).text()).isNull();
    assertThat(connection.query(none).number()).isZero();
    assertThat(connection.query(none).texts()).isEmpty();
    assertThatThrownBy(() -> connection.query(none).one(row -> row.columnLong(0)))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void reusedStatementIsResetAfterPartialOrFailedRead() {
    try (var statements = new PreparedStatements(connection)) {
      assertThat(statements.query(TWO_ROWS).text()).isEqualTo("a");
      assertThatThrownBy(() -> statements.query(TWO_ROWS).forEach(row -> row.columnLong(7)))
          .isInstanceOf(IndexOutOfBoundsException.class);
      assertThat(statements.query(TWO_ROWS).texts()).containsExactly("a", "b");
    }
  }

  @Test
  void singleUseStatementIsClosed() {
    var seen = new ArrayList<Statement>();
    connection.query(TWO_ROWS).forEach(seen::add);
    assertThatThrownBy(seen.getFirst()::step).hasMessageContaining("closed");
  }
}
