package dev.verdigris.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Of a database whose triggers compare columns as an earlier version had them do.
class FormerTriggersTest {
  private static final String TRIGGER = "t__vg_update";

  @TempDir private Path folder;
  private String current = "";

  private Replica open() {
    return Replica.open(
        ReplicaConfig.file(folder.resolve("db"), new ActorId(0, 1)), new HybridClock(() -> 1));
  }

  private static String trigger(Connection connection) {
    try (Statement row = connection.prepare("SELECT sql FROM sqlite_schema WHERE name = ?1")) {
      assertThat(row.bindText(1, TRIGGER).step()).isTrue();
      return Objects.requireNonNull(row.columnText(0));
    }
  }

  @BeforeEach
  void makeWithFormerTriggers() {
    try (Replica replica = open()) {
      replica.applySchema(List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a, b)"));
      current = trigger(replica.connection());
      String former =
          current.replaceAll(
              "CASE WHEN (\\S+ IS NOT \\S+ COLLATE BINARY) THEN 1 ELSE (.+?) END", "$1 OR $2");
      assertThat(former).isNotEqualTo(current);
      replica.connection().exec("DROP TRIGGER " + TRIGGER);
      replica.connection().exec(former);
    }
  }

  @Test
  void theyAreMadeAnewWhenTheNodeStarts() {
    try (Replica replica = open()) {
      assertThat(trigger(replica.connection())).isEqualTo(current);
    }
  }
}
