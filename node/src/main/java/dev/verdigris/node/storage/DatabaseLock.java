package dev.verdigris.node.storage;

import dev.verdigris.live.LiveQueries;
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
  private static final int NOTE_BYTES_MAX = 64;
  private static final String ENDED = "the actor ended after version ";
  private static final Pattern ENDED_AFTER = Pattern.compile(ENDED + "(\\d{1,18})\\.");

  private static final String LEFT_BEHIND = "the database is behind the fence ";
  private static final Pattern BEHIND = Pattern.compile(LEFT_BEHIND + "(\\d{1,18})\\.");

  private final FileChannel file;

  /// If the database path is a symbolic link, a second lock next to its target, so that no other
  /// path bypasses the lock.
  private final @Nullable FileChannel behindLink;

  private final boolean actorEnded;
  private final long fence;
  private final long lastOfEnded;
  private volatile boolean endsInOrder;

  private DatabaseLock(FileChannel file, @Nullable FileChannel behindLink, String boot)
      throws IOException {
    this.file = file;
    this.behindLink = behindLink;
    var found = ByteBuffer.allocate(NOTE_BYTES_MAX);
    file.read(found, 0);
    String before = new String(found.array(), 0, found.position(), StandardCharsets.UTF_8);
    Matcher ended = ENDED_AFTER.matcher(before);
    this.lastOfEnded = ended.lookingAt() ? Long.parseLong(ended.group(1)) : Long.MAX_VALUE;
    Matcher behind = BEHIND.matcher(before);
    this.fence = behind.lookingAt() ? Long.parseLong(behind.group(1)) : 0;
    this.actorEnded = !before.isEmpty() && !before.equals(boot);
  }

  /// Returns whether the node must start as a new actor, because the host went down while a node
  /// was running or the previous actor was [ended][#endActor]. A host crash is detected only on
  /// Linux, which provides a boot ID.
  public boolean actorEnded() {
    return actorEnded;
  }

  /// Returns the tombstone GC watermark recorded by [#leaveBehind], or 0 if the database is not
  /// stale.
  public long fence() {
    return fence;
  }

  /// Returns the last version that remains attributed to the ended actor, or [Long#MAX_VALUE] if
  /// all of its versions do.
  public long lastOfEnded() {
    return lastOfEnded;
  }

  /// Records that a node is using the database until this lock is closed.
  public void nodeRuns() throws IOException {
    write(boot());
    endsInOrder = true;
  }

  /// Makes the next node on this database start as a new actor. Thread-safe.
  ///
  /// @param lastVersion see [#lastOfEnded]
  public void endActor(long last) throws IOException {
    endsInOrder = false;
    write(ENDED + last + '.');
  }

  /// Marks the database as stale, so that the next node starts with an empty one. Thread-safe.
  ///
  /// @param peerGcWatermark see [dev.verdigris.protocol.GcWatermarks#gcWatermark]
  public void leaveBehind(long peersFence) throws IOException {
    endsInOrder = false;
    write(LEFT_BEHIND + peersFence + '.');
  }

  /// Writes before truncating, because an empty file would indicate a clean shutdown.
  private void write(String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    file.write(ByteBuffer.wrap(bytes), 0);
    file.truncate(bytes.length);
    file.force(true);
  }

  private static String boot() throws IOException {
    return Files.isReadable(BOOT_ID) ? Files.readString(BOOT_ID).strip() : "";
  }

  /// Discards the recorded state after the database has been replaced, so that the next node uses
  /// the new database's identity.
  ///
  /// @param liveQueryDirectory the stored live query results, which belong to the previous database
  ///     and are deleted
  public void databaseReplaced(Path liveResults) throws IOException {
    LiveQueries.forget(liveResults);
    endsInOrder = true;
  }

  /// Locks a database that is about to be replaced.
  ///
  /// @throws IOException if a node is using the database, or its directory is not writable
  public static DatabaseLock takeToReplace(Path database) throws IOException {
    return take(database, "stop it first");
  }

  /// @throws IOException if another node is using the database, or its directory is not writable
  public static DatabaseLock take(Path database) throws IOException {
    return take(database, "stop it, or set a different db.path for this node");
  }

  private static DatabaseLock take(Path database, String advice) throws IOException {
    Path path = database.toAbsolutePath();
    if (Files.isDirectory(path)) {
      throw new IOException(
          "db.path is a directory; set it to a file, such as " + path.resolve("state.db"));
    }
    FileChannel file = lock(path, advice);
    try {
      return new DatabaseLock(file, lockBehindLink(path, advice), boot());
    } catch (IOException failure) {
      file.close();
      throw failure;
    }
  }

  private static @Nullable FileChannel lockBehindLink(Path path, String advice) throws IOException {
    if (!Files.exists(path)) {
      return null;
    }
    Path real = path.toRealPath();
    boolean isLocked = Files.exists(fileOf(real)) && Files.isSameFile(fileOf(real), fileOf(path));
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

  private static Path fileOf(Path database) {
    return database.resolveSibling(database.getFileName() + "-lock");
  }

  private static FileChannel open(Path database) throws IOException {
    try {
      Files.createDirectories(Objects.requireNonNull(database.getParent()));
      return FileChannel.open(
          fileOf(database),
          StandardOpenOption.CREATE,
          StandardOpenOption.READ,
          StandardOpenOption.WRITE);
    } catch (FileSystemException e) {
      throw new IOException(
          "the directory of the database "
              + database
              + " is not writable, but the node must create its write-ahead log and lock file there: "
              + FileProblem.named(e),
          e);
    }
  }

  /// Releases the lock. The database must be closed first.
  @Override
  public void close() throws IOException {
    try (file;
        behindLink) {
      if (endsInOrder) {
        file.truncate(0);
      }
    }
  }
}
