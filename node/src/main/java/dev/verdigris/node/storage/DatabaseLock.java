package dev.verdigris.node.storage;

import dev.verdigris.net.FailureReason;
import dev.verdigris.node.files.FileProblem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Prevents two nodes from using one database. Both would assign the same version numbers, and
/// peers would keep only the first transaction for each number.
///
/// The lock is held on a separate file next to the database, and is released however the process
/// ends. A lock on the database file would interfere with SQLite's own locks, which are dropped
/// when any other handle to that file is closed.
///
/// While a node runs, the lock file contains the host's boot ID. If the next node finds a different
/// boot ID there, a power failure may have lost commits, so it starts as a new actor. Any other
/// text has the same effect, whether it was written by a node whose actor must end or by an
/// operator.
public final class DatabaseLock implements AutoCloseable {
  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
  private static final int CONTENT_BYTES_MAX = 64;
  private static final String ENDED_PREFIX = "the actor ended after version ";
  private static final Pattern ENDED_PATTERN = Pattern.compile(ENDED_PREFIX + "(\\d{1,18})\\.");

  private final FileChannel file;

  /// If the database path is a symbolic link, a second lock next to its target, so that no other
  /// path bypasses the lock.
  private final @Nullable FileChannel linkTargetLock;

  private final boolean actorEnded;
  private final long lastVersionOfEndedActor;

  /// Closing empties the file only if it still has this text, and not that of another process.
  private volatile @Nullable String contentToClear;

  private DatabaseLock(FileChannel file, @Nullable FileChannel linkTargetLock, String bootId)
      throws IOException {
    this.file = file;
    this.linkTargetLock = linkTargetLock;
    String content = read(file);
    Matcher ended = ENDED_PATTERN.matcher(content);
    this.lastVersionOfEndedActor =
        ended.lookingAt() ? Long.parseLong(ended.group(1)) : Long.MAX_VALUE;
    this.actorEnded = !content.isEmpty() && !content.equals(bootId);
  }

  /// Returns whether the node must start as a new actor, because the host went down while a node
  /// was running or the previous actor was [ended][#endActor]. A host crash is detected only on
  /// Linux, which provides a boot ID.
  public boolean actorEnded() {
    return actorEnded;
  }

  /// Returns the last version that remains attributed to the ended actor, or [Long#MAX_VALUE] if
  /// all of its versions do.
  public long lastVersionOfEndedActor() {
    return lastVersionOfEndedActor;
  }

  /// Records that a node is using the database until this lock is closed.
  public void markRunning() throws IOException {
    try {
      write(file, bootId());
    } catch (IOException failure) {
      throw new IOException(
          "cannot write the lock file of the database: "
              + FailureReason.of(failure)
              + "; check the disk of db.path and its free space",
          failure);
    }
    contentToClear = bootId();
  }

  /// Makes the next node on this database start as a new actor. Thread-safe.
  ///
  /// @param lastVersion see [#lastVersionOfEndedActor]
  public void endActor(long lastVersion) throws IOException {
    contentToClear = null;
    write(file, ENDED_PREFIX + lastVersion + '.');
  }

  /// Does the same for a database that a node in another process may be using. In the node's own
  /// process, closing the file would release the lock.
  public static void endActor(Path database, long lastVersion) throws IOException {
    try (FileChannel file = open(database.toAbsolutePath())) {
      write(file, ENDED_PREFIX + lastVersion + '.');
    }
  }

  private static String read(FileChannel file) throws IOException {
    var buffer = ByteBuffer.allocate(CONTENT_BYTES_MAX);
    file.read(buffer, 0);
    return new String(buffer.array(), 0, buffer.position(), StandardCharsets.UTF_8);
  }

  /// Writes before truncating, because an empty file would indicate a clean shutdown.
  private static void write(FileChannel file, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    file.write(ByteBuffer.wrap(bytes), 0);
    file.truncate(bytes.length);
    file.force(true);
  }

  /// Returns the ID of the host's current boot, or an empty string if the platform has none.
  public static String bootId() throws IOException {
    return Files.isReadable(BOOT_ID) ? Files.readString(BOOT_ID).strip() : "";
  }

  /// Discards the recorded state after the database has been replaced, so that the next node uses
  /// the new database's identity.
  public void databaseReplaced() throws IOException {
    contentToClear = read(file);
  }

  /// Locks a database that is about to be replaced.
  ///
  /// @throws IOException if a node is using the database, or its directory is not writable
  public static DatabaseLock acquireForReplacement(Path database) throws IOException {
    return acquire(database, "stop it first");
  }

  /// @throws IOException if another node is using the database, or its directory is not writable
  public static DatabaseLock acquire(Path database) throws IOException {
    return acquire(database, "stop it, or set a different db.path for this node");
  }

  private static DatabaseLock acquire(Path database, String advice) throws IOException {
    Path path = database.toAbsolutePath();
    if (Files.isDirectory(path)) {
      throw new IOException(
          "db.path is a directory; set it to a file, such as " + path.resolve("state.db"));
    }
    FileChannel file = lock(path, advice);
    try {
      return new DatabaseLock(file, lockLinkTarget(path, advice), bootId());
    } catch (IOException failure) {
      file.close();
      throw failure;
    }
  }

  private static @Nullable FileChannel lockLinkTarget(Path path, String advice) throws IOException {
    if (!Files.exists(path)) {
      return null;
    }
    Path real = path.toRealPath();
    boolean isLocked =
        Files.exists(lockFileOf(real)) && Files.isSameFile(lockFileOf(real), lockFileOf(path));
    return isLocked ? null : lock(real, advice);
  }

  private static FileChannel lock(Path path, String advice) throws IOException {
    FileChannel file = open(path);
    boolean locked = false;
    try {
      locked = file.tryLock() != null;
    } catch (OverlappingFileLockException _) { // locked by another node in this process
    } finally {
      if (!locked) {
        file.close();
      }
    }
    if (!locked) {
      throw new IOException("another node is running on the database " + path + "; " + advice);
    }
    return file;
  }

  static Path lockFileOf(Path database) {
    return database.resolveSibling(database.getFileName() + "-lock");
  }

  private static FileChannel open(Path database) throws IOException {
    try {
      Files.createDirectories(Objects.requireNonNull(database.getParent()));
      FileChannel file =
          FileChannel.open(
              lockFileOf(database),
              StandardOpenOption.CREATE,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE);
      try {
        DatabaseFiles.giveToNodeUser(lockFileOf(database), database);
      } catch (IOException _) {
        // Some file systems, such as network mounts, do not let root change a file's owner.
      }
      return file;
    } catch (FileSystemException e) {
      throw new IOException(
          "the directory of the database "
              + database
              + " is not writable, but the node must create its write-ahead log and lock file"
              + " there: "
              + FileProblem.describeWithPath(e),
          e);
    }
  }

  /// Releases the lock. The database must be closed first.
  @Override
  public void close() throws IOException {
    try (file;
        linkTargetLock) {
      if (contentToClear != null && read(file).equals(contentToClear)) {
        file.truncate(0);
      }
    }
  }
}
