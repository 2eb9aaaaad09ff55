package dev.verdigris.store.connection;

import dev.verdigris.crr.tables.CrsqliteFunctions;
import dev.verdigris.crr.versions.ViewFunctions;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.GenerateSeries;
import dev.verdigris.sqlite.Limit;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.Setting;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.QuerySession;
import dev.verdigris.store.ReplicaConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Opens and configures the SQLite connections to a replica.
public final class Connections {
  /// How long to wait for a lock that another process holds. Within a node, there is only one
  /// writer.
  public static final Duration BUSY_TIMEOUT = Duration.ofSeconds(5);

  /// A connection that has been idle for this long frees its memory.
  public static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

  /// The row size limit for internal writes, which is SQLite's own. A merged row combines cells
  /// from several nodes, so it can be many times as large as a client may write.
  static final int ENGINE_ROW_BYTES_MAX = 1_000_000_000;

  // The header bytes that mark a file as being in WAL mode; see sqlite.org/fileformat2.html.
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
      applyCommonSettings(connection, config.cacheKib());
      registerFunctions(connection);
      reconfigure(connection, config);
      limitRowSize(connection, false);
      return connection;
    } catch (Throwable e) {
      connection.close();
      throw e;
    }
  }

  /// Applies the settings that can change between two transactions.
  public static void reconfigure(Connection writer, ReplicaConfig config) {
    writer.exec("PRAGMA synchronous = " + config.durability().name());
    setCacheSize(writer, config.cacheKib());
  }

  public static void setCacheSize(Connection connection, int kib) {
    connection.exec("PRAGMA cache_size = -" + kib);
  }

  /// @param file the file of a replica that is open for writing
  public static Connection reader(Path file, int cacheKib) {
    Connection connection = internalReader(file, cacheKib);
    try {
      registerFunctions(connection);
      return connection;
    } catch (Throwable e) {
      connection.close();
      throw e;
    }
  }

  /// Opens a reader for the internal tables, without the functions that client SQL may call.
  ///
  /// @param file the file of a replica that is open for writing
  public static Connection internalReader(Path file, int cacheKib) {
    Connection connection = Connection.open(file, OpenMode.READ_ONLY);
    try {
      connection.busyTimeout(BUSY_TIMEOUT);
      applyCommonSettings(connection, cacheKib);
      connection.exec("PRAGMA query_only = ON");
      connection.limit(Limit.VALUE_BYTES, QuerySession.VALUE_BYTES_MAX);
      return connection;
    } catch (Throwable e) {
      connection.close();
      throw e;
    }
  }

  /// @param file a file that no process can write and that has no write-ahead log
  static Connection immutableReader(Path file) {
    Connection connection = Connection.openImmutable(file);
    try {
      applyCommonSettings(connection, ReplicaConfig.CACHE_KIB_DEFAULT);
      registerFunctions(connection);
      return connection;
    } catch (Throwable e) {
      connection.close();
      throw e;
    }
  }

  /// Opens a connection that is used only for checkpoints and never waits for a lock.
  public static Connection checkpointer(Path file) {
    Connection connection = Connection.open(file, OpenMode.READ_WRITE);
    try {
      connection.exec("PRAGMA wal_autocheckpoint = 0");
      // Until its first read, a connection has not opened the WAL and would copy nothing. This
      // read does not parse the schema.
      connection.exec("PRAGMA schema_version");
      return connection;
    } catch (Throwable e) {
      connection.close();
      throw e;
    }
  }

  /// Frees the page cache and other unused memory. Later reads are served by the operating system's
  /// file cache, if it still has the pages.
  public static void releaseMemory(Connection connection) {
    connection.exec("PRAGMA shrink_memory");
  }

  /// Also frees the parsed schema, which takes about 4 kB per replicated column. The next statement
  /// parses it again, so this is for connections that are rarely used.
  ///
  /// Sources: sqlite.org/pragma.html#pragma_writable_schema.
  public static void releaseMemoryAndSchema(Connection connection) {
    connection.exec("PRAGMA writable_schema = RESET");
    releaseMemory(connection);
  }

  private static void applyCommonSettings(Connection connection, int cacheKib) {
    connection.set(Setting.TRUSTED_SCHEMA, false);
    connection.set(Setting.DEFENSIVE, true);
    // A replaced row must fire its delete trigger, so that its clock records the deletion.
    connection.exec("PRAGMA recursive_triggers = ON");
    connection.exec("PRAGMA foreign_keys = ON");
    setCacheSize(connection, cacheKib);
  }

  /// Registers the SQL functions that Corrosion offers in addition to those of SQLite.
  private static void registerFunctions(Connection connection) {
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

  public static void limitRowSize(Connection connection, boolean client) {
    connection.limit(Limit.VALUE_BYTES, client ? LocalSession.ROW_BYTES_MAX : ENGINE_ROW_BYTES_MAX);
  }

  public static byte[] image(Connection connection) {
    byte[] image = connection.serialize();
    if (image.length > READ_FORMAT_OFFSET) { // An in-memory database cannot use WAL mode.
      image[WRITE_FORMAT_OFFSET] = ROLLBACK_JOURNAL;
      image[READ_FORMAT_OFFSET] = ROLLBACK_JOURNAL;
    }
    return image;
  }
}
