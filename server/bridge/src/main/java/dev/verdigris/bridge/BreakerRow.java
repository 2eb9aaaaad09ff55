package dev.verdigris.bridge;

import dev.verdigris.client.Statement;
import dev.verdigris.discovery.bridge.Breaker;
import dev.verdigris.discovery.bridge.Row;
import dev.verdigris.json.JsonTrees;
import dev.verdigris.schema.SchemaText;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The statements on one bridge's row of `bridge_breakers`. Thread-safe.
record BreakerRow(Cluster global, BridgeConfig.Query query, String region)
    implements Breaker.SharedRow {
  static final SchemaText SCHEMA =
      new SchemaText(
          "[bridge]",
          """
          CREATE TABLE bridge_breakers (
            region TEXT NOT NULL, bridge TEXT NOT NULL, target TEXT NOT NULL DEFAULT '',
            state TEXT NOT NULL DEFAULT 'flowing', reason TEXT NOT NULL DEFAULT '',
            released INTEGER NOT NULL DEFAULT 0, discarded TEXT NOT NULL DEFAULT '',
            PRIMARY KEY (region, bridge)
          ) WITHOUT ROWID;
          """);

  /// Creates the shared row, and returns the query whose results [Reconciler#onBreaker] needs.
  Statement prepare() {
    String insert = "INSERT INTO bridge_breakers (region, bridge, target) VALUES (?, ?, ?3)";
    String upsert = insert + " ON CONFLICT DO UPDATE SET target = ?3";
    global.execute(upsert, region, query.name(), query.writes(region));
    return Statement.of(
        "SELECT state, reason, discarded, released, (SELECT max(released) FROM bridge_breakers"
            + " WHERE target IN (SELECT value FROM json_each(?)))"
            + " FROM bridge_breakers WHERE region = ? AND bridge = ?",
        JsonTrees.toText(query.isUp() ? List.of() : query.reads(region)),
        region,
        query.name());
  }

  @Override
  public void pause(String reason) {
    update("state = 'paused', reason = ?", reason, "flowing");
  }

  @Override
  public void followRelease(long released) {
    update("state = 'released', released = ?", released, null);
  }

  @Override
  public void resume(List<Row> discarded, String from) {
    String lines = discarded.stream().map(Row::toString).collect(Collectors.joining("\n"));
    update("state = 'flowing', discarded = ?", lines, from);
  }

  void release() {
    String sql = "state = 'released', discarded = '', released = max(?, released + 1)";
    update(sql, System.currentTimeMillis(), null);
  }

  /// @param from the required state, so that a late gateway cannot undo a release; null for any
  private void update(String assignments, Object value, @Nullable String from) {
    String where = " WHERE region = ? AND bridge = ? AND state = coalesce(?, state)";
    global.execute(
        "UPDATE bridge_breakers SET " + assignments + where, value, region, query.name(), from);
  }
}
