package dev.verdigris.sim.constraints;

import static dev.verdigris.sim.system.Choices.anyOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sim.constraints.UnorderedCluster.Fault;
import dev.verdigris.sim.constraints.UnorderedCluster.Node;
import dev.verdigris.sim.constraints.UnorderedCluster.Version;
import dev.verdigris.sim.schedule.SeededRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// With concurrent writes, every missing row must have a cause: a client's statement, or the action of
/// a constraint that two concurrent writes have violated. Every orphan must also get its action.
///
/// The test records what each writer had received, so it knows which writes were concurrent.
/// `-Dverdigris.sim.concurrent-seeds=N` runs N seeds.
@Tag("long")
class ConcurrentWritesSimulationTest {
  private static final int STEPS = 60;
  private static final int PARENTS = 4;
  private static final int VALUES = 12;

  /// A child whose reference was set to NULL counts as missing too.
  private static final String CHILDREN = "SELECT id FROM child WHERE parent IS NOT NULL";

  /// What one transaction has changed.
  ///
  /// @param seen the versions that its node had received, including its own
  /// @param references the new parent of each child that it has inserted or moved
  /// @param values the same for the unique value
  private record Write(
      Set<Version> seen,
      Version version,
      Set<String> deletedParents,
      Set<String> removedChildren,
      Map<String, String> references,
      Map<String, String> values) {
    boolean isConcurrentWith(Write other) {
      return !seen.contains(other.version) && !other.seen.contains(version);
    }

    /// Returns whether the two writes together make a child violate a constraint.
    boolean conflictsWith(Write other, String child) {
      return other.deletedParents.contains(references.get(child))
          || other.values.entrySet().stream()
              .anyMatch(rival ->
                  !rival.getKey().equals(child) && rival.getValue().equals(values.get(child)));
    }
  }

  private final List<Write> writes = new ArrayList<>();

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.concurrent-seeds", 30));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyMissingRowHasACause(long seed) {
    var seeded = new SeededRandom(seed);
    try (var cluster = new UnorderedCluster(seeded.stream("cluster"))) {
      try {
        run(cluster, seeded.stream("history"));
        cluster.nodes.forEach(this::check);
      } catch (Error | RuntimeException e) {
        throw new AssertionError("seed " + seed + " failed after:\n" + cluster.trace(), e);
      }
    }
  }

  private void run(UnorderedCluster cluster, RandomGenerator random) {
    Node writer = cluster.nodes.getFirst();
    writer.transact(
        List.of(
            "CREATE TABLE parent (id INTEGER PRIMARY KEY)",
            "CREATE TABLE child (id INTEGER PRIMARY KEY, parent INTEGER REFERENCES parent ON DELETE %s, value INTEGER %s)"
                .formatted(
                    anyOf(List.of("CASCADE", "SET NULL"), random),
                    anyOf(
                        List.of("", "UNIQUE ON CONFLICT IGNORE", "UNIQUE ON CONFLICT REPLACE"),
                        random))));
    cluster.converge();
    for (int step = 0; step < STEPS; step++) {
      if (random.nextInt(4) == 0) {
        writer = anyOf(cluster.nodes, random);
        if (random.nextBoolean()) {
          writer.catchUp();
        }
      }
      for (String statement : statements(writer, step, random)) {
        write(writer, statement);
      }
      anyOf(cluster.nodes, random).receiveSome();
      if (random.nextInt(10) == 0) {
        anyOf(cluster.nodes, random)
            .inject(random.nextBoolean() ? Fault.WRONG_CLOCK : Fault.RESTART);
      }
    }
    cluster.converge();
  }

  private static List<String> statements(Node writer, int newId, RandomGenerator random) {
    List<String> parents = writer.texts("SELECT id FROM parent");
    if (parents.size() < PARENTS - 1) {
      return List.of("INSERT INTO parent VALUES (" + random.nextInt(2 * PARENTS) + ")");
    }
    String parent = anyOf(parents, random);
    String deleteParent = "DELETE FROM parent WHERE id = " + parent;
    int value = random.nextInt(VALUES);
    return switch (random.nextInt(8)) {
      case 0 -> List.of(deleteParent);
      case 1, 2 ->
          List.of(
              "UPDATE child SET parent = " + anyOf(parents, random) + " WHERE parent = " + parent,
              deleteParent);
      case 3, 4 ->
          List.of(
              "UPDATE child SET value = " + random.nextInt(VALUES) + " WHERE value = " + value,
              "INSERT INTO child VALUES (%d, %s, %d)".formatted(newId, parent, value));
      default -> List.of("INSERT INTO child VALUES (%d, %s, %d)".formatted(newId, parent, value));
    };
  }

  private void write(Node node, String statement) {
    Set<Version> seen = node.seen();
    List<String> parents = node.texts("SELECT id FROM parent");
    List<String> rows = node.texts("SELECT id FROM child");
    List<String> children = node.texts(CHILDREN);
    Map<String, String> references = writtenCells(node, "parent");
    Map<String, String> values = writtenCells(node, "value");
    node.transact(List.of(statement));
    Set<String> removed = minus(children, node.texts(CHILDREN));
    removed.addAll(minus(rows, node.texts("SELECT id FROM child")));
    for (Version version : minus(node.seen(), seen)) {
      writes.add(
          new Write(
              node.seen(),
              version,
              minus(parents, node.texts("SELECT id FROM parent")),
              removed,
              changed(references, writtenCells(node, "parent")),
              changed(values, writtenCells(node, "value"))));
    }
  }

  /// Returns a column's values by child, with the written value in place of a placeholder.
  private static Map<String, String> writtenCells(Node node, String column) {
    String query =
        "SELECT id || ' ' || coalesce(%1$s, (SELECT c.value FROM verdigris_conflicts c WHERE c.key"
            + " = child.id AND c.columns = '%1$s'), 'none' || id) FROM child";
    return node.texts(query.formatted(column)).stream()
        .map(row -> row.split(" ", 2))
        .collect(Collectors.toMap(row -> row[0], row -> row[1]));
  }

  private static Map<String, String> changed(
      Map<String, String> before, Map<String, String> after) {
    var changed = new HashMap<>(after);
    before.forEach(changed::remove);
    return changed;
  }

  private static <T> Set<T> minus(Collection<T> all, Collection<T> removed) {
    var rest = new HashSet<>(all);
    rest.removeAll(removed);
    return rest;
  }

  private void check(Node node) {
    List<String> inserted =
        writes.stream().flatMap(write -> write.references().keySet().stream()).toList();
    assertThat(minus(inserted, node.texts(CHILDREN)))
        .filteredOn(child -> writes.stream().noneMatch(write -> explainsLoss(write, child)))
        .as("children that %s lacks without a cause", node)
        .isEmpty();
    assertThat(node.texts("SELECT rowid FROM pragma_foreign_key_check('child')"))
        .as("orphans on %s", node)
        .isEmpty();
  }

  private boolean explainsLoss(Write write, String child) {
    return write.removedChildren().contains(child)
        || writes.stream()
            .anyMatch(other -> write.isConcurrentWith(other) && write.conflictsWith(other, child));
  }
}
