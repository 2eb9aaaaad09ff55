package dev.verdigris.sim;

import static dev.verdigris.sim.DdlCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Message;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests names that a drop or a rename has freed. The column `era` of the new table or column has
/// the default 2, by which clients recognize it.
class NameReuseSimulationTest {
  private static final Duration POLL = Duration.ofMillis(10);
  private static final int POLLS_MAX = 6_000;

  /// The number of seeds within which a statement must overtake the one before it.
  private static final int SEEDS_MAX = 5;

  private static final String HAS_NEW_ERA =
      "SELECT 1 FROM sqlite_schema t, pragma_table_info(t.name) c WHERE t.type = 'table' AND t.name"
          + " GLOB 'job*' AND c.dflt_value = '2'";

  private boolean losesPushes;

  /// A statement that frees a name, and one that reuses it.
  record Reuse(String free, String reuse) {}

  static List<Reuse> reuses() {
    String create = "CREATE TABLE job (id INTEGER PRIMARY KEY, era INT DEFAULT 2)";
    String add = "ALTER TABLE job ADD era INT DEFAULT 2";
    return List.of(
        new Reuse("DROP TABLE job", create),
        new Reuse("ALTER TABLE job RENAME TO done", create),
        new Reuse("ALTER TABLE job DROP era", add),
        new Reuse("ALTER TABLE job RENAME era TO past", add));
  }

  /// The push of the first statement is lost. The first node that gets it by sync runs the second,
  /// which can reach the third node before the first statement does.
  /// Each client writes as soon as its node has received the second.
  @ParameterizedTest
  @MethodSource("reuses")
  void writeReachesTheNewHolderOfANameBeforeTheOldOneIsFreed(Reuse statements) {
    boolean wasOvertaken = false;
    for (long seed = 1; seed <= SEEDS_MAX && !wasOvertaken; seed++) {
      wasOvertaken = run(seed, statements);
    }
    assertThat(wasOvertaken).as("a node received the statements in reverse order").isTrue();
  }

  @ParameterizedTest
  @ValueSource(longs = SEEDS_MAX + 1)
  void writeReachesTheNewHolderOfANameInEitherOrder(long seed) {
    run(seed, reuses().get((int) (seed % reuses().size())));
  }

  /// Returns whether a node received the statements in reverse order.
  private boolean run(long seed, Reuse statements) {
    var pushLoss =
        new BugInjection() {
          @Override
          public List<Effect> filterEffect(int host, Effect effect) {
            return losesPushes && effect instanceof Effect.Send(_, Message.Push _, _)
                ? List.of()
                : List.of(effect);
          }
        };
    try (var cluster = new DdlCluster(seed, pushLoss)) {
      cluster.write(
          0,
          "CREATE TABLE job (id INTEGER PRIMARY KEY, era INT DEFAULT 1)",
          "INSERT INTO job VALUES (-1, 1)",
          "CREATE TABLE freed (id INTEGER PRIMARY KEY)");
      cluster.sim.awaitConvergence();
      losesPushes = true;
      cluster.write(0, statements.free(), "INSERT INTO freed VALUES (1)");
      int informed = awaitPeerWithFreedName(cluster);
      losesPushes = false;
      cluster.write(informed, statements.reuse());

      boolean wasOvertaken = false;
      var writers = new TreeSet<Integer>();
      for (int poll = 0; poll < POLLS_MAX && writers.size() < NODES; poll++) {
        cluster.sim.run(POLL);
        for (int node = 0; node < NODES; node++) {
          if (!cluster.column(node, HAS_NEW_ERA).isEmpty() && writers.add(node)) {
            wasOvertaken |= cluster.column(node, "SELECT id FROM freed").isEmpty();
            cluster.write(node, "INSERT INTO job (id, era) VALUES (" + node + ", 3)");
          }
        }
      }
      cluster.sim.awaitConvergence();
      assertThat(cluster.column(0, "SELECT id FROM job WHERE era = 3"))
          .as("seed %d: rows written after the name was reused", seed)
          .hasSize(NODES);
      cluster.assertEmptyOnAllNodes("SELECT id FROM job WHERE era = 1");
      return wasOvertaken;
    }
  }

  private static int awaitPeerWithFreedName(DdlCluster cluster) {
    for (int poll = 0; poll < POLLS_MAX; poll++) {
      cluster.sim.run(POLL);
      for (int node = 1; node < NODES; node++) {
        if (!cluster.column(node, "SELECT id FROM freed").isEmpty()) {
          return node;
        }
      }
    }
    throw new AssertionError("no peer has received the first statement");
  }

  /// A foreign key to a dropped table goes by that table's last name, in whichever order a node
  /// learns of the drop and the rename.
  @Test
  void foreignKeyFollowsATableThatIsConcurrentlyDroppedAndRenamed() {
    try (var cluster = new DdlCluster(1)) {
      cluster.write(
          0,
          "CREATE TABLE parent (id INTEGER PRIMARY KEY)",
          "CREATE TABLE child (id INTEGER PRIMARY KEY, parent INTEGER REFERENCES parent)");
      cluster.sim.awaitConvergence();
      cluster.inIsolation(node -> {
        if (node == 0) {
          cluster.write(node, "DROP TABLE parent", "CREATE TABLE parent (id INTEGER PRIMARY KEY)");
        } else if (node == 1) {
          cluster.write(node, "ALTER TABLE parent RENAME TO other");
        }
      });
      cluster.sim.awaitConvergence();
      cluster.assertSameOnAllNodes("SELECT \"table\" FROM pragma_foreign_key_list('child')");
    }
  }
}
