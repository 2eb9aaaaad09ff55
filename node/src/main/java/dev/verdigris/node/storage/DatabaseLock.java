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

/// Keeps a second node off a database: both would give their transactions the same versions, and
/// peers would keep only the first of each.
///
/// A lock on a file beside the database, which ends with the process, however that ends. Not on the
/// database: there it would meet SQLite's own, which fall when any other handle is closed.
///
/// While a node runs, the file names the boot of the host it runs on. If the next node finds it and
/// the host has booted since, the power may have gone, and commits with it. Any other word there
/// says the same: ours when we have learnt that the actor must end, or an operator's.
public final class DatabaseLock implements AutoCloseable {
  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
  private static final int NOTE_BYTES_MAX = 64;
  private static final String ENDED = "the actor ended after version ";
  private static final Pattern ENDED_AFTER = Pattern.compile(ENDED + "(\\d{1,18})\\.");

  private static final String LEFT_BEHIND = "the database is behind the fence ";
  private static final Pattern BEHIND = Pattern.compile(LEFT_BEHIND + "(\\d{1,18})\\.");

  private final FileChannel file;

  /// Beside the database itself if its name is a link, so that no other name leads past the lock.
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

  /// Whether the node must begin as a new actor: the host went down while one ran on the
  /// database, or the last has [ended][#endActor]. The first is never noticed where the kernel
  /// does not name its boots, as only Linux does.
  public boolean actorEnded() {
    return actorEnded;
  }

  /// The fence behind which the last node has [found][#leaveBehind] the database; 0 if it has
  /// not.
  public long fence() {
    return fence;
  }

  /// The last version of the actor that ended, if what follows in the database is not to be its;
  /// [Long#MAX_VALUE] if all is.
  public long lastOfEnded() {
    return lastOfEnded;
  }

  /// Notes that a node runs on the database from now on, until this is closed.
  public void nodeRuns() throws IOException {
    write(boot());
    endsInOrder = true;
  }

  /// Has the next node on the database begin as a new actor. From any thread.
  ///
  /// @param last see [#lastOfEnded]
  public void endActor(long last) throws IOException {
    endsInOrder = false;
    write(ENDED + last + '.');
  }

  /// Has the next node begin with an empty database. From any thread.
  ///
  /// @param peersFence see [dev.verdigris.protocol.GcWatermarks#gcWatermark]
  public void leaveBehind(long peersFence) throws IOException {
    endsInOrder = false;
    write(LEFT_BEHIND + peersFence + '.');
  }

  /// Never leaves the file empty on the way: that would say that all is in order.
  private void write(String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    file.write(ByteBuffer.wrap(bytes), 0);
    file.truncate(bytes.length);
    file.force(true);
  }

  private static String boot() throws IOException {
    return Files.isReadable(BOOT_ID) ? Files.readString(BOOT_ID).strip() : "";
  }

  /// Has the next node on the database begin as what that says, whatever has been: it is another
  /// database now.
  ///
  /// @param liveResults folder of the results of live queries, which are of the former
  public void databaseReplaced(Path liveResults) throws IOException {
    LiveQueries.forget(liveResults);
    endsInOrder = true;
  }

  /// Keeps nodes off a database that is to be replaced.
  ///
  /// @throws IOException if a node has it, or the folder cannot be written
  public static DatabaseLock takeToReplace(Path database) throws IOException {
    return take(database, "stop it first");
  }

  /// @throws IOException if another node has it, or the folder cannot be written
  public static DatabaseLock take(Path database) throws IOException {
    return take(database, "stop it, or give this one another db.path");
  }

  private static DatabaseLock take(Path database, String advice) throws IOException {
    Path path = database.toAbsolutePath();
    if (Files.isDirectory(path)) {
      throw new IOException(
          "db.path is a folder: name a file in it, such as " + path.resolve("state.db"));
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
    } catch (OverlappingFileLockException _) { // by a node in this process
    } finally {
      if (!locked) {
        file.close();
      }
    }
    if (!locked) {
      throw new IOException("another node runs on the database " + path + ": " + advice);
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
          "the folder of the database "
              + database
              + " cannot be written,"
              + " and the node keeps its logs there: "
              + FileProblem.named(e),
          e);
    }
  }

  /// The database must be closed before.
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
