package dev.verdigris.sqlite;

import java.lang.System.Logger.Level;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The native SQLite library of this process. It is located and validated once and never unloaded.
///
/// The search order is:
///
/// 1. the path or library name in the system property [#PROPERTY], or else in the environment
/// variable [#VARIABLE]; if either is set, nothing else is tried;
/// 2. the library inside `org.xerial:sqlite-jdbc`;
/// 3. the system library, under its [usual names][#systemLibraries].
///
/// Thread-safe.
public final class SqliteLibrary {
  /// The system property that specifies the library to load, as a path or a `dlopen` name.
  public static final String PROPERTY = "verdigris.sqlite";

  /// The equivalent environment variable. The property takes precedence.
  public static final String VARIABLE = "VERDIGRIS_SQLITE";

  /// Version 3.40.0 in SQLite's numbering: the oldest with every feature that Verdigris uses.
  public static final int MINIMUM_VERSION = 3_040_000;

  /// Compile-time options that remove features Verdigris needs or functions that [Native] links.
  private static final List<String> UNSUPPORTED_OPTIONS =
      List.of(
          "OMIT_AUTHORIZATION",
          "OMIT_DECLTYPE",
          "OMIT_DESERIALIZE",
          "OMIT_FOREIGN_KEY",
          "OMIT_JSON",
          "OMIT_PROGRESS_CALLBACK",
          "OMIT_TRIGGER",
          "OMIT_VIRTUALTABLE",
          "OMIT_WAL");

  private static @Nullable SqliteLibrary loaded;

  private final Source source;
  private final String origin;
  private final String version;

  /// Resolves function addresses.
  interface Source {
    /// Returns the address of `sqlite3_<name>`, which is entry `index` of `sqlite3_api_routines`,
    /// or the null segment if this build omits the function.
    MemorySegment function(String name, int index);
  }

  private SqliteLibrary(Source source, String origin) {
    this.source = source;
    this.origin = origin;
    this.version = checkedVersion(source);
    checkFeatures(source);
  }

  /// Performs the slowest part of [#load] without logging, so that a process can start it on a
  /// background thread before logging is configured.
  public static void prepare() {
    NativeSignature.WORDS.prepare();
    NativeSignature.CRITICAL_WORDS.prepare();
    Upcalls.prepare();
    BundledSqlite.prepare();
  }

  /// Locates and validates the library on the first call, and returns the same instance afterwards.
  ///
  /// @throws SqliteUnavailableException if no library is found or the configured one is unusable
  public static synchronized SqliteLibrary load() {
    SqliteLibrary library = loaded;
    if (library == null) {
      library = find(System.getProperty(PROPERTY), System.getenv(VARIABLE));
      loaded = library;
    }
    return library;
  }

  /// Returns the version string, such as `3.54.1`.
  public String version() {
    return version;
  }

  /// Returns a human-readable origin: the library name, or the artifact that contained it.
  public String origin() {
    return origin;
  }

  /// Returns the address of a function that every supported build provides.
  MemorySegment function(String name, int index) {
    MemorySegment address = source.function(name, index);
    if (address.address() == 0) {
      throw new SqliteUnavailableException(
          "SQLite from " + origin + " lacks the function sqlite3_" + name);
    }
    return address;
  }

  private static SqliteLibrary find(@Nullable String property, @Nullable String variable) {
    String configured = property != null ? property : variable;
    if (configured != null && !configured.isBlank()) {
      String setting = property != null ? PROPERTY : VARIABLE;
      try {
        return new SqliteLibrary(exportedBy(configured), configured);
      } catch (SqliteUnavailableException e) {
        String message = setting + "=" + configured + ": " + e.getMessage();
        throw new SqliteUnavailableException(message, e);
      }
    }
    List<String> problems = new ArrayList<>();
    try {
      return new SqliteLibrary(BundledSqlite.open(), BundledSqlite.ORIGIN);
    } catch (SqliteUnavailableException e) {
      problems.add(BundledSqlite.ORIGIN + ": " + e.getMessage());
    }
    for (String name : systemLibraries(System.getProperty("os.name"))) {
      try {
        var library = new SqliteLibrary(exportedBy(name), name);
        System.getLogger(SqliteLibrary.class.getName())
            .log(
                Level.WARNING,
                "falling back to the system SQLite library version={0} reason={1}",
                library.version,
                problems.getFirst());
        return library;
      } catch (SqliteUnavailableException e) {
        problems.add(name + ": " + e.getMessage());
      }
    }
    throw new SqliteUnavailableException(
        "no usable SQLite; set -D%s or %s to the path of one. Tried %s"
            .formatted(PROPERTY, VARIABLE, String.join("; ", problems)));
  }

  /// Returns the names of the system library in order of preference. Homebrew's is newer than
  /// Apple's.
  static List<String> systemLibraries(String system) {
    return system.startsWith("Mac")
        ? List.of("/opt/homebrew/opt/sqlite/lib/libsqlite3.dylib", "/usr/lib/libsqlite3.dylib")
        : List.of("libsqlite3.so.0");
  }

  @SuppressWarnings("restricted")
  private static Source exportedBy(String library) {
    try {
      SymbolLookup symbols = SymbolLookup.libraryLookup(library, Arena.global());
      return (name, _) -> symbols.find("sqlite3_" + name).orElse(MemorySegment.NULL);
    } catch (IllegalArgumentException e) {
      throw new SqliteUnavailableException("cannot be loaded (" + e.getMessage() + ")", e);
    }
  }

  /// Checks the version before any other lookup, because an old library's function table is too
  /// short to contain the newer functions.
  private static String checkedVersion(Source source) {
    MemorySegment number = link(source, "libversion_number", 67);
    int version = (int) Downcalls.words(number, 0);
    String text = versionText(version);
    if (version < MINIMUM_VERSION) {
      throw new SqliteUnavailableException(
          "SQLite " + text + " is too old; the minimum version is " + versionText(MINIMUM_VERSION));
    }
    return text;
  }

  private static void checkFeatures(Source source) {
    if (hasOption(source, "THREADSAFE=0")) {
      throw new SqliteUnavailableException("SQLite was built without thread safety (THREADSAFE=0)");
    }
    for (String omitted : UNSUPPORTED_OPTIONS) {
      if (hasOption(source, omitted)) {
        throw new SqliteUnavailableException("SQLite was built with " + omitted);
      }
    }
    if (!hasOption(source, "ENABLE_COLUMN_METADATA")) {
      throw new SqliteUnavailableException("SQLite was built without ENABLE_COLUMN_METADATA");
    }
  }

  private static boolean hasOption(Source source, String option) {
    MemorySegment used = link(source, "compileoption_used", 161);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment name = arena.allocateFrom(option, StandardCharsets.UTF_8);
      return (int) Downcalls.words(used, name.address()) != 0;
    }
  }

  private static MemorySegment link(Source source, String name, int index) {
    MemorySegment address = source.function(name, index);
    if (address.address() == 0) {
      throw new SqliteUnavailableException("not SQLite: sqlite3_" + name + " is missing");
    }
    return address;
  }

  private static String versionText(int number) {
    int major = number / 1_000_000;
    int minor = number / 1_000 % 1_000;
    return String.format(Locale.ROOT, "%d.%d.%d", major, minor, number % 1_000);
  }
}
