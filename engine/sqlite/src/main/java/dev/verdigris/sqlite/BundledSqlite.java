package dev.verdigris.sqlite;

import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.sqlite.SQLiteConfig;

/// Provides access to the SQLite library inside `org.xerial:sqlite-jdbc`, which exports only JNI
/// functions and no SQLite symbols.
///
/// SQLite passes a table of all its functions to every extension that it loads. This class
/// therefore uses the driver once, on a temporary in-memory database, to load an extension whose
/// entry point jumps to [#receive]. All later calls go through that table and bypass the driver.
///
/// Sources: sqlite.org/loadext.html; `sqlite3ext.h`.
final class BundledSqlite {
  static final String ORIGIN = "org.xerial:sqlite-jdbc";

  /// The system property for the directory that the driver unpacks its library into.
  private static final String UNPACK_DIRECTORY = "org.sqlite.tmpdir";

  /// The system property for the directory in which the driver finds an already unpacked library.
  private static final String LIBRARY_DIRECTORY = "org.sqlite.lib.path";

  private static final String LIBRARY = "libsqlitejdbc.so";

  /// `SQLITE_OK_LOAD_PERMANENTLY`.
  private static final int OK_LOAD_PERMANENTLY = 256;

  /// The `sqlite3_api_routines*`, set by [#receive].
  private long routines;

  private BundledSqlite() {}

  /// Loads the driver's library and returns its function table.
  ///
  /// Both native files are written to a private directory that is deleted before this method
  /// returns. A mapped library does not need its file, so even a killed process leaves nothing
  /// behind.
  ///
  /// @throws SqliteUnavailableException if the platform or its temporary directory is unusable
  static SqliteLibrary.Source open() {
    try {
      Path directory =
          Files.createTempDirectory( // mode 0700
              UnpackDirectory.find(), "verdigris-sqlite-");
      try {
        return new BundledSqlite().load(directory);
      } finally {
        delete(directory);
      }
    } catch (IOException | SQLException | LinkageError e) {
      throw new SqliteUnavailableException(String.valueOf(e.getMessage()), e);
    }
  }

  /// Warms up the driver's configuration class, which creates calendars and is slow on first use.
  static void prepare() {
    new SQLiteConfig();
  }

  private SqliteLibrary.Source load(Path directory) throws IOException, SQLException {
    var machine = EntryPointFile.Machine.current();
    String property = unpack(machine, directory) ? LIBRARY_DIRECTORY : UNPACK_DIRECTORY;
    String previousValue = System.getProperty(property);
    System.setProperty(property, directory.toString());
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment receiver =
          Upcalls.stub((_, _, apiRoutines, _, _, _) -> receive(apiRoutines), arena);
      Path extension = directory.resolve("entry.so");
      Files.write(extension, EntryPointFile.jumpingTo(receiver.address(), machine));
      loadExtension(extension);
    } finally {
      if (previousValue == null) {
        System.clearProperty(property);
      } else {
        System.setProperty(property, previousValue);
      }
    }
    if (routines == 0) {
      throw new SqliteUnavailableException(
          "SQLite did not call the entry point of the loader extension");
    }
    long table = routines;
    return (_, index) -> entry(table, index);
  }

  /// Unpacks the library that the driver would select. The driver itself starts a subprocess to
  /// make that choice.
  ///
  /// @return false if the choice is not obvious, in which case the driver unpacks the library
  private static boolean unpack(EntryPointFile.Machine machine, Path directory) throws IOException {
    if (!Files.exists(Path.of(machine.loader))) {
      return false; // the C library may not be glibc
    }
    try (InputStream library =
        SQLiteConfig.class.getResourceAsStream(
            "/org/sqlite/native/Linux/" + machine.resourceDirectory + "/" + LIBRARY)) {
      if (library == null) {
        return false;
      }
      Files.copy(library, directory.resolve(LIBRARY));
      return true;
    }
  }

  private static void loadExtension(Path extension) throws SQLException {
    var config = new SQLiteConfig();
    config.enableLoadExtension(true);
    try (var connection = config.createConnection("jdbc:sqlite::memory:");
        var load = connection.prepareStatement("SELECT load_extension(?, ?)")) {
      load.setString(1, extension.toString());
      load.setString(2, EntryPointFile.SYMBOL);
      load.execute();
    }
  }

  /// The extension's entry point: `int (sqlite3*, char**, sqlite3_api_routines*)`.
  private int receive(long apiRoutines) {
    routines = apiRoutines;
    return OK_LOAD_PERMANENTLY;
  }

  @SuppressWarnings("restricted")
  private static MemorySegment entry(long table, int index) {
    MemorySegment pointers = MemorySegment.ofAddress(table).reinterpret((index + 1L) * Long.BYTES);
    return MemorySegment.ofAddress(pointers.getAtIndex(ValueLayout.JAVA_LONG, index));
  }

  private static void delete(Path directory) throws IOException {
    List<Path> files;
    try (Stream<Path> entries = Files.list(directory)) {
      files = entries.toList();
    }
    for (Path file : files) {
      Files.delete(file);
    }
    Files.delete(directory);
  }
}
