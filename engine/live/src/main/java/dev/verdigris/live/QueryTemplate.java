package dev.verdigris.live;

import dev.verdigris.live.plan.Plan;
import dev.verdigris.model.SqlValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// All live queries that differ in nothing but the literals a column must equal. What concerns none
/// of them costs the same whether there is one or ten thousand.
///
/// The live thread's.
final class QueryTemplate {
  private final Plan plan;
  private final Map<List<SqlValue>, List<LiveQuery>> members = new HashMap<>();
  private int size;
  private long spentNanos;

  QueryTemplate(Plan plan) {
    this.plan = plan;
  }

  Plan plan() {
    return plan;
  }

  void add(LiveQuery query) {
    members.merge(query.routes(), List.of(query), QueryTemplate::joined);
    size++;
  }

  private static List<LiveQuery> joined(List<LiveQuery> some, List<LiveQuery> one) {
    var all = new ArrayList<LiveQuery>(some);
    all.addAll(one);
    return all;
  }

  /// Does nothing if it is no member.
  void remove(LiveQuery query) {
    List<LiveQuery> before = members.getOrDefault(query.routes(), List.of());
    List<LiveQuery> after = before.stream().filter(one -> one != query).toList();
    if (after.isEmpty()) {
      members.remove(query.routes());
    } else {
      members.put(query.routes(), after);
    }
    size -= before.size() - after.size();
  }

  int size() {
    return size;
  }

  void spend(long nanos) {
    spentNanos += nanos;
  }

  /// What each member has to bear of the work since the last [#settle].
  long share() {
    return size == 0 ? 0 : spentNanos / size;
  }

  void settle() {
    spentNanos = 0;
  }

  /// Those with these literals.
  List<LiveQuery> with(List<SqlValue> routes) {
    return members.getOrDefault(routes, List.of());
  }

  List<LiveQuery> all() {
    return members.values().stream().flatMap(List::stream).toList();
  }
}
