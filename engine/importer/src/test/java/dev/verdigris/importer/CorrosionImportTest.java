package dev.verdigris.importer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CorrosionImportTest {
  private static final String ONE = "11111111111141118111111111111111";
  private static final String TWO = "22222222222242228222222222222222";
  private static final String SCHEMA = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a, b)";
  private static final HybridClock CLOCK = new HybridClock(() -> 1_700_000_000_000_000_000L);
  private static final ActorId NEW = new ActorId(7, 7);

  @TempDir private Path directory;

  private Path from() {
    return directory.resolve("corrosion.db");
  }

  private Path to() {
    return directory.resolve("verdigris.db");
  }

  private ImportReport run(String actor) throws IOException {
    return CorrosionImport.run(
        new CorrosionImport.Request(
            from(), to(), actor.isEmpty() ? null : ActorId.parse(actor), NEW, new Timestamp(5)),
        ImportProgress.NONE);
  }

  private Replica open(Path file) {
    return Replica.open(ReplicaConfig.file(file, null), CLOCK);
  }

  private static ActorVersions versionsOf(Replica replica, ActorId actor) {
    return replica.versionVector().getOrDefault(actor, ActorVersions.EMPTY);
  }

  private static String rows(Path file, String query) {
    var text = new ArrayList<String>();
    try (Connection connection = Connection.open(file, OpenMode.READ_WRITE);
        Statement row = connection.prepare(query)) {
      while (row.step()) {
        var cells = new ArrayList<String>();
        for (int i = 0; i < row.columnCount(); i++) {
          cells.add(row.columnText(i));
        }
        text.add(String.join(",", cells));
      }
    }
    return String.join(" ", text);
  }

  /// Writes two rows from one version of actor one. Actor two has updated the first.
  private CorrosionFile twoRows(Path path, String owner, String other) {
    var file = new CorrosionFile(path);
    file.exec(SCHEMA);
    file.replicate("t", List.of("id"));
    file.sites(owner, other);
    long one = owner.equals(ONE) ? 0 : 1;
    for (long id = 1; id <= 2; id++) {
      file.insert("t", List.of(SqlValue.of(id), SqlValue.of("a" + id), SqlValue.of(id)));
      file.key("t", id, SqlValue.of(id));
      file.clock("t", id, "a", id == 1 ? 2 : 1, 1, id == 1 ? 1 - one : one, id == 1 ? 0 : 2, "99");
      file.clock("t", id, "b", 1, 1, one, 2 * id - 1, "77");
    }
    file.head(ONE, 1);
    file.head(TWO, 1);
    return file;
  }

  @Test
  void importsHeadsGapsAndPartialsIntoVersionVector() throws IOException {
    try (var file = twoRows(from(), ONE, TWO)) {
      file.exec("UPDATE crsql_db_versions SET db_version = 9 WHERE site_id = x'" + TWO + "'");
      file.gap(TWO, 3, 4);
      file.receivedRange(TWO, 6, 0, 3, 8);
      file.receivedRange(TWO, 6, 5, 5, 8);
      file.receivedRange(TWO, 9, 0, 3, 8);
    }
    ImportReport report = run("");
    assertThat(report.partials()).isEqualTo(2);
    assertThat(report.missing()).isEqualTo(2);
    assertThat(report.notes())
        .anyMatch(note -> note.contains("2 versions were partially received"));
    try (Replica replica = open(to())) {
      ActorVersions other = versionsOf(replica, ActorId.parse(TWO));
      assertThat(other)
          .isEqualTo(
              new ActorVersions(
                  new DbVersion(9),
                  RangeSet.of(3, 4),
                  new TreeMap<>(
                      Map.of(
                          new DbVersion(6),
                          new PartialVersion(RangeSet.of(0, 3).plus(5, 5), new Seq(8)),
                          new DbVersion(9),
                          new PartialVersion(RangeSet.of(0, 3), new Seq(8))))));
      assertThat(versionsOf(replica, ActorId.parse(ONE)).head()).isEqualTo(new DbVersion(1));
    }
  }

  /// Writes a source that has received version 1 of actor one up to the given sequence number.
  private void writePartialSource(long lastReceived) throws IOException {
    Files.deleteIfExists(from());
    try (var file = new CorrosionFile(from())) {
      file.exec(SCHEMA);
      file.replicate("t", List.of("id"));
      file.sites(TWO, ONE);
      file.bufferedChange(ONE, 1, 0, "t", SqlValue.of(1), "a", SqlValue.of("a1"), 2);
      file.bufferedChange(ONE, 1, 1, "t", SqlValue.of(1), "b", SqlValue.of(1), 1);
      file.bufferedChange(ONE, 1, 2, "t", SqlValue.of(2), "a", SqlValue.of("a2"), 1);
      file.bufferedChange(ONE, 1, 3, "t", SqlValue.of(2), "b", SqlValue.of(2), 1);
      file.receivedRange(ONE, 1, 0, lastReceived, 3);
    }
  }

  /// Imports the source as a peer, then imports a node that has only part of the first version, and
  /// syncs the two.
  private void completePartialVersionFromPeer() throws IOException {
    run("");
    Path peer = directory.resolve("second.db");
    Files.move(to(), peer);
    writePartialSource(2);
    run("");
    try (Replica complete = open(peer);
        Replica partial = open(to())) {
      var rest = new ArrayList<Changeset>();
      complete.read(
          new Need.Part(ActorId.parse(ONE), new DbVersion(1), RangeSet.of(3, 3)), rest::add);
      partial.apply(rest);
      assertThat(versionsOf(partial, ActorId.parse(ONE)).isComplete()).isTrue();
      sync(complete, partial);
      assertThat(partial.digest()).isEqualTo(complete.digest());
    }
  }

  @Test
  void peerCompletesPartialVersion() throws IOException {
    twoRows(from(), ONE, TWO).close();
    completePartialVersionFromPeer();
    assertThat(rows(to(), "SELECT * FROM t")).isEqualTo("1,a1,1 2,a2,2");
  }

  @Test
  void peerCompletesPartialVersionWhoseEndWasOverwritten() throws IOException {
    try (var file = twoRows(from(), ONE, TWO)) {
      file.exec(
          "UPDATE t__crsql_clock SET col_version = 2, db_version = 2, site_id = 1, "
              + "seq = 0 WHERE key = 2 AND col_name = 'b'; UPDATE t SET b = 9 WHERE id = 2; "
              + "UPDATE crsql_db_versions SET db_version = 2 WHERE site_id = x'"
              + TWO
              + "'");
    }
    completePartialVersionFromPeer();
    assertThat(rows(to(), "SELECT * FROM t")).isEqualTo("1,a1,1 2,a2,9");
  }

  @Test
  void createsMissingTargetDirectory() throws IOException {
    twoRows(from(), ONE, TWO).close();
    Path to = directory.resolve("new").resolve("directory").resolve("state.db");
    CorrosionImport.run(
        new CorrosionImport.Request(from(), to, null, NEW, new Timestamp(5)), ImportProgress.NONE);
    assertThat(to).exists();
  }

  @Test
  void mergesFullyBufferedVersion() throws IOException {
    writePartialSource(3);
    ImportReport report = run("");
    assertThat(report.partials()).isZero();
    assertThat(rows(to(), "SELECT * FROM t")).isEqualTo("1,a1,1 2,a2,2");
    assertThat(rows(to(), "SELECT count(*) FROM __vg_buffer")).isEqualTo("0");
  }

  @Test
  void bufferedVersionOfSeveralChunksIsMergedCompletely() throws IOException {
    try (var file = twoRows(from(), ONE, TWO)) {
      for (long seq = 0; seq < 20; seq++) {
        SqlValue value = SqlValue.of("x".repeat(3_000));
        file.bufferedChange(
            TWO, 2, seq, "t", SqlValue.of(10 + seq / 2), seq % 2 == 0 ? "a" : "b", value, 1);
      }
      file.receivedRange(TWO, 2, 0, 19, 19);
    }
    assertThat(run("").partials()).isZero();
    assertThat(rows(to(), "SELECT count(*), sum(length(a || b)) FROM t WHERE id >= 10"))
        .isEqualTo("10,60000");
  }

  @Test
  void bufferedVersionWithUnconvertibleChangeIsRequestedInFull() throws IOException {
    try (var file = twoRows(from(), ONE, TWO)) {
      file.exec("UPDATE crsql_db_versions SET db_version = 3 WHERE site_id = x'" + TWO + "'");
      file.bufferedChange(TWO, 2, 0, "t", SqlValue.of(3), "a", SqlValue.of("a3"), 1);
      file.bufferedChange(TWO, 2, 1, "t", SqlValue.of(4), "a", SqlValue.of("a4"), 1);
      file.exec("UPDATE __corro_buffered_changes SET pk = x'01ff' WHERE seq = 1");
      file.receivedRange(TWO, 2, 0, 1, 1);
    }
    assertThat(run("").notes()).anyMatch(note -> note.contains("requested from peers in full"));
    assertThat(rows(to(), "SELECT id FROM t")).isEqualTo("1 2");
    try (Replica replica = open(to())) {
      assertThat(versionsOf(replica, ActorId.parse(TWO)).gaps()).isEqualTo(RangeSet.of(2, 2));
    }
  }

  @Test
  void versionsBetweenTheRecordedHeadAndALaterClockAreGaps() throws IOException {
    try (var file = twoRows(from(), ONE, TWO)) {
      file.exec("UPDATE t__crsql_clock SET db_version = 5 WHERE site_id = 1");
    }
    run("");
    try (Replica replica = open(to())) {
      ActorVersions other = versionsOf(replica, ActorId.parse(TWO));
      assertThat(other.head()).isEqualTo(new DbVersion(5));
      assertThat(other.gaps()).isEqualTo(RangeSet.of(2, 4));
    }
  }

  @Test
  void clocksOfUnknownKeysAndDroppedColumnsDoNotAffectOtherClocks() throws IOException {
    twoRows(from(), ONE, TWO).close();
    run("");
    Path expected = Files.move(to(), directory.resolve("expected.db"));
    Files.delete(from());
    try (var file = twoRows(from(), ONE, TWO)) {
      file.exec("UPDATE t__crsql_pks SET __crsql_key = 3 WHERE id = 2");
      file.exec("UPDATE t__crsql_clock SET key = 3 WHERE key = 2");
      file.clock("t", 2, "-1", 2, 1, 0, 4, "77");
      file.clock("t", 3, "dropped", 9, 1, 0, 5, "77");
      file.clock("t", 4, "a", 9, 1, 0, 6, "77");
    }
    run("");
    try (Replica clean = open(expected);
        Replica imported = open(to())) {
      assertThat(imported.digest()).isEqualTo(clean.digest());
    }
  }

  /// Writes cr-sqlite clocks for a case-insensitive key: `Solo` has one spelling, `old` was renamed
  /// to `OLD`, and both `two` and `Two` were written.
  private void writeKeySpellings(String owner, String other, String valueOfTwo) throws IOException {
    Files.deleteIfExists(from());
    try (var file = new CorrosionFile(from())) {
      file.exec("CREATE TABLE n(id TEXT COLLATE NOCASE PRIMARY KEY NOT NULL, a)");
      file.replicate("n", List.of("id"));
      file.sites(owner, other);
      long one = owner.equals(ONE) ? 0 : 1;
      long key = 0;
      for (String spelling : List.of("Solo", "old", "two", "OLD", "Two")) {
        file.key("n", ++key, SqlValue.of(spelling));
        boolean dead = spelling.equals("old");
        file.clock("n", key, dead ? "-1" : "a", dead ? 2 : 1, key, one, 0, "9");
      }
      file.exec("INSERT INTO n VALUES ('Solo', 1), ('OLD', 2), ('Two', " + valueOfTwo + ")");
      file.head(ONE, 5);
    }
  }

  @Test
  void keysDifferingOnlyInCaseConvergeToOneRow() throws IOException {
    writeKeySpellings(ONE, TWO, "'one'");
    ImportReport report = run("");
    assertThat(report.tables()).containsExactly(new ImportReport.Table("n", 3, 0));
    assertThat(report.notes())
        .anyMatch(note -> note.contains("2 spellings of the key ('OLD') as separate rows"));
    Path second = directory.resolve("second.db");
    Files.move(to(), second);
    writeKeySpellings(TWO, ONE, "'two'"); // the other spelling's value arrived last
    run("");
    try (Replica one = open(second);
        Replica two = open(to());
        Replica late = Replica.open(ReplicaConfig.memory(NEW), CLOCK)) {
      late.applySchema(List.of("CREATE TABLE n(id TEXT COLLATE NOCASE PRIMARY KEY NOT NULL, a)"));
      sync(one, two);
      sync(two, one);
      sync(two, late);
      assertThat(two.digest()).isEqualTo(one.digest()).isEqualTo(late.digest());
    }
    assertThat(rows(to(), "SELECT id, a FROM n ORDER BY id")).isEqualTo("OLD,2 Solo,1 Two,two");
  }

  @ParameterizedTest
  @ValueSource(strings = {"key", "col_name", "col_version", "db_version", "site_id", "seq", "ts"})
  void caseInsensitiveKeyMayHaveTheNameOfAClockColumn(String column) throws IOException {
    try (var file = new CorrosionFile(from())) {
      file.exec("CREATE TABLE n(" + column + " TEXT COLLATE NOCASE PRIMARY KEY NOT NULL, a)");
      file.replicate("n", List.of(column));
      file.sites(ONE);
      file.exec("INSERT INTO n VALUES ('ida', 1)");
      file.key("n", 1, SqlValue.of("ida"));
      file.clock("n", 1, "a", 1, 1, 0, 0, "9");
      file.head(ONE, 1);
    }
    run("");
    assertThat(rows(to(), "SELECT * FROM n")).isEqualTo("ida,1");
  }

  @Test
  void separatelyImportedNodesConverge() throws IOException {
    twoRows(from(), ONE, TWO).close();
    run("");
    Path second = directory.resolve("second.db");
    Files.move(to(), second);
    Files.delete(from());
    try (var file = twoRows(from(), TWO, ONE)) { // has not received the second row's version
      file.exec("DELETE FROM t; DELETE FROM t__crsql_pks; DELETE FROM t__crsql_clock");
      file.gap(ONE, 1, 1);
      file.exec("DELETE FROM crsql_db_versions");
      file.insert("t", List.of(SqlValue.of(1), SqlValue.of("a1"), SqlValue.NULL));
      file.key("t", 5, SqlValue.of(1));
      file.clock("t", 5, "a", 2, 1, 0, 0, "99");
      file.head(TWO, 1);
    }
    run("");
    try (Replica one = open(second);
        Replica two = open(to())) {
      write(one, "INSERT INTO t VALUES (3, 'three', 3)");
      sync(one, two);
      write(two, "UPDATE t SET b = 'from two' WHERE id = 1");
      sync(two, one);
      assertThat(two.digest()).isEqualTo(one.digest());
    }
    assertThat(rows(to(), "SELECT * FROM t")).isEqualTo("1,a1,from two 2,a2,2 3,three,3");
    assertThat(rows(second, "SELECT * FROM t")).isEqualTo(rows(to(), "SELECT * FROM t"));
  }

  private static void write(Replica replica, String statement) {
    replica.transact(session -> session.execute(statement));
  }

  private static void sync(Replica from, Replica to) {
    for (ActorId actor : from.versionVector().keySet()) {
      var changesets = new ArrayList<Changeset>();
      from.read(new Need.Whole(actor, VersionRange.of(1, 100)), changesets::add);
      to.apply(changesets);
    }
  }

  @Test
  void everyImportedSequenceNumberReturnsItsRow() throws IOException {
    twoRows(from(), ONE, TWO).close();
    run("");
    try (Replica replica = open(to())) {
      for (long position : List.of(1L, 2L, 3L)) {
        var changesets = new ArrayList<Changeset>();
        replica.read(
            new Need.Part(ActorId.parse(ONE), new DbVersion(1), RangeSet.of(position, position)),
            changesets::add);
        assertThat(changesets)
            .singleElement()
            .isInstanceOfSatisfying(
                Changeset.Full.class, chunk -> assertThat(chunk.changes()).isNotEmpty());
      }
    }
  }

  @Test
  void backupGetsNewActorUnlessOneIsSpecified() throws IOException {
    try (var file = twoRows(from(), ONE, TWO)) {
      file.exec(
          "UPDATE t__crsql_clock SET site_id = 2 WHERE site_id = 0; "
              + "UPDATE crsql_site_id SET ordinal = 2 WHERE ordinal = 0");
    }
    ImportReport anonymous = run("");
    assertThat(anonymous.actor()).isEqualTo(NEW);
    assertThat(anonymous.isNewActor()).isTrue();
    try (Replica replica = open(to())) {
      assertThat(replica.versionVector().keySet())
          .containsExactly(ActorId.parse(ONE), ActorId.parse(TWO));
    }
    Files.delete(to());
    assertThat(run(ONE).isNewActor()).isFalse();
    try (Replica replica = open(to())) {
      assertThat(replica.actor()).isEqualTo(ActorId.parse(ONE));
      write(replica, "INSERT INTO t VALUES (9, 9, 9)");
      assertThat(versionsOf(replica, replica.actor()).head()).isEqualTo(new DbVersion(2));
    }
  }

  @Test
  void readsWalWithoutModifyingSource() throws IOException {
    twoRows(from(), ONE, TWO).close();
    try (Connection agent = Connection.open(from(), OpenMode.READ_WRITE)) {
      agent.exec(
          "PRAGMA journal_mode = WAL; DROP TRIGGER t__crsql_utrig; "
              + "UPDATE t SET a = 'only in the log' WHERE id = 2");
      Map<String, Long> before = fileHashes();
      run("");
      Map<String, Long> after = fileHashes();
      assertThat(after.remove("verdigris.db")).isNotNull();
      assertThat(after).isEqualTo(before).containsKey("corrosion.db-wal");
    }
    assertThat(rows(to(), "SELECT a FROM t WHERE id = 2")).isEqualTo("only in the log");
  }

  /// Returns a hash of each file in the directory.
  private Map<String, Long> fileHashes() throws IOException {
    var fileHashes = new TreeMap<String, Long>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        fileHashes.put(
            String.valueOf(file.getFileName()), (long) Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return fileHashes;
  }

  @Test
  void importsUnusualTablesLocalTablesIndexesAndViews() throws IOException {
    try (var file = twoRows(from(), ONE, TWO)) {
      file.exec(
          "CREATE TABLE \"odd \"\"name\"(x TEXT NOT NULL, \"y z\" NOT NULL, g AS (x), "
              + "PRIMARY KEY (\"y z\", x)) WITHOUT ROWID");
      file.replicate("odd \"name", List.of("y z", "x"));
      file.exec("INSERT INTO \"odd \"\"name\"(x, \"y z\") VALUES ('x', 2.5)");
      file.key("odd \"name", 1, SqlValue.of(2.5), SqlValue.of("x"));
      file.clock("odd \"name", 1, "-1", 1, 1, 0, 9, "1");
      file.key("odd \"name", 2, SqlValue.of(3), SqlValue.of("dead"));
      file.clock("odd \"name", 2, "-1", 2, 1, 1, 7, "1");
      file.key("odd \"name", 3, SqlValue.of(4), SqlValue.of("unused"));
      file.exec(
          "CREATE TABLE plain(a, b); INSERT INTO plain VALUES (1, x'00'); "
              + "CREATE INDEX plain_a ON plain(a); CREATE INDEX t_a ON t(a); "
              + "CREATE VIEW v AS SELECT a FROM t; ALTER TABLE t ADD COLUMN later DEFAULT 7; "
              + "INSERT INTO t(id, a) VALUES (50, 'unseen')");
    }
    ImportReport report = run("");
    assertThat(report.tables())
        .containsExactly(
            new ImportReport.Table("odd \"name", 1, 1), new ImportReport.Table("t", 3, 0));
    assertThat(report.localTables()).isEqualTo(1);
    assertThat(report.reattributedRows()).isEqualTo(1);
    assertThat(rows(to(), "SELECT * FROM t")).isEqualTo("1,a1,1,7 2,a2,2,7 50,unseen,null,7");
    assertThat(rows(to(), "SELECT * FROM \"odd \"\"name\"")).isEqualTo("x,2.5,x");
    assertThat(rows(to(), "SELECT a, hex(b) FROM plain")).isEqualTo("1,00");
    assertThat(
            rows(
                to(),
                "SELECT name FROM sqlite_schema WHERE name IN ('v', 't_a', 'plain_a')"
                    + " ORDER BY 1"))
        .isEqualTo("plain_a t_a v");
    try (Replica replica = open(to())) {
      assertThat(versionsOf(replica, replica.actor()).head()).isEqualTo(new DbVersion(2));
    }
  }

  @ParameterizedTest
  @CsvSource({"AFTER, T", "INSTEAD OF, v"})
  void importsTriggerOnViewOrOnTableNameInAnotherCase(String time, String target)
      throws IOException {
    try (var file = twoRows(from(), ONE, TWO)) {
      file.exec("CREATE TABLE audit(id); CREATE VIEW v AS SELECT id FROM t");
      file.exec(
          "CREATE TRIGGER own %s INSERT ON %s BEGIN INSERT INTO audit VALUES (NEW.id); END"
              .formatted(time, target));
    }
    run("");
    try (Replica replica = open(to())) {
      write(replica, "INSERT INTO " + target + "(id) VALUES (3)");
    }
    assertThat(rows(to(), "SELECT id FROM audit")).isEqualTo("3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"id = 7", "id > 0"})
  void localAutoincrementTableReusesNoKeyOfADeletedRow(String deleted) throws IOException {
    try (var file = twoRows(from(), ONE, TWO)) {
      file.exec("CREATE TABLE jobs(id INTEGER PRIMARY KEY AUTOINCREMENT)");
      file.exec("INSERT INTO jobs VALUES (1), (7); DELETE FROM jobs WHERE " + deleted);
    }
    run("");
    try (Replica replica = open(to())) {
      write(replica, "INSERT INTO jobs DEFAULT VALUES");
    }
    assertThat(rows(to(), "SELECT max(id) FROM jobs")).isEqualTo("8");
  }

  @Test
  void rejectsInvalidSourcesWithoutLeavingFiles() throws IOException {
    Connection.open(from(), OpenMode.READ_WRITE_CREATE).close();
    assertRejected("is not a Corrosion database");
    Files.delete(from());
    assertRejected("database file not found");
    Files.writeString(from(), "x".repeat(5_000));
    assertRejected("file is not a database");
    Files.delete(from());
    try (var file = twoRows(from(), ONE, TWO)) {
      file.exec("UPDATE t SET a = zeroblob(9000000) WHERE id = 2");
    }
    assertRejected("1 rows are too large to be sent to peers", "\"t\" (2)");
    Files.writeString(to(), "mine");
    assertRejected("already exists, and an import never overwrites");
    assertThat(Files.readString(to())).isEqualTo("mine");
  }

  private void assertRejected(String... parts) throws IOException {
    assertThatThrownBy(() -> run(""))
        .isInstanceOf(ImportException.class)
        .hasMessageContainingAll(parts);
    try (Stream<Path> files = Files.list(directory)) {
      assertThat(files).allMatch(file -> file.equals(from()) || file.equals(to()));
    }
  }
}
