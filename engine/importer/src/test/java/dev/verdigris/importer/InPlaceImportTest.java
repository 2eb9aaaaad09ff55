package dev.verdigris.importer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.deletion.KeyComparison;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InPlaceImportTest {
  private static final String ONE = "11111111111141118111111111111111";
  private static final String TWO = "22222222222242228222222222222222";
  private static final String LEGACY = "UPDATE crsql_master SET value = 160100";
  private static final String ROWS = "SELECT group_concat(id || a, ' ') FROM t";
  private static final HybridClock CLOCK = new HybridClock(() -> 1_700_000_000_000_000_000L);

  /// With values of 1 KB, an import commits about every 25,000 rows.
  private static final int MANY_ROWS = 60_000;

  @TempDir private Path directory;
  @TempDir private Path elsewhere;

  private Path database() {
    return directory.resolve("state.db");
  }

  @Test
  void keepsTheOriginalWithTheContentOfItsLog() throws IOException {
    Path running = elsewhere.resolve("state.db");
    create(running, ONE, 1, "'a'").close();
    try (Connection corrosion = Connection.open(running, OpenMode.READ_WRITE)) {
      corrosion.exec(
          "PRAGMA journal_mode = WAL; DROP TRIGGER t__crsql_utrig; UPDATE t SET a = 'b'");
      copyFiles(elsewhere, directory); // as if Corrosion had been killed
    }
    Files.setPosixFilePermissions(database(), PosixFilePermissions.fromString("rw-rw----"));

    Path original = convert(database(), ImportProgress.NONE).original();

    assertThat(names()).containsExactly("state.db", "state.db.corrosion");
    assertThat(query(database(), ROWS)).isEqualTo("1b");
    assertThat(query(original, ROWS)).isEqualTo("1b");
    assertThat(query(original, "SELECT count(*) FROM t__crsql_clock")).isEqualTo("1");
    assertThat(Files.getPosixFilePermissions(database()))
        .isEqualTo(Files.getPosixFilePermissions(original));
  }

  @Test
  void rejectsDatabaseThatAnIdleConnectionHasOpen() throws IOException {
    create(database(), ONE, 1, "'a'").close();
    try (Connection corrosion = Connection.open(database(), OpenMode.READ_WRITE)) {
      corrosion.exec("PRAGMA journal_mode = WAL; SELECT * FROM t");

      assertThatThrownBy(() -> convert(database(), ImportProgress.NONE))
          .isInstanceOf(ImportException.class)
          .hasMessageContaining("stop Corrosion");
    }
    assertThat(names()).containsExactly("state.db");
  }

  @Test
  void reusesTheLinkOfAnInterruptedAttemptAndKeepsAnEarlierOriginal() throws IOException {
    create(database(), ONE, 1, "'a'").close();
    Path earlier = Files.writeString(directory.resolve("state.db.corrosion"), "earlier");
    Path link = Files.createLink(directory.resolve("state.db.corrosion-2"), database());

    assertThat(convert(database(), ImportProgress.NONE).original()).isEqualTo(link);
    assertThat(earlier).hasContent("earlier");
  }

  @Test
  void importsClusterIdAndLiveMembers() throws IOException {
    try (CorrosionFile file = create(database(), ONE, 1, "'a'")) {
      file.exec(
          """
          INSERT INTO __corro_state VALUES ('cluster_id', 7);
          INSERT INTO __corro_members (actor_id, address, foca_state) VALUES
              (x'%s', '[fdcc::2]:51001', '{"state":"Alive"}'),
              (randomblob(16), '10.0.0.3:1', '{"state":"Down"}'),
              (randomblob(16), '10.0.0.4:1', 'malformed'),
              (randomblob(16), 'malformed', '{"state":"Alive"}')
          """
              .formatted(TWO));
    }

    convert(database(), ImportProgress.NONE);

    assertThat(query(database(), "SELECT value FROM __vg_state WHERE key = 'cluster_id'"))
        .isEqualTo("7");
    assertThat(
            query(
                database(), "SELECT group_concat(hex(actor) || hex(ip) || port) FROM __vg_member"))
        .isEqualTo(TWO + "FDCC0000000000000000000000000002" + "51001");
  }

  /// The version numbers of such a file are local, so both nodes use the same ones for other writes.
  @Test
  void nodesOfCorrosion0ConvergeWithoutLosingUpdatesOrDeletions() throws IOException {
    Path other = directory.resolve("other.db");
    try (CorrosionFile file = create(database(), ONE, 3, "'old'")) {
      file.exec(LEGACY);
      file.exec("UPDATE t SET a = 'new' WHERE id = 1");
      file.exec("UPDATE t__crsql_clock SET col_version = 2 WHERE key = 1");
    }
    try (CorrosionFile file = create(other, TWO, 4, "'old'")) {
      file.exec(LEGACY);
      file.exec("DELETE FROM t WHERE id = 2");
      file.exec("UPDATE t__crsql_clock SET col_name = '-1', col_version = 2 WHERE key = 2");
    }
    convert(database(), ImportProgress.NONE);
    convert(other, ImportProgress.NONE);

    try (Replica one = open(database());
        Replica two = open(other)) {
      sendOwnVersions(one, two);
      sendOwnVersions(two, one);
    }

    assertThat(List.of(query(database(), ROWS), query(other, ROWS))).containsOnly("1new 3old 4old");
  }

  @Test
  void hostThatIsSwappedAfterTombstonesWereCollectedKeepsOnlyItsUnsentRows() throws IOException {
    Path late = directory.resolve("late.db");
    try (CorrosionFile file = create(database(), ONE, 2, "'old'")) {
      file.exec("DELETE FROM t WHERE id = 2");
      file.exec(
          "UPDATE t__crsql_clock SET col_name = '-1', col_version = 2, db_version = 2, seq = 0"
              + " WHERE key = 2");
    }
    try (CorrosionFile file = create(late, TWO, 3, "'old'")) {
      file.exec("INSERT INTO crsql_site_id (site_id, ordinal) VALUES (x'%s', 1)".formatted(ONE));
      file.exec("UPDATE t__crsql_clock SET site_id = 1 WHERE key < 3");
    }
    convert(database(), ImportProgress.NONE);
    convert(late, ImportProgress.NONE);

    try (Replica one = open(database());
        Replica two = open(late)) {
      Reaper.Rules all = _ -> new Reaper.Rule(Long.MAX_VALUE, null);
      assertThat(one.reap(all) + one.reap(all)).isOne();
      new KeyComparison(
              new Effect.CompareKeys(one.actor(), GcHorizon.EMPTY), two.localRows(_ -> {}))
          .run(request -> one.verify(request, _ -> {}));
      sendOwnVersions(two, one);
    }

    assertThat(List.of(query(database(), ROWS), query(late, ROWS))).containsOnly("1old 3old");
  }

  @Test
  void importsRowsWhoseClocksHaveAnOlderLayout() throws IOException {
    try (CorrosionFile file = create(database(), ONE, 2, "'a'")) {
      file.exec(LEGACY + "; DROP TABLE t__crsql_pks");
    }
    Path other = directory.resolve("other.db");
    create(other, TWO, 0, "''").close();
    convert(database(), ImportProgress.NONE);
    convert(other, ImportProgress.NONE);

    try (Replica one = open(database());
        Replica two = open(other)) {
      sendOwnVersions(one, two);
    }

    assertThat(query(other, ROWS)).isEqualTo("1a 2a");
  }

  @Tag("long")
  @ParameterizedTest
  @Tag("extended")
  @CsvSource({"rows, true", "versions, false", "check, true"})
  void killedImportContinuesInOtherStagesAndFormats(String stage, boolean isLegacy)
      throws IOException {
    assertKilledImportContinues(stage, isLegacy);
  }

  @Tag("long")
  @Test
  void killedImportContinuesAndHasTheSameResult() throws IOException {
    assertKilledImportContinues("rows", false);
  }

  private void assertKilledImportContinues(String stage, boolean isLegacy) throws IOException {
    try (CorrosionFile file = create(database(), ONE, MANY_ROWS, "printf('%01000d', value)")) {
      file.exec(isLegacy ? LEGACY : "SELECT 1");
    }
    Path control = Files.copy(database(), directory.resolve("control.db"));
    ImportReport expected = convert(control, ImportProgress.NONE).report();
    killAt(stage);
    try (Connection partial =
        Connection.open(directory.resolve("state.db.importing"), OpenMode.READ_WRITE)) {
      partial.exec("PRAGMA user_version = 99"); // A new attempt would not keep this.
    }

    ImportReport resumed = convert(database(), ImportProgress.NONE).report();

    assertThat(query(database(), "PRAGMA user_version")).isEqualTo("99");
    assertThat(resumed).isEqualTo(expected);
    try (Replica one = open(database());
        Replica two = open(control)) {
      assertThat(one.digest()).isEqualTo(two.digest());
      assertThat(one.versionVector()).isEqualTo(two.versionVector());
    }
    assertThat(names()).noneMatch(name -> name.contains("importing"));
  }

  @Tag("long")
  @Tag("extended")
  @Test
  void killedImportStartsAgainIfCorrosionHasWrittenSince() throws IOException {
    create(database(), ONE, MANY_ROWS, "printf('%01000d', value)").close();
    killAt("rows");
    try (Connection corrosion = Connection.open(database(), OpenMode.READ_WRITE)) {
      corrosion.exec("DROP TRIGGER t__crsql_utrig; UPDATE t SET a = 'later' WHERE id = 1");
    }

    convert(database(), ImportProgress.NONE);

    assertThat(query(database(), "SELECT a FROM t WHERE id = 1")).isEqualTo("later");
  }

  /// Leaves the temporary files as they are when the import reports a stage.
  private void killAt(String stage) {
    ImportProgress killer =
        (reported, _) -> {
          if (reported.startsWith(stage)) {
            copyFiles(directory, elsewhere, "state.db.importing*");
            throw new IllegalStateException("killed");
          }
        };
    assertThatThrownBy(() -> convert(database(), killer)).hasMessage("killed");
    copyFiles(elsewhere, directory);
  }

  /// Creates rows 1 to `rows`, which the owner has written in versions of 100 rows.
  private static CorrosionFile create(Path path, String owner, int rows, String value) {
    var file = new CorrosionFile(path);
    file.sites(owner);
    file.exec("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a)");
    file.replicate("t", List.of("id"));
    file.exec(
        """
        WITH RECURSIVE n(value) AS (SELECT 1 UNION ALL SELECT value + 1 FROM n LIMIT %d)
        INSERT INTO t SELECT value, %s FROM n
        """
            .formatted(rows, value));
    file.exec("INSERT INTO t__crsql_pks SELECT id, id FROM t");
    file.exec(
        "INSERT INTO t__crsql_clock SELECT id, 'a', 1, id / 100 + 1, 0, id % 100, '7' FROM t");
    return file;
  }

  private static InPlaceImport.Result convert(Path file, ImportProgress progress)
      throws IOException {
    return InPlaceImport.run(file, new ActorId(7, 7), new Timestamp(5), progress);
  }

  private static Replica open(Path file) {
    return Replica.open(ReplicaConfig.file(file, null), CLOCK);
  }

  private static void sendOwnVersions(Replica from, Replica to) {
    var changesets = new ArrayList<Changeset>();
    long head = from.versionVector().getOrDefault(from.actor(), ActorVersions.EMPTY).head().value();
    for (long version = 1; version <= head; version++) {
      from.readVersion(new DbVersion(version), changesets::add);
    }
    to.apply(changesets);
  }

  private static String query(Path file, String sql) {
    try (Connection connection = Connection.open(file, OpenMode.READ_WRITE)) {
      return String.valueOf(connection.query(sql).text());
    }
  }

  private List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  private static void copyFiles(Path from, Path to) {
    copyFiles(from, to, "*");
  }

  private static void copyFiles(Path from, Path to, String glob) {
    try (var files = Files.newDirectoryStream(from, glob)) {
      for (Path file : files) {
        Files.copy(file, to.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
