package dev.verdigris.crr.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.testing.TestDatabase;
import dev.verdigris.crr.testing.TestDatabases;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.crr.types.CheckReport;
import dev.verdigris.crr.types.Finding;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Corrupts a database in various ways and expects exactly the findings that describe the
/// corruption.
class CheckerTest {
  private static final String FIRST = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a, b)";
  private static final String KEYS =
      "CREATE TABLE \"odd \"\"name\"(x TEXT NOT NULL, y NOT NULL, "
          + "PRIMARY KEY (y, x)) WITHOUT ROWID";
  private static final ActorId THIRD = new ActorId(0, 3);

  private static final int PAGE_BYTES = 4_096;

  private static byte[] image = {};

  /// Builds a database with local and remote rows, tombstones, reinserted rows, an added column, a
  /// gap, a partially received version and a parked version.
  @BeforeAll
  static void build() {
    try (var databases = new TestDatabases()) {
      TestDatabase local = databases.open(1).create(KEYS, FIRST);
      TestDatabase other = databases.open(2).create(KEYS, FIRST);
      local.write("INSERT INTO t VALUES (1, 'a', 1), (2, 'b', 2), (3, 'c', 3), (4, 'd', 4)");
      local.write("INSERT INTO \"odd \"\"name\" VALUES ('k', x'01'), ('l', 2.5)");
      local.write("DELETE FROM t WHERE id IN (2, 3)");
      local.write("INSERT INTO t VALUES (3, 'again', 0)");
      other.apply(local.written());
      other.write("UPDATE t SET a = 'other' WHERE id = 1", "INSERT INTO t VALUES (5, 5, 5)");
      other.write("UPDATE t SET id = 6 WHERE id = 4");
      local.apply(other.written());
      local.alter(engine -> {
        local.connection().exec("ALTER TABLE t ADD COLUMN later DEFAULT 7");
        engine
            .alterations()
            .registerAddedColumns(Objects.requireNonNull(engine.tables().find("t")));
        engine.alterations().finish();
        return true;
      });
      local.write("UPDATE t SET later = 8 WHERE id = 5");
      local.apply(
          List.of(
              chunk(THIRD, 1, 0, 0, 1, "a"),
              chunk(THIRD, 9, 0, 0, 0, "a"),
              chunk(THIRD, 4, 0, 0, 0, "id"))); // Parked, because "id" is a key column here.
      image = local.connection().serialize();
    }
  }

  private static Changeset chunk(
      ActorId actor, long version, long first, long last, long lastSeq, String column) {
    PackedKey key = PackedKey.pack(List.of(SqlValue.of(100 + version)));
    return new Changeset.Full(
        actor,
        new DbVersion(version),
        List.of(new Change("t", key, column, SqlValue.of(1), 1, 1, new Seq(first))),
        SeqRange.of(first, last),
        new Seq(lastSeq),
        new Timestamp(version));
  }

  private static CheckReport check(String... damages) {
    try (Connection connection = Connection.openMemory()) {
      connection.deserialize(image);
      for (String trigger :
          List.of(
              Names.INSERTED,
              Names.CHANGED,
              Names.REKEYED,
              Names.DELETED,
              "vg_touched",
              "vg_version",
              "vg_bump",
              "vg_take",
              "vg_moved")) {
        connection.createFunction(
            trigger, -1, Set.of(FunctionFlag.INNOCUOUS), (_, result) -> result.setLong(0));
      }
      for (String damage : damages) {
        connection.exec(damage);
      }
      return Checker.check(connection, CheckProgress.NONE);
    }
  }

  @Test
  void intactDatabaseHasNoFindings() {
    CheckReport report = check();
    assertThat(report.findings()).isEmpty();
    assertThat(report.isClean()).isTrue();
    assertThat(report.tables()).isEqualTo(2);
    assertThat(report.clocks()).isEqualTo(9);
    assertThat(report.rows()).isEqualTo(7);
    assertThat(report.sites()).isEqualTo(3);
    assertThat(report.logged()).isPositive();
  }

  /// Reads `check-findings.txt`, in which a line starting with `> ` is the corrupting SQL and the
  /// following lines are the expected findings.
  static List<Arguments> damages() throws IOException {
    try (InputStream in = CheckerTest.class.getResourceAsStream("/check-findings.txt")) {
      String text = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
      return Stream.of(text.split("(?m)^> "))
          .filter(block -> !block.isBlank())
          .map(block -> block.strip().lines().toList())
          .map(lines -> Arguments.of(lines.getFirst(), lines.subList(1, lines.size())))
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("damages")
  void eachCorruptionIsReported(String damage, List<String> findings) {
    assertThat(findings).isNotEmpty();
    assertThat(check(damage).findings())
        .extracting(finding -> finding.toString().replace("0".repeat(31), "…"))
        .containsExactlyElementsOf(findings);
  }

  @Test
  void corruptPageIsReported() {
    byte[] intact = image;
    try {
      image = image.clone();
      Arrays.fill(image, 2 * PAGE_BYTES, 3 * PAGE_BYTES, (byte) 0x55);
      assertThat(check().findings().getFirst().part()).isEqualTo(Finding.Part.FILE);
    } finally {
      image = intact;
    }
  }

  @Test
  void findingsBeyondTheLimitAreOnlyCounted() {
    CheckReport report =
        check(
            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n "
                + "WHERE i < 1000) INSERT INTO \"odd \"\"name\" SELECT 'x', i FROM n");
    assertThat(report.findings()).hasSize(100);
    assertThat(report.notShown()).isEqualTo(900);
  }

  @Test
  void foreignDatabaseIsRejected() {
    try (Connection connection = Connection.openMemory()) {
      assertThatThrownBy(() -> Checker.check(connection, CheckProgress.NONE))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("not a Verdigris database");
    }
  }
}
