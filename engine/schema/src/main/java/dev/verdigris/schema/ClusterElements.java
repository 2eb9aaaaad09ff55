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

/// A point-in-time view of the cluster schema: the elements of each table, including dropped ones.
/// Tables and columns appear under their current names; see [Namespace#nameOf].
///
/// @param identities the identity of each table, by name
record ClusterElements(
    SortedMap<String, Map<SchemaElement.Id, ClusterTable.Stored>> byTable,
    Map<String, String> identities,
    ClusterNames naming) {
  /// Returns the identity of a table, or the one that it would be created with.
  String identity(String table) {
    String identity = identities.get(table);
    return identity != null ? identity : naming.tables().identityFor(table);
  }

  /// Returns the name by which messages refer to a table, which may have been dropped.
  String displayName(String table) {
    return isLive(table) ? table : naming.tables().requestedName(identity(table));
  }

  /// Returns the sorted names of all tables, including dropped ones.
  Set<String> tables() {
    return byTable.keySet();
  }

  /// Returns a table's elements, or an empty map if the cluster never had the table.
  Map<SchemaElement.Id, ClusterTable.Stored> of(String table) {
    return byTable.getOrDefault(table, Map.of());
  }

  /// Returns whether the table is defined and not dropped.
  boolean isLive(String table) {
    ClusterTable.Stored tableElement = of(table).get(SchemaElement.Id.TABLE);
    return tableElement != null && tableElement.element().definition() != null;
  }

  /// Returns whether the table should exist. If two live names differ only in case, the one that
  /// sorts first wins.
  boolean shouldExist(String table) {
    return isLive(table)
        && byTable.headMap(table).keySet().stream()
            .noneMatch(other -> Name.of(other).is(table) && isLive(other));
  }

  /// Returns the names of the table and its indexes.
  Stream<String> names(String table) {
    return Stream.concat(Stream.of(table), indexes(table));
  }

  Stream<String> indexes(String table) {
    return of(table).values().stream()
        .map(ClusterTable.Stored::element)
        .filter(
            element -> element.kind() == SchemaElement.Kind.INDEX && element.definition() != null)
        .map(SchemaElement::name);
  }

  /// Returns the table's index names that are taken by a table, or by an index of a table that
  /// sorts earlier.
  Set<String> takenIndexNames(String table) {
    return indexes(table)
        .filter(index ->
            tables().stream()
                .filter(this::isLive)
                .anyMatch(other ->
                    Name.of(index).is(other)
                        || other.compareTo(table) < 0
                            && indexes(other).anyMatch(Name.of(index)::is)))
        .collect(Collectors.toSet());
  }

  /// Returns the tables whose name, or one of whose index names, is also used by another table or
  /// index.
  Set<String> tablesWithNameClash() {
    var first = new HashMap<String, String>();
    var clashing = new HashSet<String>();
    tables().stream()
        .filter(this::isLive)
        .forEach(table ->
            names(table)
                .forEach(name -> {
                  String other = first.putIfAbsent(Name.of(name).folded(), table);
                  if (other != null) {
                    clashing.addAll(List.of(other, table));
                  }
                }));
    return clashing;
  }

  /// Returns the tables that this table references, whether or not they exist.
  List<Name> parents(String table) {
    return of(table).values().stream()
        .map(ClusterTable.Stored::element)
        .flatMap(element -> ForeignKeyRules.parents(element).stream())
        .toList();
  }

  boolean referencesAny(String table, Set<String> others) {
    return parents(table).stream().anyMatch(parent -> others.stream().anyMatch(parent::is));
  }
}
