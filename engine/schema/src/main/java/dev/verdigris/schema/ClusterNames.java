package dev.verdigris.schema;

import dev.verdigris.schema.SchemaElement.Kind;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.parser.Sql;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Translates the cluster schema between identities and names.
///
/// Stored elements use identities, both in their keys and in their SQL. A rename therefore changes
/// no element, and applies to the indexes and constraints that other nodes define concurrently.
/// The rest of this package works with the translated elements.
final class ClusterNames {
  /// The rows of the schema table that belong to one table, in terms of identities.
  ///
  /// @param renames the latest names of the table and its columns
  /// @param pastNames the names that renames have given them, oldest first. Release 0.7.0 keeps none
  /// @param retired the table or columns that were dropped for good
  /// @param removals how often clients have dropped an element by name, by the copy of the rebuild
  ///     that preceded that. Only an index can be dropped more than once
  record Rows(
      Map<SchemaElement.Id, Row> elements,
      Map<SchemaElement.Id, String> renames,
      Map<SchemaElement.Id, List<String>> pastNames,
      Set<SchemaElement.Id> retired,
      Map<SchemaElement.Id, Map<String, Long>> removals) {
    Rows() {
      this(
          new LinkedHashMap<>(),
          new HashMap<>(),
          new HashMap<>(),
          new HashSet<>(),
          new HashMap<>());
    }

    /// Returns the known names of the table or a column, from the initial to the latest one.
    List<String> namesOf(SchemaElement.Id id, String initialName) {
      var names = new ArrayList<>(List.of(initialName));
      names.addAll(pastNames.getOrDefault(id, List.of()));
      String latest = renames.getOrDefault(id, initialName);
      if (!latest.equals(names.getLast())) {
        names.add(latest);
      }
      return names;
    }

    /// Returns how often clients have dropped an element after any of some rebuilds.
    long removalsAfter(SchemaElement.Id id, Predicate<String> isCopy) {
      return removals.getOrDefault(id, Map.of()).entrySet().stream()
          .filter(entry -> isCopy.test(entry.getKey()))
          .mapToLong(Map.Entry::getValue)
          .sum();
    }

    /// Returns the definition that is in effect. Retirement overrides concurrent definitions.
    @Nullable String definition(SchemaElement.Id id) {
      Row row = elements.get(id);
      return row == null || retired.contains(id) || retired.contains(SchemaElement.Id.TABLE)
          ? null
          : row.element().definition();
    }

    /// Retires a table or column whose drop may not have arrived. Its definitions then count as
    /// replaced by that drop, so that they are not reported as overruled.
    void retireInAdvance(SchemaElement.Id dropped) {
      if (!retired.add(dropped)) {
        return;
      }
      elements.replaceAll((id, row) -> {
        var past = new ArrayList<>(row.past());
        String definition = row.element().definition();
        if (definition != null && (dropped.kind() == Kind.TABLE || id.equals(dropped))) {
          past.add(definition);
        }
        return new Row(row.element(), past);
      });
    }

    /// Returns whether no column was renamed, retired or created again, so that names equal identities.
    private boolean arePlain() {
      return renames.isEmpty()
          && retired.isEmpty()
          && elements.keySet().stream()
              .allMatch(
                  id -> new Namespace.Entry(id.name(), null, List.of(), true, false).isPlain());
    }

    /// Returns the identities of the columns. Of those with one name, its likely last holder is first.
    List<String> columnsLatestFirst() {
      return elements.values().stream()
          .map(Row::element)
          .filter(element -> element.kind() == Kind.COLUMN)
          .sorted(
              Comparator.comparing((SchemaElement column) -> !retired.contains(column.id()))
                  .thenComparing(column -> renames.containsKey(column.id()))
                  .thenComparingInt(column -> column.name().length())
                  .thenComparing(SchemaElement::name)
                  .reversed())
          .map(SchemaElement::name)
          .toList();
    }

    /// Returns the identities of the columns. Those with one initial name are in the order of their creation.
    List<String> columnsOldestFirst() {
      return ids().stream()
          .filter(id -> id.kind() == Kind.COLUMN)
          .map(SchemaElement.Id::name)
          .sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
          .toList();
    }

    private Set<SchemaElement.Id> ids() {
      var ids = new HashSet<>(elements.keySet());
      ids.addAll(renames.keySet());
      ids.addAll(retired);
      return ids;
    }
  }

  /// An element as it is stored.
  ///
  /// @param past the replaced definitions, oldest first
  record Row(SchemaElement element, List<String> past) {}

  private final SortedMap<String, Rows> rows;
  private final Namespace tables;
  private final Map<String, Namespace> columns = new HashMap<>();

  /// @param rows the rows by table identity
  ClusterNames(SortedMap<String, Rows> rows) {
    this.rows = rows;
    var entries = new ArrayList<Namespace.Entry>();
    rows.forEach((identity, table) -> {
      if (table.ids().contains(SchemaElement.Id.TABLE)) {
        entries.add(
            entry(
                table,
                SchemaElement.Id.TABLE,
                identity,
                table.definition(SchemaElement.Id.TABLE) != null));
      }
    });
    this.tables = new Namespace(entries);
  }

  private static Namespace.Entry entry(
      Rows table, SchemaElement.Id id, String identity, boolean isLive) {
    return new Namespace.Entry(
        identity,
        table.renames().get(id),
        table.pastNames().getOrDefault(id, List.of()),
        isLive,
        table.retired().contains(id));
  }

  /// Returns the tables that any row mentions, even if their definitions have not arrived.
  Set<String> tableIdentities() {
    return rows.keySet();
  }

  Namespace tables() {
    return tables;
  }

  Namespace columns(String tableIdentity) {
    return columns.computeIfAbsent(
        tableIdentity,
        _ -> {
          Rows table = rows(tableIdentity);
          Set<String> keys = keys(table.definition(SchemaElement.Id.TABLE));
          var entries = new ArrayList<Namespace.Entry>();
          keys.forEach(
              key -> entries.add(entry(table, new SchemaElement.Id(Kind.COLUMN, key), key, true)));
          for (SchemaElement.Id id : table.ids()) {
            if (id.kind() == Kind.COLUMN && !keys.contains(id.name())) {
              // An empty definition belongs to a key column. It is dropped if another key has won.
              String definition = table.definition(id);
              boolean isLive = definition != null && (!definition.isEmpty() || keys.isEmpty());
              entries.add(entry(table, id, id.name(), isLive));
            }
          }
          return new Namespace(entries);
        });
  }

  /// Returns the key columns of a table definition, which defines no others.
  private static Set<String> keys(@Nullable String definition) {
    try {
      return definition != null && Sql.parse(definition) instanceof CreateTable table
          ? table.columns().stream().map(key -> key.name().text()).collect(Collectors.toSet())
          : Set.of();
    } catch (MalformedSqlException _) {
      return Set.of(); // reported when the table is composed
    }
  }

  Rows rows(String tableIdentity) {
    Rows table = rows.get(tableIdentity);
    return table == null ? new Rows() : table;
  }

  /// Translates all elements to names.
  ClusterElements elements() {
    var byTable = new TreeMap<String, Map<SchemaElement.Id, ClusterTable.Stored>>();
    var identities = new HashMap<String, String>();
    rows.forEach((identity, table) -> {
      String name = tables.nameOf(identity);
      boolean isPlain = name.equals(identity) && table.arePlain();
      var elements = new LinkedHashMap<SchemaElement.Id, ClusterTable.Stored>();
      table
          .elements()
          .forEach((id, row) -> {
            SchemaElement stored = row.element().withDefinition(table.definition(id));
            SchemaElement named = isPlain && !stored.mayHaveForeignKey() ? stored : toNames(stored);
            elements.put(named.id(), new ClusterTable.Stored(named, stored, row.past()));
          });
      byTable.put(name, elements);
      identities.put(name, identity);
    });
    return new ClusterElements(byTable, identities, this);
  }

  SchemaElement toNames(SchemaElement stored) {
    Namespace own = columns(stored.table());
    var rewriter =
        new DefinitionRewriter(
            tables::toName,
            own::toColumnName,
            (parent, key) -> columns(tables.resolve(parent)).toName(key));
    return new SchemaElement(
        tables.nameOf(stored.table()),
        stored.kind(),
        stored.kind() == Kind.COLUMN ? own.nameOf(stored.name()) : stored.name(),
        stored.position(),
        rewriter.rewrite(stored.kind(), stored.definition()));
  }

  /// Translates a definition to identities. Tables and columns that are not live get new ones.
  SchemaElement toIdentities(SchemaElement named) {
    String table = tables.identityFor(named.table());
    Namespace own = columns(table);
    var rewriter =
        new DefinitionRewriter(
            tables::toIdentity,
            own::toIdentity,
            (parent, key) -> columns(tables.resolve(tables.toIdentity(parent))).toIdentity(key));
    return new SchemaElement(
        table,
        named.kind(),
        named.kind() == Kind.COLUMN ? own.identityFor(named.name()) : named.name(),
        named.position(),
        rewriter.rewrite(named.kind(), named.definition()));
  }

  /// Describes the names that a table and its columns did not get because of concurrent DDL.
  List<String> describeDisplaced(String tableIdentity) {
    var descriptions = new ArrayList<String>();
    String table = tables.nameOf(tableIdentity);
    if (tables.displaced().containsKey(tableIdentity)) {
      descriptions.add(
          table + ": the name " + tables.requestedName(tableIdentity) + " went to another table");
    }
    Namespace own = columns(tableIdentity);
    own.displaced()
        .forEach((identity, column) ->
            descriptions.add(
                table
                    + "."
                    + column
                    + ": the name "
                    + own.requestedName(identity)
                    + " went to another column"));
    return descriptions;
  }
}
