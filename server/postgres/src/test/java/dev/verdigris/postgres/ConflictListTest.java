package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.store.Deadline;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests how PostgreSQL clients read `verdigris_conflicts`.
class ConflictListTest {
  private static final String PARENT = "CREATE TABLE parent(code TEXT PRIMARY KEY NOT NULL)";
  private static final String CHILD =
      "CREATE TABLE child(id INTEGER PRIMARY KEY NOT NULL, code TEXT";

  @Test
  void showsKeysAndValuesAsWritten() {
    try (var node = new PostgresNode(PARENT, CHILD + ")");
        WireClient client = WireClient.logIn(node.port(), "admin")) {
      client.query("INSERT INTO child VALUES (1, '007')");
      node.store().applySchema(Deadline.NONE, List.of(PARENT, CHILD + " REFERENCES parent(code))"));

      assertThat(
              client.query(
                  "SELECT kind, \"key\", value, other_key FROM verdigris_conflicts"
                      + " WHERE \"key\" = 1"))
          .contains("D(reference, 1, 007, 007)");
    }
  }
}
