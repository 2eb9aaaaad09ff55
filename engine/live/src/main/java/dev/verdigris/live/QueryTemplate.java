package dev.verdigris.live;

import dev.verdigris.live.plan.Plan;
import dev.verdigris.model.SqlValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The live queries that differ only in their routing values, the literals that columns are
/// compared with for equality. A write that affects none of them costs the same for one query as
/// for ten thousand.
///
/// Guarded by the engine's lock.
final class QueryTemplate {
  private final Plan plan;
  private final boolean isBounded;
  private final Map<List<SqlValue>, List<LiveQuery>> members = new LinkedHashMap<>();
  private int size;
  private long spentNanos;

  QueryTemplate(Plan plan, boolean isBounded) {
    this.plan = plan;
    this.isBounded = isBounded;
  }

  /// See [PointLookups#isBounded].
  boolean isBounded() {
    return isBounded;
  }

  Plan plan() {
    return plan;
  }

  void add(LiveQuery query) {
    members.merge(query.routingValues(), List.of(query), QueryTemplate::concat);
    size++;
  }

  private static List<LiveQuery> concat(List<LiveQuery> existing, List<LiveQuery> added) {
    var all = new ArrayList<LiveQuery>(existing);
    all.addAll(added);
    return all;
  }

  /// Removes a query if it is a member.
  void remove(LiveQuery query) {
    List<LiveQuery> before = members.getOrDefault(query.routingValues(), List.of());
    List<LiveQuery> after = before.stream().filter(member -> member != query).toList();
    if (after.isEmpty()) {
      members.remove(query.routingValues());
    } else {
      members.put(query.routingValues(), after);
    }
    size -= before.size() - after.size();
  }

  int size() {
    return size;
  }

  void addCost(long nanos) {
    spentNanos += nanos;
  }

  /// Returns each member's share of the work since the last [#resetCost].
  long costPerQuery() {
    return size == 0 ? 0 : spentNanos / size;
  }

  void resetCost() {
    spentNanos = 0;
  }

  /// Returns a view of the members' routing values.
  Set<List<SqlValue>> routingValues() {
    return members.keySet();
  }

  /// Returns the members with the given routing values.
  List<LiveQuery> withRoutingValues(List<SqlValue> routingValues) {
    return members.getOrDefault(routingValues, List.of());
  }

  List<LiveQuery> all() {
    return members.values().stream().flatMap(List::stream).toList();
  }
}
