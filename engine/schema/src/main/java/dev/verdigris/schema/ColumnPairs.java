package dev.verdigris.schema;

import dev.verdigris.crr.tables.Identities;
import dev.verdigris.schema.TableLineage.Copy;
import dev.verdigris.sql.Name;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.ToLongBiFunction;

/// Finds the heir's identity of each column of a [split table][Split]. A column of the heir may have
/// been dropped since.
final class ColumnPairs {
  private final Split split;
  private final ClusterNames naming;
  private final ClusterNames.Rows from;
  private final ClusterNames.Rows to;
  private final Map<String, String> pairs = new TreeMap<>();

  private ColumnPairs(Split split, ClusterNames naming) {
    this.split = split;
    this.naming = naming;
    this.from = naming.rows(split.dropped());
    this.to = naming.rows(split.heir());
  }

  /// Returns the identities in the heir, by the identities in the dropped table.
  static Map<String, String> of(Split split, ClusterNames naming) {
    var columns = new ColumnPairs(split, naming);
    Split.Base base = split.base();
    if (base == null) {
      columns.pairByNames();
    } else {
      columns.pairByBase(base);
    }
    return columns.pairs;
  }

  /// Pairs the columns that had one name after the rebuild, and those that were added under one name since.
  private void pairByBase(Split.Base base) {
    List<String> sources = columnsSince(base.ofDropped(), from, split::removalsFromDropped);
    List<String> targets = columnsSince(base.ofHeir(), to, split::removalsFromHeir);
    pair(
        sources,
        targets,
        (source, target) ->
            Name.of(base.ofDropped().nameOf(source)).is(base.ofHeir().nameOf(target)));
    // A client may have renamed a column of the copy before that replaced the table.
    pair(sources, targets, this::haveSharedAName);
  }

  /// Returns the columns that a table had after a rebuild, followed by those that it has got since.
  private List<String> columnsSince(
      Copy rebuild,
      ClusterNames.Rows table,
      ToLongBiFunction<SchemaElement.Id, ClusterNames> removals) {
    return table.columnsOldestFirst().stream()
        .filter(column ->
            rebuild.has(column)
                || rebuild.isTableItself()
                || !table.retired().contains(SchemaElement.Id.column(column))
                || removals.applyAsLong(SchemaElement.Id.column(column), naming) > 0)
        .sorted(Comparator.comparing(column -> !rebuild.has(column)))
        .toList();
  }

  /// Pairs the columns of a table whose rebuild release 0.7.0 has run, which kept no record of them.
  /// Where a name was reused, the columns that have had the same first rename are paired first, and then those
  /// with the fewest possible partners.
  private void pairByNames() {
    List<String> sources =
        from.columnsOldestFirst().stream().filter(source -> !isOverridden(source)).toList();
    List<String> targets = to.columnsOldestFirst();
    pair(sources, targets, this::haveSameFirstRename);
    Function<String, List<String>> partners =
        source ->
            targets.stream()
                .filter(target -> haveSharedAName(source, target))
                .sorted(Comparator.comparing(target -> !target.equals(source)))
                .toList();
    sources.stream()
        .sorted(
            Comparator.comparingInt((String source) -> partners.apply(source).size())
                .thenComparing(source -> !targets.contains(source)))
        .forEach(source -> pair(List.of(source), partners.apply(source), (_, _) -> true));
  }

  /// Returns whether an earlier release has dropped a column, whose name another one has had since.
  private boolean isOverridden(String column) {
    String name = namesOf(from, column).getLast();
    return !from.removals().containsKey(SchemaElement.Id.column(column))
        && from.retired().contains(SchemaElement.Id.column(column))
        && from.columnsLatestFirst().stream()
            .filter(other -> !from.removals().containsKey(SchemaElement.Id.column(other)))
            .takeWhile(other -> !other.equals(column))
            .anyMatch(other -> namesOf(from, other).getLast().equals(name));
  }

  private boolean haveSharedAName(String source, String target) {
    return !Collections.disjoint(namesOf(from, source), namesOf(to, target));
  }

  private boolean haveSameFirstRename(String source, String target) {
    List<String> ofSource = namesOf(from, source);
    return ofSource.size() > 1
        && Collections.indexOfSubList(namesOf(to, target), ofSource.subList(0, 2)) == 0;
  }

  private static List<String> namesOf(ClusterNames.Rows table, String column) {
    return table.namesOf(SchemaElement.Id.column(column), Identities.initialName(column));
  }

  private void pair(
      List<String> sources, List<String> targets, BiPredicate<String, String> isSame) {
    for (String source : sources) {
      targets.stream()
          .filter(target -> !pairs.containsValue(target) && isSame.test(source, target))
          .findFirst()
          .ifPresent(target -> pairs.putIfAbsent(source, target));
    }
  }
}
