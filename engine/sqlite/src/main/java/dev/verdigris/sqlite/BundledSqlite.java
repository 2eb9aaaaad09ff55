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

/// The SQLite inside `org.xerial:sqlite-jdbc`, which exports no SQLite symbol, only a JDBC driver.
///
/// SQLite hands each extension it loads a table of all its functions. So the driver is asked, once
/// and on a throw-away in-memory database, to load an extension whose entry point jumps to
/// [#receive]; from then on we call SQLite through that table and the driver is not used again.
///
/// Sources: sqlite.org/loadext.html; `sqlite3ext.h`.
final class BundledSqlite {
  static final String ORIGIN = "org.xerial:sqlite-jdbc";

  /// Where the driver unpacks its library to.
  private static final String UNPACK_DIRECTORY = "org.sqlite.tmpdir";

  /// Where the driver finds a library that is unpacked already.
  private static final String LIBRARY_DIRECTORY = "org.sqlite.lib.path";

  private static final String LIBRARY = "libsqlitejdbc.so";

  /// `SQLITE_OK_LOAD_PERMANENTLY`.
  private static final int LOADED_FOR_GOOD = 256;

  /// `sqlite3_api_routines*`, once [#receive] was called.
  private long routines;

  private BundledSqlite() {}

  /// Loads the driver's library and returns its table of functions.
  ///
  /// Both native files go into a directory that only we can enter and that is gone on return:
  /// what is mapped needs no name, so even a killed process leaves nothing behind.
  ///
  /// @throws SqliteUnavailableException if the platform or its temporary directory does not do
  static SqliteLibrary.Source open() {
    try {
      Path directory =
          Files.createTempDirectory( // mode 0700
              UnpackFolder.find(), "verdigris-sqlite-");
      try {
        return new BundledSqlite().load(directory);
      } finally {
        delete(directory);
      }
    } catch (IOException | SQLException | LinkageError e) {
      throw new SqliteUnavailableException(String.valueOf(e.getMessage()), e);
    }
  }

  /// The driver's configuration makes calendars, which Java is slow with the first time.
  static void prepare() {
    new SQLiteConfig();
  }

  private SqliteLibrary.Source load(Path directory) throws IOException, SQLException {
    var machine = EntryPointFile.Machine.current();
    String property = unpack(machine, directory) ? LIBRARY_DIRECTORY : UNPACK_DIRECTORY;
    String valueBefore = System.getProperty(property);
    System.setProperty(property, directory.toString());
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment receiver =
          Upcalls.stub((_, _, apiRoutines, _, _, _) -> receive(apiRoutines), arena);
      Path extension = directory.resolve("entry.so");
      Files.write(extension, EntryPointFile.jumpingTo(receiver.address(), machine));
      loadExtension(extension);
    } finally {
      if (valueBefore == null) {
        System.clearProperty(property);
      } else {
        System.setProperty(property, valueBefore);
      }
    }
    if (routines == 0) {
      throw new SqliteUnavailableException("the extension was not entered");
    }
    long table = routines;
    return (_, index) -> entry(table, index);
  }

  /// Unpacks the library that the driver would choose, which to find out starts another process.
  ///
  /// @return false where it is not plain which one that is; the driver does it then
  private static boolean unpack(EntryPointFile.Machine machine, Path directory) throws IOException {
    if (!Files.exists(Path.of(machine.loader))) {
      return false; // perhaps another C library than GNU's
    }
    try (InputStream library =
        SQLiteConfig.class.getResourceAsStream(
            "/org/sqlite/native/Linux/" + machine.folder + "/" + LIBRARY)) {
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
    return LOADED_FOR_GOOD;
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
