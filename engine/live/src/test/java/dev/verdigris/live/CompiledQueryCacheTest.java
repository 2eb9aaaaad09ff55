package dev.verdigris.live;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares a compiler that has seen similar queries with one that has seen none.
class CompiledQueryCacheTest {
  private static final List<String> LITERALS =
      List.of(
          "0",
          "1",
          "1",
          "2",
          "2",
          "3",
          "02",
          "0x2",
          "9007199254740993",
          "'a'",
          "'b'",
          "'it''s'",
          "'1'");

  @TempDir private Path directory = Path.of("");

  private LiveNode node;
  private Snapshot snapshot;
  private QueryCompiler compiler;

  @BeforeEach
  void begin() {
    node = new LiveNode(directory, 1);
    snapshot = new Snapshot(node.store().openReader(), Snapshot.FULL_STATEMENTS_MAX);
    compiler = new QueryCompiler(snapshot);
  }

  @AfterEach
  void close() {
    snapshot.close();
    node.close();
  }

  @Test
  void reusesThePlanFromTheThirdQueryUntilTheSchemaChanges() {
    String sql = "SELECT id FROM child WHERE parent_id = %d AND name = '%s'";
    var _ = compiler.compile(sql.formatted(1, "a"));
    QueryCompiler.Compiled second = compiler.compile(sql.formatted(2, "b"));
    assertThat(compiler.compile(sql.formatted(3, "c")).plan()).isSameAs(second.plan());
    node.applySchema(LiveNode.SCHEMA + "CREATE INDEX child_name ON child(name);");
    QueryCompiler.Compiled changed = compiler.compile(sql.formatted(4, "d"));
    assertThat(changed.plan()).isNotSameAs(second.plan());
    assertThat(changed.schemaVersion()).isNotEqualTo(second.schemaVersion());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id FROM child WHERE parent_id = %s AND id = %s",
        "SELECT id FROM child WHERE name = %s AND id > %s",
        "SELECT id FROM child WHERE parent_id = -%s AND %s = id",
        "SELECT %s FROM child WHERE parent_id = %s",
        "SELECT %s AS k FROM child WHERE parent_id = k AND id = %s",
        "SELECT id FROM (SELECT id, %s AS unused FROM child) WHERE id = %s",
        "SELECT id FROM child WHERE parent_id = %s LIMIT %s",
        "SELECT id FROM child WHERE parent_id = %s OR id = %s",
        "SELECT id FROM child WHERE parent_id = %s /* %s */",
        "SELECT 1 FROM child c LEFT JOIN parent p ON p.id = %s WHERE c.id = %s"
      })
  void compilesAsWithoutCache(String pattern) {
    var random = new Random(pattern.hashCode());
    try (var other = new Snapshot(node.store().openReader(), Snapshot.FULL_STATEMENTS_MAX)) {
      for (int i = 0; i < 60; i++) {
        String sql = pattern.formatted(literal(random), literal(random));
        QueryCompiler.Compiled expected = new QueryCompiler(other).compile(sql);
        QueryCompiler.Compiled actual = compiler.compile(sql);
        assertThat(actual.plan()).as(sql).isEqualTo(expected.plan());
        assertThat(actual.routingValues()).as(sql).isEqualTo(expected.routingValues());
        assertThat(actual.columns()).as(sql).isEqualTo(expected.columns());
      }
    }
  }

  private static String literal(Random random) {
    return LITERALS.get(random.nextInt(LITERALS.size()));
  }
}
