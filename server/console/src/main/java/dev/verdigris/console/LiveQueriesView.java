package dev.verdigris.console;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;
import java.util.List;

/// The most expensive live queries.
///
/// @param total the number of all live queries
record LiveQueriesView(int total, List<Query> queries) implements AdminReply {
  /// @param sql may be truncated
  record Query(
      String id,
      String sql,
      String strategy,
      String reason,
      long rows,
      long changes,
      int subscribers,
      double costMillisPerSecond)
      implements AdminReply {
    @Override
    public void writeTo(FieldWriter json) {
      json.put("id", id);
      json.put("sql", sql);
      json.put("strategy", strategy);
      json.put("reason", reason);
      json.put("rows", rows);
      json.put("changes", changes);
      json.put("subscribers", subscribers);
      json.put("cost_ms_per_second", costMillisPerSecond);
    }
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("total", total);
    json.put("queries", queries);
  }
}
