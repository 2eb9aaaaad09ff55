package dev.verdigris.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests in-memory database images that several connections share.
class DatabaseImageTest {
  private final Connection first = Connection.openMemory();
  private final Connection second = Connection.openMemory();

  @AfterEach
  void close() {
    first.close();
    second.close();
  }

  private static DatabaseImage imageWith(int value) {
    try (Connection builder = Connection.openMemory()) {
      builder.exec(
          "ATTACH ':memory:' AS other; CREATE TABLE other.t(a);"
              + " INSERT INTO other.t VALUES ("
              + value
              + ")");
      return builder.image("other");
    }
  }

  private static long value(Connection connection) {
    try (Statement row = connection.cached("SELECT a FROM shared.t")) {
      row.step();
      return row.columnLong(0);
    }
  }

  @Test
  void imageIsSharedAndReadOnly() {
    DatabaseImage image = imageWith(7);
    first.attach("shared", image);
    second.attach("shared", image);
    assertThat(value(first)).isEqualTo(7);
    assertThat(value(second)).isEqualTo(7);
    assertThatThrownBy(() -> first.exec("UPDATE shared.t SET a = 8"))
        .hasMessageContaining("readonly");
  }

  @Test
  void attachReplacesPreviousImageInsideTransaction() {
    first.attach("shared", imageWith(1));
    assertThat(value(first)).isEqualTo(1);
    first.exec("BEGIN");
    first.attach("shared", imageWith(2));
    assertThat(value(first)).isEqualTo(2);
    first.exec("COMMIT");
    assertThat(value(first)).isEqualTo(2);
  }

  @Test
  void columnReportsItsDatabase() {
    first.attach("shared", imageWith(1));
    try (Statement query = first.prepare("SELECT a, 1 FROM t")) {
      assertThat(query.columnDatabase(0)).isEqualTo("shared");
      assertThat(query.columnDatabase(1)).isNull();
    }
  }
}
