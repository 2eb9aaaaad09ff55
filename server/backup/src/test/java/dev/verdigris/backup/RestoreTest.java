package dev.verdigris.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.backup.Restore.Identity;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.storage.BackupProgress;
import dev.verdigris.node.storage.BackupRejectedException;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreTest {
  private static final ActorId NODE = new ActorId(0, 1);
  private static final ActorId FRESH = new ActorId(0, 2);
  private static final ActorId OTHER = new ActorId(0, 3);

  @TempDir private Path directory;
  private Path nodeDirectory = Path.of("");
  private Path database = Path.of("");
  private Path backup = Path.of("");

  @BeforeEach
  void backUp() throws IOException {
    nodeDirectory = directory.resolve("node");
    database = nodeDirectory.resolve("state.db");
    backup = directory.resolve("backup.db");
    Files.createDirectory(nodeDirectory);
    TestNode.populate(database, NODE, "INSERT INTO t VALUES (1, 'first')");
    Backup.run(database, backup, false, Backup.Clocks.KEEP, BackupProgress.NONE, () -> false);
    TestNode.populate(database, NODE, "INSERT INTO t VALUES (2, 'later')");
  }

  private void restore(Identity identity) throws IOException {
    byte[] before = Files.readAllBytes(backup);
    Restore.run(backup, database, identity, BackupProgress.NONE);
    assertThat(Files.readAllBytes(backup)).isEqualTo(before);
    try (Stream<Path> left = Files.list(directory)) {
      assertThat(left).as("files next to the backup").hasSize(2);
    }
  }

  private String startAndDescribe(Path file) {
    try (TestNode node = TestNode.start(file, FRESH)) {
      return node.actor().equals(NODE)
          ? "the node: " + node.rows()
          : node.actor().equals(FRESH) ? "a new one: " + node.rows() : "another: " + node.rows();
    }
  }

  @Test
  void restoresWithNewActorOrKeepsActorAndLaterWrites() throws IOException {
    restore(new Identity.Own());
    assertThat(startAndDescribe(database)).isEqualTo("the node: 1first 2later");
    restore(new Identity.Of(OTHER));
    assertThat(startAndDescribe(database)).isEqualTo("another: 1first");
    restore(new Identity.Fresh());
    assertThat(startAndDescribe(database)).isEqualTo("a new one: 1first");
    Files.delete(database);
    assertThatThrownBy(() -> restore(new Identity.Own()))
        .isInstanceOf(BackupRejectedException.class)
        .hasMessageContaining("omit --self-actor-id");
    restore(new Identity.Of(NODE));
    assertThat(startAndDescribe(database)).isEqualTo("the node: 1first");
  }

  /// A copy of the files at any moment equals what killing the process at that moment would leave.
  @Test
  void crashAtAnyPointLeavesOldOrNewDatabase() throws IOException {
    Path source = directory.resolve("large.db");
    TestNode.populate(
        source,
        OTHER,
        "INSERT INTO t SELECT value, printf('%.*c', 20000, 'n')"
            + " FROM generate_series(1000, 1600)");
    Files.delete(backup);
    Backup.run(source, backup, false, Backup.Clocks.KEEP, BackupProgress.NONE, () -> false);
    var images = new ArrayList<Path>();
    var stages = new ArrayList<String>();
    Restore.run(
        backup,
        database,
        new Identity.Fresh(),
        (stage, done) -> {
          if (!stage.startsWith("check")) {
            stages.add(stage);
            images.add(copyOf(nodeDirectory, "killed-" + images.size()));
          }
        });
    images.add(nodeDirectory);
    assertThat(stages)
        .filteredOn("pages to write"::equals)
        .as("crash points during the replacement")
        .hasSizeGreaterThan(1);
    String last = "";
    for (Path image : images) {
      String now = startAndDescribe(image.resolve("state.db"));
      if (last.startsWith("a new one")) {
        assertThat(now).isEqualTo(last);
      } else {
        assertThat(now).matches("the node: 1first 2later|a new one: 1000nnn.* 1600nnn.*");
      }
      last = now;
    }
    assertThat(last).startsWith("a new one");
  }

  private Path copyOf(Path from, String name) {
    Path to = directory.resolve(name);
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
      return to;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void openConnectionSeesRestoredDatabase() throws IOException {
    try (Connection reader = Connection.open(database, OpenMode.READ_WRITE)) {
      assertThat(count(reader)).isEqualTo(2);
      restore(new Identity.Fresh());
      assertThat(count(reader)).isEqualTo(1);
    }
    assertThat(startAndDescribe(database)).isEqualTo("a new one: 1first");
  }

  private static long count(Connection connection) {
    try (var row = connection.prepare("SELECT count(*) FROM t")) {
      row.step();
      return row.columnLong(0);
    }
  }

  @Test
  void movesUnreadableDatabaseAside() throws IOException {
    Files.writeString(database, "what a broken disk has left ".repeat(1000));
    List<String> notes =
        Restore.run(backup, database, new Identity.Fresh(), BackupProgress.NONE).notes();
    assertThat(notes).singleElement().asString().endsWith("state.db-damaged");
    assertThat(startAndDescribe(database)).isEqualTo("a new one: 1first");
    assertThat(database.resolveSibling("state.db-damaged")).content().startsWith("what a");
  }

  @Test
  void corruptOrInvalidBackupChangesNothing() throws IOException {
    byte[] bytes = Files.readAllBytes(backup);
    for (int at = 4096; at < bytes.length; at += 512) {
      bytes[at] ^= 0x55;
    }
    Files.write(backup, bytes);
    assertThatThrownBy(() -> restore(new Identity.Fresh()))
        .isInstanceOf(BackupRejectedException.class);
    Files.writeString(backup, "something else");
    assertThatThrownBy(() -> restore(new Identity.Fresh()))
        .isInstanceOf(BackupRejectedException.class);
    assertThat(startAndDescribe(database)).isEqualTo("the node: 1first 2later");
  }

  @Test
  void restoresCopyOfStoppedNodesDatabase() throws IOException {
    Files.copy(database, backup, StandardCopyOption.REPLACE_EXISTING);
    restore(new Identity.Fresh());
    assertThat(startAndDescribe(database)).isEqualTo("a new one: 1first 2later");
  }

  @Test
  void restoresCopyOfKilledNodesDatabaseWithTheWritesInItsWal() throws IOException {
    Path killed;
    try (TestNode node = TestNode.start(database, NODE)) {
      node.write("INSERT INTO t VALUES (3, 'logged')");
      killed = copyOf(nodeDirectory, "killed").resolve("state.db");
    }
    Restore.run(killed, database, new Identity.Fresh(), BackupProgress.NONE);
    assertThat(startAndDescribe(database)).isEqualTo("a new one: 1first 2later 3logged");
  }

  @Test
  void restoresBackupWithAnotherPageSize() throws IOException {
    try (Connection connection = Connection.open(backup, OpenMode.READ_WRITE)) {
      connection.exec("PRAGMA journal_mode = DELETE; PRAGMA page_size = 32768; VACUUM");
    }
    restore(new Identity.Fresh());
    assertThat(startAndDescribe(database)).isEqualTo("a new one: 1first");
  }

  @Test
  void secondUnreadableDatabaseIsMovedAsideWithoutReplacingTheFirst() throws IOException {
    for (String content : List.of("first ", "second ")) {
      Files.writeString(database, content.repeat(1000));
      restore(new Identity.Fresh());
    }
    assertThat(database.resolveSibling("state.db-damaged")).content().startsWith("first");
    assertThat(database.resolveSibling("state.db-damaged-2")).content().startsWith("second");
  }

  @Test
  void doesNotReplaceCorrosionDatabase() throws IOException {
    Files.delete(database);
    try (Connection connection = Connection.open(database, OpenMode.READ_WRITE_CREATE)) {
      connection.exec("CREATE TABLE crsql_site_id(site_id BLOB, ordinal INTEGER PRIMARY KEY)");
    }
    byte[] before = Files.readAllBytes(database);
    assertThatThrownBy(() -> restore(new Identity.Fresh()))
        .isInstanceOf(BackupRejectedException.class)
        .hasMessageContaining("is a Corrosion database");
    assertThat(database).hasBinaryContent(before);
  }

  @Test
  void warnsWhenReseedingYieldsSameClusterId() throws IOException {
    assertThat(
            Restore.run(backup, database, new Identity.NewCluster(), BackupProgress.NONE).notes())
        .hasSize(1);
    assertThat(
            Restore.run(backup, database, new Identity.NewCluster(), BackupProgress.NONE).notes())
        .hasSize(2)
        .last()
        .asString()
        .startsWith("the node was in cluster 1 before");
  }

  @Test
  void importsCorrosionBackup() throws IOException {
    Files.delete(backup);
    try (Connection connection = Connection.open(backup, OpenMode.READ_WRITE_CREATE)) {
      connection.exec(
          "CREATE TABLE crsql_site_id(site_id BLOB, ordinal INTEGER PRIMARY KEY); "
              + "CREATE TABLE t(id INTEGER NOT NULL PRIMARY KEY, x TEXT); "
              + "INSERT INTO t VALUES (5, 'theirs')");
    }
    restore(new Identity.Fresh());
    assertThat(startAndDescribe(database)).isEqualTo("a new one: 5theirs");
  }

  /// Only root can give a file away. Another user's restore must leave the file with that user.
  @Test
  void restoredDatabaseBelongsToTheNodesUser() throws IOException {
    int user = (int) Files.getAttribute(backup, "unix:uid");
    int nodeUser = user == 0 ? 65_534 : user;
    Files.setAttribute(nodeDirectory, "unix:uid", nodeUser);
    Files.delete(database);
    restore(new Identity.Fresh());
    assertThat(Files.getAttribute(database, "unix:uid")).isEqualTo(nodeUser);
  }
}
