package dev.verdigris.live;

import dev.verdigris.live.plan.KeyRange;
import dev.verdigris.live.plan.Plan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The shapes that live queries have, by plan and by the tables they read. The live thread's.
final class Shapes {
  private final Map<Plan, QueryTemplate> byPlan = new HashMap<>();
  private final Map<String, List<Reading>> byTable = new HashMap<>();

  /// @param range of the table's keys that matter to the shape
  private record Reading(QueryTemplate shape, KeyRange range) {}

  /// The shape with this plan, which is made if there is none.
  QueryTemplate of(Plan plan) {
    QueryTemplate known = byPlan.get(plan);
    if (known != null) {
      return known;
    }
    var made = new QueryTemplate(plan);
    byPlan.put(plan, made);
    plan.touched()
        .forEach(
            (table, probes) ->
                byTable
                    .computeIfAbsent(table, _ -> new ArrayList<>())
                    .add(new Reading(made, KeyRange.ofProbes(probes))));
    return made;
  }

  /// Those that rows of a table with such keys may matter to.
  List<QueryTemplate> reading(String table, KeyRange keys) {
    var found = new ArrayList<QueryTemplate>();
    for (Reading one : byTable.getOrDefault(table, List.of())) {
      if (one.range().mayHoldAnyOf(keys)) {
        found.add(one.shape());
      }
    }
    return found;
  }

  void remove(QueryTemplate shape) {
    byPlan.remove(shape.plan(), shape);
    for (String table : shape.plan().touched().keySet()) {
      List<Reading> reading = byTable.get(table);
      if (reading != null && reading.removeIf(one -> one.shape() == shape) && reading.isEmpty()) {
        byTable.remove(table);
      }
    }
  }

  void clear() {
    byPlan.clear();
    byTable.clear();
  }

  Collection<QueryTemplate> all() {
    return byPlan.values();
  }
}
