package dev.verdigris.crr.tables;

import dev.verdigris.sqlite.Connection;
import java.util.List;

/// The views for programs that query Corrosion's internal tables.
///
/// Such programs compare versions to learn whether the rows of a peer have arrived. The version
/// vector also counts versions that are only buffered, because they are partial or parked. The
/// views report those as missing.
public final class BookkeepingViews {
  private record View(String name, String definition) {
    String sql() {
      return "CREATE VIEW " + name + definition.strip();
    }
  }

  /// The highest merged version is the head, or precedes a gap or a buffered version.
  private static final View VERSIONS =
      new View(
          "crsql_db_versions",
          """
          (site_id, db_version) AS SELECT site_id, max(v.version) FROM (
              SELECT site, head AS version FROM __vg_book
              UNION ALL SELECT 0, max(version) FROM __vg_log WHERE site = 0
              UNION ALL SELECT site, first - 1 FROM __vg_gap
              UNION ALL SELECT DISTINCT site, version - 1 FROM __vg_buffer
          ) v JOIN __vg_site ON ordinal = v.site
          WHERE v.version > 0
              AND NOT EXISTS (SELECT 1 FROM __vg_buffer b
                  WHERE b.site = v.site AND b.version = v.version)
              AND v.version > ifnull((SELECT g.last FROM __vg_gap g
                  WHERE g.site = v.site AND g.first <= v.version ORDER BY g.first DESC LIMIT 1), 0)
          GROUP BY v.site
          """);

  private static final View GAPS =
      new View(
          "__corro_bookkeeping_gaps",
          """
          (actor_id, start, "end") AS SELECT site_id, first, last FROM (
              SELECT site, first, last FROM __vg_gap
              UNION ALL SELECT DISTINCT site, version, version FROM __vg_buffer
          ) JOIN __vg_site ON ordinal = site
          """);

  /// Tag 0 and event 0 are cr-sqlite's codes for the whole database and for received changes.
  private static final View TRACKED_PEERS =
      new View(
          "crsql_tracked_peers",
          """
          (site_id, version, seq, tag, event) AS
              SELECT site_id, db_version, 0, 0, 0 FROM crsql_db_versions
              WHERE site_id NOT IN (SELECT site_id FROM __vg_site WHERE ordinal = 0)
          """);

  private static final View PARTIAL_VERSIONS =
      new View(
          "__corro_seq_bookkeeping",
          """
          (site_id, db_version, start_seq, end_seq, last_seq, ts) AS
              SELECT site_id, version, first_seq, last_seq, last_of_version, CAST(ts AS TEXT)
              FROM __vg_buffer b JOIN __vg_site ON ordinal = site
              WHERE NOT EXISTS (SELECT 1 FROM __vg_parked p
                  WHERE p.site = b.site AND p.version = b.version)
          """);

  /// Of several actors at one address, only the healthiest or else the newest is listed.
  private static final View MEMBERS =
      new View(
          "__corro_members",
          """
          (actor_id, address, foca_state, rtt_min, updated_at) AS
              SELECT actor, vg_address(ip, port), json_object('id', json_object(
                      'id', vg_uuid(actor), 'addr', vg_address(ip, port), 'ts', birth,
                      'cluster_id', cluster & 0xffff), 'incarnation', incarnation,
                  'state', substr(liveness, 1, 1) || lower(substr(liveness, 2))),
                  rtt_min_nanos / 1000000, NULL
              FROM (SELECT *, row_number() OVER (PARTITION BY ip, port
                  ORDER BY liveness = 'DOWN', liveness = 'SUSPECT', birth DESC) AS place
                  FROM __vg_member)
              WHERE place = 1
          """);

  private BookkeepingViews() {}

  /// Creates the views that are missing or that another release has defined differently, within the
  /// current transaction.
  public static void update(Connection connection) {
    for (View view : List.of(VERSIONS, GAPS, TRACKED_PEERS, PARTIAL_VERSIONS, MEMBERS)) {
      String stored =
          connection.query("SELECT sql FROM sqlite_schema WHERE name = ?1", view.name()).text();
      if (!view.sql().equals(stored)) {
        connection.exec("DROP VIEW IF EXISTS " + view.name());
        connection.exec(view.sql());
      }
    }
  }
}
