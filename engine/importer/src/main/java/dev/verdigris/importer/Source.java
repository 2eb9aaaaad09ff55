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

/// Reads the metadata of a Corrosion database. Tables that early versions lacked may be missing.
final class Source {
  static final String CLOCK_SUFFIX = "__crsql_clock";
  static final String KEYS_SUFFIX = "__crsql_pks";

  /// cr-sqlite 0.17, which Corrosion 1.x uses.
  private static final long CRSQLITE_0_17 = 170_000;

  private static final long OWN_ORDINAL = 0;

  private final Connection connection;
  private final boolean isLegacy;

  /// @throws ImportException if it is not a Corrosion database
  Source(Connection connection) {
    this.connection = connection;
    if (!hasTable("crsql_site_id")) {
      throw new ImportException(
          "the file is not a Corrosion database: it has no table crsql_site_id");
    }
    String version = masterValue("crsqlite_version");
    this.isLegacy = version != null && Long.parseLong(version) < CRSQLITE_0_17;
  }

  Connection connection() {
    return connection;
  }

  /// Returns whether the file is from Corrosion 0.x. Its clocks have valid column versions and
  /// causal lengths, but their version numbers mean nothing on other nodes.
  boolean isLegacy() {
    return isLegacy;
  }

  /// Returns whether the table's clocks have the layout of cr-sqlite 0.16 and later.
  boolean hasUsableClocks(SourceTable table) {
    return hasTable(table.keyTable()) && hasColumn(table.clock(), "key");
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
