package dev.verdigris.console;

import dev.verdigris.access.Identity;
import dev.verdigris.access.Role;
import dev.verdigris.admin.CancelReply;
import dev.verdigris.admin.StatementReply;
import dev.verdigris.live.LiveInfo;
import dev.verdigris.node.runtime.NodeContext;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/// The data of the activity view: running statements and live queries.
record ActivityEndpoints(NodeContext node) {
  /// The limit on live queries in a response. The most expensive ones are listed.
  private static final int LIVE_QUERIES_MAX = 1_000;

  /// The SQL of a live query is truncated to this length.
  private static final int SQL_CHARS_MAX = 2_000;

  /// Returns all statements to an admin, and only their own to other users, because SQL text can
  /// contain data.
  List<StatementReply> statements(Identity user) {
    return node.store().statements().list().stream()
        .filter(each -> user.hasRole(Role.ADMIN) || each.origin().user().equals(user.name()))
        .map(StatementReply::of)
        .toList();
  }

  CancelReply cancel(Parameters parameters) {
    return new CancelReply(node.store().statements().cancel(parameters.number("id")));
  }

  LiveQueriesView liveQueries() {
    List<LiveInfo> all = node.liveQueries().list();
    return new LiveQueriesView(
        all.size(),
        all.stream()
            .sorted(Comparator.comparingDouble(LiveInfo::costMillisPerSecond).reversed())
            .limit(LIVE_QUERIES_MAX)
            .map(ActivityEndpoints::describe)
            .toList());
  }

  private static LiveQueriesView.Query describe(LiveInfo query) {
    return new LiveQueriesView.Query(
        query.id().toString(),
        Texts.truncate(query.sql(), SQL_CHARS_MAX),
        query.strategy().name().toLowerCase(Locale.ROOT),
        query.reason(),
        query.rows(),
        query.lastChange(),
        query.subscribers(),
        query.costMillisPerSecond());
  }
}
