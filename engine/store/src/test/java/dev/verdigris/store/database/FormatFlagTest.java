package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.ReplicaGroup.sync;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests when a database moves to the formats 37 to 68.
class FormatFlagTest {
  private final ReplicaGroup group = new ReplicaGroup();

  @AfterEach
  void checkAndClose() {
    group.close();
  }

  private static int format(Replica replica) {
    return Integer.parseInt(text(replica, "SELECT value FROM __vg_state WHERE key = 'format'"));
  }

  @Test
  void foreignKeyToDeclaredKeyRaisesTheFormat() {
    Replica a = group.open();
    Replica b = group.open();
    run(a, "CREATE TABLE t(id int, vg_row_id INTEGER PRIMARY KEY)");
    run(a, "ALTER TABLE t ADD PRIMARY KEY (id)");
    run(a, "CREATE TABLE tree(id int PRIMARY KEY, parent int REFERENCES tree)");
    assertThat(format(a)).isLessThan(37);

    run(a, "CREATE TABLE child(id int PRIMARY KEY, t int REFERENCES t)");
    sync(a, b);

    for (Replica replica : List.of(a, b, group.reopen(a))) {
      assertThat(format(replica)).isBetween(37, 68);
    }
  }

  @Test
  void hiddenDuplicateRaisesTheFormat() {
    String table =
        "CREATE TABLE t(id INTEGER PRIMARY KEY, n INT UNIQUE, s UNIQUE, r AS (sqrt(n)) NOT NULL)";
    Replica a = group.open(table);
    Replica b = group.open(table);
    run(a, "INSERT INTO t VALUES (1, 4, 'ida')");
    a.apply(run(b, "INSERT INTO t VALUES (2, 9, 'ida')"));
    assertThat(format(a)).isLessThan(37);

    a.apply(run(b, "INSERT INTO t VALUES (3, 4, 'max')"));

    assertThat(format(group.reopen(a))).isBetween(37, 68);
  }
}
