package dev.verdigris.schema;

import dev.verdigris.sql.Name;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What the cluster says of its tables at one moment: the parts of each, dropped ones too.
record ClusterParts(SortedMap<String, Map<SchemaElement.Id, ClusterTable.Stored>> byTable) {
  private static final SchemaElement.Id HEAD = new SchemaElement.Id(SchemaElement.Kind.TABLE, "");

  /// Those that were dropped too, by name.
  Set<String> tables() {
    return byTable.keySet();
  }

  /// None if the cluster has never had the table.
  Map<SchemaElement.Id, ClusterTable.Stored> of(String table) {
    return byTable.getOrDefault(table, Map.of());
  }

  /// Whether the table is not dropped.
  boolean isLive(String table) {
    ClusterTable.Stored head = of(table).get(HEAD);
    return head != null && head.part().definition() != null;
  }

  /// Whether there is to be such a table: of two whose names differ only by capitals, there is
  /// the first.
  boolean isWanted(String table) {
    return isLive(table)
        && byTable.headMap(table).keySet().stream()
            .noneMatch(other -> Name.of(other).is(table) && isLive(other));
  }

  /// The names that the table and its indexes are to have.
  Stream<String> names(String table) {
    return Stream.concat(Stream.of(table), indexes(table));
  }

  Stream<String> indexes(String table) {
    return of(table).values().stream()
        .map(ClusterTable.Stored::part)
        .filter(part -> part.kind() == SchemaElement.Kind.INDEX && part.definition() != null)
        .map(SchemaElement::name);
  }

  /// Names of a table's indexes that another table has, or an index of one that comes first.
  Set<String> namesOfOthers(String table) {
    return indexes(table)
        .filter(
            index ->
                tables().stream()
                    .filter(this::isLive)
                    .anyMatch(
                        other ->
                            Name.of(index).is(other)
                                || other.compareTo(table) < 0
                                    && indexes(other).anyMatch(Name.of(index)::is)))
        .collect(Collectors.toSet());
  }

  /// The tables that have a name, of their own or of an index, which another has as well.
  Set<String> rivals() {
    var first = new HashMap<String, String>();
    var rivals = new HashSet<String>();
    tables().stream()
        .filter(this::isLive)
        .forEach(
            table ->
                names(table)
                    .forEach(
                        name -> {
                          String other = first.putIfAbsent(Name.of(name).folded(), table);
                          if (other != null) {
                            rivals.addAll(List.of(other, table));
                          }
                        }));
    return rivals;
  }

  /// The tables to which one refers, whether they are there or not.
  List<Name> parents(String table) {
    return of(table).values().stream()
        .map(ClusterTable.Stored::part)
        .flatMap(part -> ReferenceRules.parents(part).stream())
        .toList();
  }

  boolean refersToAny(String table, Set<String> others) {
    return parents(table).stream().anyMatch(parent -> others.stream().anyMatch(parent::is));
  }
}
