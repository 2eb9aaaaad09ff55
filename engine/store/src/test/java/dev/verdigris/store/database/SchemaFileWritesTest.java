package dev.verdigris.store.database;

import static dev.verdigris.store.database.Peers.sendAll;
import static dev.verdigris.store.database.Replicas.write;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.store.Commit;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what the store adds to writes on tables from schema files. The rules for changing those
/// tables are tested in `engine/schema`.
class SchemaFileWritesTest {
  private static final String T = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b)";

  @AutoClose private final ReplicaGroup group = new ReplicaGroup();
  private final Replica one = group.open(T);
  private final Replica two = group.open(T);

  @Test
  void commitIncludesChangeToAddedColumn() {
    one.core().transactions().includeChangesInCommits(() -> true);
    write(one, "INSERT INTO t VALUES (1, 'x', 2)");
    one.applySchema(List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b, c TEXT)"));
    Commit commit =
        Objects.requireNonNull(
            one.transact(
                    session -> {
                      session.execute("UPDATE t SET c = 'new'");
                      return 0L;
                    })
                .commit());
    assertThat(Objects.requireNonNull(commit.changes()).changes())
        .singleElement()
        .satisfies(change -> assertThat(change.column()).isEqualTo("c"));
  }

  @Test
  void commitIncludesChangeToRowWithUnknownColumn() {
    one.core().transactions().includeChangesInCommits(() -> true);
    write(one, "INSERT INTO t VALUES (1, 'x', 2)");
    two.applySchema(List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b, c TEXT)"));
    sendAll(one, two);
    write(two, "UPDATE t SET c = 'new'");
    sendAll(two, one);
    Commit commit =
        Objects.requireNonNull(
            one.transact(
                    session -> {
                      session.execute("UPDATE t SET a = 'y'");
                      return 0L;
                    })
                .commit());
    assertThat(Objects.requireNonNull(commit.changes()).changes())
        .singleElement()
        .satisfies(change -> assertThat(change.column()).isEqualTo("a"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, a",
        "id INTEGER, a, PRIMARY KEY (id AUTOINCREMENT)"
      })
  void autoincrementKeyIsGeneratedLikeAnyOther(String columns) {
    String schema = "CREATE TABLE x(" + columns + ")";
    for (Replica replica : List.of(one, two)) {
      replica.applySchema(List.of(T, schema));
      assertThat(replica.applySchema(List.of(T, schema)).changed()).isEmpty();
      write(replica, "INSERT INTO x(a) VALUES ('x')");
    }
    sendAll(one, two);
    assertThat(text(two, "SELECT a FROM x")).isEqualTo("x x");
  }
}
