package dev.verdigris.junit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.node.LiveEvent;
import dev.verdigris.node.LiveQuery;
import dev.verdigris.node.VerdigrisNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(180)
class RenameDuringPartitionTest {
  @RegisterExtension
  final VerdigrisCluster cluster = VerdigrisCluster.ofSize(2).withTimeout(Duration.ofMinutes(2));

  @Test
  void writesUnderOldNamesReachRenamedTableAndItsLiveQuery() throws Exception {
    VerdigrisNode renaming = cluster.node(0);
    VerdigrisNode writing = cluster.node(1);
    renaming.execute("CREATE TABLE guest (id INTEGER PRIMARY KEY, mail TEXT)");
    renaming.execute("INSERT INTO guest VALUES (1, 'old'), (2, 'deleted')");
    cluster.awaitConvergence();

    cluster.partition(0);
    renaming.execute("ALTER TABLE guest RENAME TO visitor");
    renaming.execute("ALTER TABLE visitor RENAME mail TO email");
    renaming.execute("ALTER TABLE visitor ADD mail TEXT DEFAULT 'unset'");
    writing.execute("UPDATE guest SET mail = 'changed' WHERE id = 1");
    writing.execute("DELETE FROM guest WHERE id = 2");
    writing.execute("INSERT INTO guest VALUES (3, 'new')");

    try (LiveQuery live = renaming.subscribe("SELECT email FROM visitor WHERE id = 3")) {
      assertThat(live.take()).isInstanceOf(LiveEvent.Snapshot.class);
      cluster.heal();
      cluster.awaitConvergence();
      assertThat(live.take())
          .isInstanceOfSatisfying(
              LiveEvent.Inserted.class,
              inserted -> assertThat(inserted.row().getString("email")).isEqualTo("new"));
    }
    for (VerdigrisNode node : List.of(renaming, writing)) {
      assertThat(
              node.query("SELECT concat_ws(' ', id, email, mail) AS line FROM visitor ORDER BY id"))
          .extracting(row -> row.getString("line"))
          .containsExactly("1 changed unset", "3 new unset");
    }
  }
}
