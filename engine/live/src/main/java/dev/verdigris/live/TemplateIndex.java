package dev.verdigris.live;

import dev.verdigris.live.plan.KeyRange;
import dev.verdigris.live.plan.Plan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Indexes query templates by plan and by the tables they read. Guarded by the engine's lock.
final class TemplateIndex {
  private final Map<Plan, QueryTemplate> byPlan = new HashMap<>();
  private final Map<String, List<TableUse>> byTable = new HashMap<>();

  /// @param range the range of the table's keys that can affect the template
  private record TableUse(QueryTemplate template, KeyRange range) {}

  /// Returns the template with this plan, creating it if it does not exist.
  ///
  /// @param isBounded computes [QueryTemplate#isBounded] for a new template
  QueryTemplate getOrCreate(Plan plan, Predicate<Plan> isBounded) {
    QueryTemplate existing = byPlan.get(plan);
    if (existing != null) {
      return existing;
    }
    var created = new QueryTemplate(plan, isBounded.test(plan));
    byPlan.put(plan, created);
    plan.tableProbes()
        .forEach((table, probes) ->
            byTable
                .computeIfAbsent(table, _ -> new ArrayList<>())
                .add(new TableUse(created, KeyRange.ofProbes(probes))));
    return created;
  }

  /// Returns the templates that rows of a table in the given key range may affect.
  List<QueryTemplate> affectedBy(String table, KeyRange keys) {
    var found = new ArrayList<QueryTemplate>();
    for (TableUse use : byTable.getOrDefault(table, List.of())) {
      if (use.range().overlaps(keys)) {
        found.add(use.template());
      }
    }
    return found;
  }

  /// Returns the number of templates that read a table.
  int countReading(String table) {
    return byTable.getOrDefault(table, List.of()).size();
  }

  void remove(QueryTemplate template) {
    byPlan.remove(template.plan(), template);
    for (String table : template.plan().tableProbes().keySet()) {
      List<TableUse> uses = byTable.get(table);
      if (uses != null && uses.removeIf(use -> use.template() == template) && uses.isEmpty()) {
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
