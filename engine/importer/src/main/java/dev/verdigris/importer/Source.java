package dev.verdigris.importer;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads the metadata of a Corrosion database. Tables that early 1.x versions lacked may be
/// missing.
final class Source {
  static final String CLOCK_SUFFIX = "__crsql_clock";
  static final String KEYS_SUFFIX = "__crsql_pks";

  /// The layout of cr-sqlite 0.17, to which Corrosion 1.x can migrate any of its files.
  private static final long CRSQLITE_VERSION_MIN = 170_000;

  private static final long OWN_ORDINAL = 0;

  private final Connection connection;

  Source(Connection connection) {
    this.connection = connection;
  }

  Connection connection() {
    return connection;
  }

  /// Verifies the source's format.
  ///
  /// @throws ImportException if it is not a Corrosion database or is too old
  void requireSupported() {
    if (!hasTable("crsql_site_id")) {
      throw new ImportException(
          "the file is not a Corrosion database: it has no table crsql_site_id");
    }
    String version = masterValue("crsqlite_version");
    if (version != null && Long.parseLong(version) < CRSQLITE_VERSION_MIN) {
      throw new ImportException(
          "the database was written with cr-sqlite "
              + version
              + ", which numbers versions differently; open it once with the latest Corrosion 1.x,"
              + " then import it");
    }
  }

  @Nullable String masterValue(String key) {
    return hasTable("crsql_master")
        ? queryString("SELECT value FROM crsql_master WHERE key = ?1", key)
        : null;
  }

  @Nullable String stateValue(String key) {
    return hasTable("__corro_state")
        ? queryString("SELECT value FROM __corro_state WHERE key = ?1", key)
        : null;
  }

  long count(String table) {
    return hasTable(table) ? queryLong("SELECT count(*) FROM " + quoted(table)) : 0;
  }

  /// Returns the actors, by the site ordinal used in clocks.
  Map<Long, ActorId> sites(List<String> notes) {
    var sites = new TreeMap<Long, ActorId>();
    try (Statement rows =
        connection.prepare("SELECT ordinal, site_id FROM crsql_site_id ORDER BY ordinal")) {
      while (rows.step()) {
        byte[] id = Objects.requireNonNullElse(rows.columnBlob(1), new byte[0]);
        if (id.length > ActorId.BYTES) {
          notes.add(
              "site ordinal "
                  + rows.columnLong(0)
                  + " has an ID of "
                  + id.length
                  + " bytes; its writes have no known author");
          continue;
        }
        if (id.length < ActorId.BYTES) {
          notes.add(
              "site ordinal "
                  + rows.columnLong(0)
                  + " has an ID of "
                  + id.length
                  + " bytes; it was padded with zeros");
        }
        sites.put(rows.columnLong(0), ActorId.ofBytes(Arrays.copyOf(id, ActorId.BYTES)));
      }
    }
    return sites;
  }

  static @Nullable ActorId owner(Map<Long, ActorId> sites) {
    return sites.get(OWN_ORDINAL);
  }

  /// Returns the names of the replicated tables.
  List<String> replicated() {
    String query =
        "SELECT name FROM sqlite_schema WHERE type = "
            + "'table' AND name LIKE '%\\_\\_crsql\\_clock' ESCAPE '\\' ORDER BY name";
    return connection.query(query).texts().stream()
        .map(name -> name.substring(0, name.length() - CLOCK_SUFFIX.length()))
        .toList();
  }

  boolean hasTable(String table) {
    return queryString("SELECT name FROM sqlite_schema WHERE type = 'table' AND name = ?1", table)
        != null;
  }

  boolean hasColumn(String table, String column) {
    return connection
        .query("SELECT 1 FROM pragma_table_info(?1) WHERE name = ?2", table, column)
        .exist();
  }

  long queryLong(String sql) {
    return connection.query(sql).number();
  }

  private @Nullable String queryString(String sql, String parameter) {
    return connection.query(sql, parameter).text();
  }

  static String quoted(String name) {
    return Names.quoted(name);
  }
}
