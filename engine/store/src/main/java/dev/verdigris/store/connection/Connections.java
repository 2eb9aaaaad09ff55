package dev.verdigris.store.connection;

import dev.verdigris.crr.tables.CrsqliteFunctions;
import dev.verdigris.crr.versions.ViewFunctions;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.GenerateSeries;
import dev.verdigris.sqlite.JsonContains;
import dev.verdigris.sqlite.Limit;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.Setting;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.QuerySession;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.wire.WireFormat;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// How connections to a replica are set up.
public final class Connections {
  /// How long to wait for a lock that somebody outside holds; inside, the writer is alone.
  public static final Duration BUSY_TIMEOUT = Duration.ofSeconds(5);

  /// A connection that has had nothing to do for this long gives its memory back.
  public static final Duration IDLE = Duration.ofSeconds(30);

  /// What the engine may: chunks hold a row and what goes with it.
  static final int ENGINE_ROW_BYTES_MAX = 2 * WireFormat.CHANGES_BYTES_MAX;

  // sqlite.org/fileformat2.html: the bytes that say whether the file is in write-ahead-log mode.
  private static final int WRITE_FORMAT_OFFSET = 18;
  private static final int READ_FORMAT_OFFSET = 19;
  private static final byte ROLLBACK_JOURNAL = 1;

  private Connections() {}

  public static Connection writer(ReplicaConfig config) {
    Connection connection =
        switch (config.location()) {
          case ReplicaConfig.Location.File(var path) ->
              Connection.open(
                  path,
                  config.actorIfNew() == null ? OpenMode.READ_WRITE : OpenMode.READ_WRITE_CREATE);
          case ReplicaConfig.Location.Memory() -> Connection.openMemory();
          case ReplicaConfig.Location.Image(var bytes) -> {
            Connection memory = Connection.openMemory();
            memory.deserialize(bytes);
            yield memory;
          }
        };
    try {
      connection.busyTimeout(BUSY_TIMEOUT);
      if (config.location() instanceof ReplicaConfig.Location.File) {
        connection.exec("PRAGMA journal_mode = WAL");
      }
      common(connection, config.cacheKib());
      functions(connection);
      tune(connection, config);
      limitRows(connection, false);
      return connection;
    } catch (Throwable e) {
      connection.close();
      throw e;
    }
  }

  /// What can change between two transactions.
  public static void tune(Connection writer, ReplicaConfig config) {
    writer.exec("PRAGMA synchronous = " + config.durability().name());
    useCache(writer, config.cacheKib());
  }

  public static void useCache(Connection connection, int kib) {
    connection.exec("PRAGMA cache_size = -" + kib);
  }

  /// @param file of a replica that is open for writing
  public static Connection reader(Path file, int cacheKib) {
    Connection connection = plainReader(file, cacheKib);
    try {
      functions(connection);
      return connection;
    } catch (Throwable e) {
      connection.close();
      throw e;
    }
  }

  /// For the engine's own tables, without the functions that clients' SQL may call.
  ///
  /// @param file of a replica that is open for writing
  public static Connection plainReader(Path file, int cacheKib) {
    Connection connection = Connection.open(file, OpenMode.READ_ONLY);
    try {
      connection.busyTimeout(BUSY_TIMEOUT);
      common(connection, cacheKib);
      connection.exec("PRAGMA query_only = ON");
      connection.limit(Limit.VALUE_BYTES, QuerySession.VALUE_BYTES_MAX);
      return connection;
    } catch (Throwable e) {
      connection.close();
      throw e;
    }
  }

  /// @param file that nobody can write, without a write-ahead log
  static Connection ofReadOnlyDisk(Path file) {
    Connection connection = Connection.openImmutable(file);
    try {
      common(connection, ReplicaConfig.CACHE_KIB_DEFAULT);
      functions(connection);
      return connection;
    } catch (Throwable e) {
      connection.close();
      throw e;
    }
  }

  /// For checkpoints alone; waits for nobody.
  public static Connection checkpointer(Path file) {
    Connection connection = Connection.open(file, OpenMode.READ_WRITE);
    try {
      connection.exec("PRAGMA wal_autocheckpoint = 0");
      // One that has read nothing yet does not know of the log, and would copy nothing.
      connection.exec("SELECT 1 FROM sqlite_schema");
      return connection;
    } catch (Throwable e) {
      connection.close();
      throw e;
    }
  }

  /// Gives back the memory for pages and prepared statements that nobody uses. What is read next
  /// comes from the system's cache of the file, if that still has it.
  public static void release(Connection connection) {
    connection.exec("PRAGMA shrink_memory");
  }

  private static void common(Connection connection, int cacheKib) {
    connection.set(Setting.TRUSTED_SCHEMA, false);
    connection.set(Setting.DEFENSIVE, true);
    // A replaced row must fire its delete trigger: its clock has to learn of the death.
    connection.exec("PRAGMA recursive_triggers = ON");
    connection.exec("PRAGMA foreign_keys = ON");
    useCache(connection, cacheKib);
  }

  /// What upstream's nodes offer to SQL beside what SQLite has.
  private static void functions(Connection connection) {
    ViewFunctions.register(connection);
    CrsqliteFunctions.register(connection);
    connection.createTableFunction("generate_series", new GenerateSeries());
    connection.createFunction(
        "corro_json_contains",
        2,
        Set.of(FunctionFlag.DETERMINISTIC, FunctionFlag.INNOCUOUS),
        new JsonContains());
  }

  /// Runs `work` and interrupts its statements on `connection` once the deadline passes.
  public static <T extends @Nullable Object> T runUntil(
      Deadline deadline, Connection connection, Supplier<T> work) {
    if (!deadline.canPass()) {
      return work.get();
    }
    connection.stopWhen(deadline::hasPassed);
    try {
      return work.get();
    } finally {
      connection.stopWhen(null);
    }
  }

  public static void limitRows(Connection connection, boolean client) {
    connection.limit(Limit.VALUE_BYTES, client ? LocalSession.ROW_BYTES_MAX : ENGINE_ROW_BYTES_MAX);
  }

  public static byte[] image(Connection connection) {
    byte[] image = connection.serialize();
    if (image.length > READ_FORMAT_OFFSET) { // without its log, and read from memory
      image[WRITE_FORMAT_OFFSET] = ROLLBACK_JOURNAL;
      image[READ_FORMAT_OFFSET] = ROLLBACK_JOURNAL;
    }
    return image;
  }
}
