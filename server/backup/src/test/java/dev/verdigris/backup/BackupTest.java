package dev.verdigris.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.backup.Backup.Clocks;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.storage.BackupProgress;
import dev.verdigris.node.storage.BackupRejectedException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupTest {
  private static final ActorId NODE = new ActorId(0, 1);
  private static final ActorId ONE = new ActorId(0, 2);
  private static final ActorId TWO = new ActorId(0, 3);

  @TempDir private Path directory;

  private Path file(String name) {
    return directory.resolve(name);
  }

  private static void backUp(Path database, Path to, boolean replace) throws IOException {
    assertThat(Backup.run(database, to, replace, Clocks.KEEP, BackupProgress.NONE, () -> false))
        .isEmpty();
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(path -> path.getFileName().toString())
          .filter(name -> !name.startsWith("state.db-")) // SQLite's auxiliary files
          .sorted()
          .toList();
    }
  }

  @Test
  void backupDuringWritesIsConsistentAndHasNoActorId() throws Exception {
    Path backup = file("new/folder/backup.db");
    var stopped = new AtomicBoolean();
    var written = new AtomicInteger();
    try (TestNode node = TestNode.start(file("state.db"), NODE)) {
      node.write("INSERT INTO t VALUES (0, 'x')");
      Thread writer =
          Thread.ofPlatform()
              .start(() -> {
                while (!stopped.get()) {
                  int id = written.incrementAndGet();
                  node.write("INSERT INTO t VALUES (" + id + ", 'a'), (-" + id + ", 'b')");
                }
              });
      backUp(file("state.db"), backup, false);
      int during = written.get();
      stopped.set(true);
      writer.join();
      assertThat(during).as("writes during the backup").isPositive();
    }
    Path copy = Files.copy(backup, file("copy.db"));
    try (TestNode one = TestNode.start(backup, ONE);
        TestNode two = TestNode.start(copy, TWO)) {
      assertThat(List.of(one.actor(), two.actor())).containsExactly(ONE, TWO);
      String rows = one.rows();
      assertThat(rows.chars().filter(c -> c == 'a').count())
          .isEqualTo(rows.chars().filter(c -> c == 'b').count());
      assertThat(rows).contains("0x").isEqualTo(two.rows());
    }
  }

  @Test
  void overwritesOnlyWhenForcedAndLeavesNoPartialFiles() throws IOException {
    TestNode.populate(file("state.db"), NODE, "INSERT INTO t VALUES (1, 'old')");
    Files.setPosixFilePermissions(
        file("state.db"), PosixFilePermissions.fromString("rw-r---" + "--"));
    Files.createFile(file("backup.db")); // as `mktemp` does
    backUp(file("state.db"), file("backup.db"), false);
    byte[] first = Files.readAllBytes(file("backup.db"));
    assertThat(Files.getPosixFilePermissions(file("backup.db")))
        .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
    assertThatThrownBy(() -> backUp(file("state.db"), file("backup.db"), false))
        .isInstanceOf(BackupRejectedException.class)
        .hasMessageContaining("--force");
    assertThatThrownBy(() -> backUp(file("state.db"), file("state.db"), true))
        .hasMessageContaining("the node's database itself");
    assertThatThrownBy(() -> backUp(file("state.db"), file("state.db-wal"), true))
        .hasMessageContaining("belongs to the node's database");
    assertThatThrownBy(() -> backUp(file("state.db"), directory, true))
        .hasMessageContaining("is a directory");
    assertThatThrownBy(() ->
            Backup.run(
                file("state.db"),
                file("backup.db"),
                true,
                Clocks.KEEP,
                BackupProgress.NONE,
                () -> true))
        .hasMessageContaining("interrupted");
    assertThat(Files.readAllBytes(file("backup.db"))).isEqualTo(first);
    TestNode.populate(file("state.db"), NODE, "INSERT INTO t VALUES (2, 'new')");
    backUp(file("state.db"), file("backup.db"), true);
    assertThat(Files.readAllBytes(file("backup.db"))).isNotEqualTo(first);
    assertThat(files()).containsExactly("backup.db", "state.db");
  }

  @Test
  void rejectsSpecialFilesAndPreservesSymlinks() throws IOException {
    TestNode.populate(file("state.db"), NODE, "INSERT INTO t VALUES (1, 'old')");
    Path device = file("device"); // a socket serves as the special file
    try (var socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      socket.bind(UnixDomainSocketAddress.of(device));
      assertThatThrownBy(() -> backUp(file("state.db"), device, true))
          .isInstanceOf(BackupRejectedException.class)
          .hasMessageContaining("is a device");
      assertThatThrownBy(() ->
              Restore.run(
                  file("state.db"), device, new Restore.Identity.Fresh(), BackupProgress.NONE))
          .isInstanceOf(BackupRejectedException.class)
          .hasMessageContaining("is a device");
    }
    assertThat(Files.isRegularFile(device)).isFalse();

    Path latest = Files.createSymbolicLink(file("latest.db"), Files.createFile(file("one.db")));
    backUp(file("state.db"), latest, false);
    assertThat(latest).isSymbolicLink();
    assertThat(file("one.db")).isNotEmptyFile();

    Path moved = Files.createSymbolicLink(file("moved.db"), Files.createFile(file("two.db")));
    Restore.run(latest, moved, new Restore.Identity.Fresh(), BackupProgress.NONE);
    assertThat(moved).isSymbolicLink();
    assertThat(file("two.db")).isNotEmptyFile();
  }

  @Test
  void rejectsUnreadableDatabase() throws IOException {
    Files.writeString(
        file("text.db"), "no database at all, but long enough to look like one. ".repeat(20));
    assertThatThrownBy(() -> backUp(file("text.db"), file("backup.db"), false))
        .isInstanceOf(BackupRejectedException.class)
        .hasMessageContaining("cannot back up");
    assertThat(files()).containsExactly("text.db");
  }
}
