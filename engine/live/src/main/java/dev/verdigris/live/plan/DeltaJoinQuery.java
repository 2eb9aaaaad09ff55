package dev.verdigris.live.plan;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Join;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Builds the query that finds which rows of a query block join with a written row of a table on
/// the right side of a `LEFT JOIN` or in a subquery.
///
/// The query uses only inner joins, so that SQLite can start at the written row. It may include
/// only conditions that hold for every combination of rows through which the written row affects
/// the result. It may omit any of them, in which case it returns a harmless superset.
/// `docs/internals/incremental-queries.md` gives the correctness argument.
final class DeltaJoinQuery {
  /// A candidate condition.
  ///
  /// @param block the index of the query block that the condition belongs to
  /// @param on the nullable item whose `ON` clause contains the condition; null if every row
  ///     satisfies it
  private record Term(Expression condition, int block, @Nullable FromItem on) {}

  private final List<QueryBlock> blocks;
  private final FromItem touched;
  private final TableOccurrence occurrence;
  private final Map<String, FromItem> included = new LinkedHashMap<>();
  private final List<Term> candidates = new ArrayList<>();
  private final List<Expression> accepted = new ArrayList<>();

  /// @param blocks the query blocks from the outermost to the one that contains the table
  /// @param links the conditions that connect each block to the next
  DeltaJoinQuery(
      List<QueryBlock> blocks,
      FromItem touched,
      TableOccurrence occurrence,
      List<Expression> links) {
    this.blocks = blocks;
    this.touched = touched;
    this.occurrence = occurrence;
    int last = blocks.size() - 1;
    links.forEach(link -> candidates.add(new Term(link, last, null)));
    for (int i = 0; i <= last; i++) {
      QueryBlock block = blocks.get(i);
      for (Expression condition : block.where()) {
        candidates.add(new Term(condition, i, null));
      }
      for (FromItem item : block.items()) {
        if (!item.nullable()) {
          if (i > 0) {
            included.put(item.alias(), item);
          }
          addCandidates(item, i, null);
        }
      }
    }
    include(touched, last);
  }

  /// @param outerDependencies the sources of the outermost block that determine which rows the
  ///     written row affects
  /// @param routingColumns see [TableDependency#routed]
  TableDependency toDependency(Set<String> outerDependencies, List<Expression> routingColumns) {
    QueryBlock top = blocks.getFirst();
    var anchors = new LinkedHashSet<FromItem>();
    outerDependencies.forEach(alias -> anchors(top, alias, anchors, new HashSet<>()));
    anchors.forEach(item -> included.put(item.alias(), item));
    acceptAll();
    Set<String> connected = connected();
    var key = new ArrayList<Expression>();
    for (FromItem anchor : anchors) {
      if (!connected.contains(anchor.alias())) {
        return new TableDependency(
            occurrence.table(), List.of(), buildLookup(List.of(), connected), null);
      }
      anchor.occurrences().forEach(one -> key.addAll(one.key()));
    }
    var routedKey = new ArrayList<>(routingColumns);
    routedKey.addAll(key);
    boolean reachesRoutingColumns =
        !routingColumns.isEmpty()
            && connected.containsAll(Terms.sources(routingColumns.toArray(Node[]::new)));
    return new TableDependency(
        occurrence.table(),
        key,
        buildLookup(key, connected),
        reachesRoutingColumns ? buildLookup(routedKey, connected) : null);
  }

  /// Collects the non-nullable items that determine which row a nullable item joins with.
  private static void anchors(QueryBlock top, String alias, Set<FromItem> into, Set<String> seen) {
    FromItem item = top.find(alias);
    if (item == null || !seen.add(alias)) {
      return;
    }
    if (item.source() instanceof Source.Function function) {
      Terms.sources(function).forEach(child -> anchors(top, child, into, seen));
    } else if (!item.nullable()) {
      into.add(item);
    }
    if (item.nullable()) {
      Terms.sources(item.on().toArray(Node[]::new))
          .forEach(child -> anchors(top, child, into, seen));
    }
  }

  private void include(FromItem item, int block) {
    if (included.put(item.alias(), item) == null && item.nullable()) {
      addCandidates(item, block, item);
    }
  }

  private void addCandidates(FromItem item, int block, @Nullable FromItem on) {
    item.on().forEach(condition -> candidates.add(new Term(condition, block, on)));
  }

  /// Accepts every usable condition, iterating to a fixed point. A condition can pull in a nullable
  /// item. That item's own conditions then become candidates, and other conditions may refer to it.
  private void acceptAll() {
    int before;
    do {
      before = included.size();
      List<Term> round = List.copyOf(candidates);
      candidates.clear();
      round.stream().filter(term -> !tryAccept(term)).forEach(candidates::add);
    } while (included.size() > before);
  }

  private boolean tryAccept(Term term) {
    if (Terms.hasSubquery(term.condition())) {
      return false;
    }
    Set<String> required = Terms.nullRejected(term.condition());
    var pulledIn = new LinkedHashMap<FromItem, Integer>();
    for (String alias : Terms.sources(term.condition())) {
      int block = blockOf(alias);
      FromItem item = block < 0 ? null : blocks.get(block).find(alias);
      if (item == null) {
        return false;
      }
      boolean own = term.on() != null && term.on().alias().equals(alias);
      if (item.nullable() && !own) {
        // The condition must reject a missing row; otherwise NULL-extended rows also qualify.
        if (term.on() == null && block == term.block() || !required.contains(alias)) {
          return false;
        }
        pulledIn.put(item, block);
      } else if (!included.containsKey(alias)) {
        return false;
      }
    }
    pulledIn.forEach(this::include);
    accepted.add(term.condition());
    return true;
  }

  private int blockOf(String alias) {
    return IntStream.range(0, blocks.size())
        .filter(i -> blocks.get(i).find(alias) != null)
        .findFirst()
        .orElse(-1);
  }

  /// Returns the sources that are reachable from the written row through equalities.
  private Set<String> connected() {
    var reached = new HashSet<String>();
    reached.add(touched.alias());
    boolean changed = true;
    while (changed) {
      changed = false;
      for (Expression condition : accepted) {
        Set<String> sources = Terms.sources(condition);
        if (Terms.isEquality(condition) && sources.stream().anyMatch(reached::contains)) {
          sources.removeIf(alias -> hasUnboundArguments(alias, reached));
          changed |= reached.addAll(sources);
        }
      }
      for (FromItem item : included.values()) {
        if (item.isFunction() && !hasUnboundArguments(item.alias(), reached)) {
          changed |= reached.add(item.alias());
        }
      }
    }
    return reached;
  }

  /// Returns whether the item is a table function whose arguments are not reachable yet.
  private boolean hasUnboundArguments(String alias, Set<String> reached) {
    FromItem item = included.get(alias);
    return item != null && item.isFunction() && !reached.containsAll(Terms.sources(item.source()));
  }

  private Select buildLookup(List<Expression> key, Set<String> connected) {
    var sources = new ArrayList<Source>();
    for (QueryBlock block : blocks) {
      for (FromItem item : block.items()) {
        if (included.containsKey(item.alias()) && connected.contains(item.alias())) {
          sources.add(item.source());
        }
      }
    }
    var conditions =
        new ArrayList<>(
            accepted.stream()
                .filter(condition -> connected.containsAll(Terms.sources(condition)))
                .toList());
    conditions.addAll(Terms.equalToParameters(occurrence.key(), 1));
    var from =
        new From(
            sources.getFirst(),
            sources.stream()
                .skip(1)
                .map(source -> new Join(Join.Kind.INNER, source, null))
                .toList(),
            Span.SYNTHETIC);
    return Terms.lookupQuery(key, new Select.Plain(List.of(), from, Terms.all(conditions)));
  }
}
