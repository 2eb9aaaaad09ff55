package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.Renames;
import dev.verdigris.crr.tables.Identities;
import dev.verdigris.crr.tables.NameMap;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.schema.SchemaException.Code;
import dev.verdigris.sql.Name;
import dev.verdigris.sqlite.SqliteException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives the local tables and columns the names that the cluster schema has for their identities.
final class LocalNames {
  private final Engine engine;
  private final Renames renames;
  private final Predicate<String> isFileDefined;

  LocalNames(Engine engine, Predicate<String> isFileDefined) {
    this.engine = engine;
    this.renames = new Renames(engine.sql(), engine.tables());
    this.isFileDefined = isFileDefined;
  }

  /// Returns the name that a table of the cluster schema has in this database.
  String localName(String table, ClusterElements elements) {
    return engine.tables().identities().tables().nameOf(elements.identity(table));
  }

  /// Returns whether a table and its columns have the names that the cluster schema has for them.
  boolean areCurrent(String table, ClusterElements elements) {
    NameMap columns = engine.tables().identities().columns(elements.identity(table));
    return localName(table, elements).equals(table)
        && elements.of(table).values().stream()
            .filter(stored -> stored.element().kind() == SchemaElement.Kind.COLUMN)
            .filter(stored -> stored.element().definition() != null)
            .allMatch(
                stored -> columns.nameOf(stored.row().name()).equals(stored.element().name()));
  }

  /// Renames tables at once, so that they can swap names. Those that cannot be renamed are skipped.
  ///
  /// @return the new names of the tables that were renamed
  /// @throws SchemaException if SQLite rejects a rename. The caller must roll back its effects
  List<String> nameTables(Collection<String> tables, ClusterElements elements) {
    var desired = new TreeMap<String, String>();
    tables.stream()
        .filter(table -> !localName(table, elements).equals(table))
        .forEach(table -> desired.put(elements.identity(table), table));
    boolean isShrinking = true;
    while (isShrinking) { // a table that keeps its name may block another
      Set<String> moving = Set.copyOf(desired.keySet());
      isShrinking = desired.values().removeIf(table -> obstacle(table, elements, moving) != null);
    }
    if (desired.isEmpty()) {
      return List.of();
    }
    dropIndexesNamed(desired.values(), elements);
    return explainingFailure(
        "table '" + String.join("', '", desired.values()) + "' cannot get its name",
        () -> renames.nameTables(desired));
  }

  /// Returns why a table cannot get its name, or null if it can.
  ///
  /// @param moving the identities of the tables that give up their local names
  private @Nullable String obstacle(String table, ClusterElements elements, Set<String> moving) {
    String current = localName(table, elements);
    boolean isPresent = engine.tables().find(current) != null;
    if (isPresent && isFileDefined.test(current)) {
      return "a schema file of this node defines it as '" + current + "'; remove it from the file";
    }
    for (ReplicatedTable other : engine.tables().present()) {
      if (Name.of(table).is(other.name())) {
        return moving.contains(other.identity())
            ? null
            : "another replicated table has that name on this node; rename one of the two";
      }
    }
    return isPresent
            && ParsedSchema.names(engine.sql().connection()).contains(Name.folded(table))
            && indexesNamed(List.of(table), elements).isEmpty()
        ? "it is named '"
            + current
            + "' on this node, where a local table, view or index has the"
            + " new name; drop or rename that object"
        : null;
  }

  /// A table wins a name over an index of the cluster schema.
  private void dropIndexesNamed(Collection<String> names, ClusterElements elements) {
    indexesNamed(names, elements)
        .forEach((index, table) -> SchemaChange.dropIndexes(engine, table, List.of(index)));
  }

  /// Returns the indexes of cluster tables that have one of these names, with their tables.
  private Map<String, String> indexesNamed(Collection<String> names, ClusterElements elements) {
    var found = new TreeMap<String, String>();
    ParsedSchema.indexes(engine.sql().connection())
        .forEach((name, indexes) -> {
          ReplicatedTable table = engine.tables().find(name);
          if (table != null
              && !isFileDefined.test(name)
              && elements.naming().tables().isLive(table.identity())) {
            indexes.keySet().stream()
                .filter(index -> names.stream().anyMatch(Name.of(index)::is))
                .forEach(index -> found.put(index, name));
          }
        });
    return found;
  }

  /// Names one table, or reserves the name if the table is yet to be created.
  ///
  /// @return whether the table was renamed
  /// @throws SchemaException if that is impossible. The caller must roll back its effects
  boolean nameTable(String table, ClusterElements elements) {
    boolean isRenamed = !nameTables(List.of(table), elements).isEmpty();
    if (!localName(table, elements).equals(table)) {
      throw new SchemaException(
          Code.TABLE_DIFFERS,
          "table '"
              + table
              + "' cannot get its name: "
              + obstacle(table, elements, Set.of(elements.identity(table))));
    }
    return isRenamed;
  }

  /// Names a table's columns, or reserves the names of those that are yet to be added.
  ///
  /// @return whether a column was renamed
  /// @throws SchemaException if that is impossible. The caller must roll back its effects
  boolean nameColumns(String table, Collection<String> columns, ClusterElements elements) {
    String identity = elements.identity(table);
    Namespace namespace = elements.naming().columns(identity);
    var desired = new HashMap<String, String>();
    columns.forEach(column -> desired.put(namespace.identityFor(column), column));
    return explainingFailure(
        "a column of table '" + table + "' cannot be renamed",
        () -> renames.nameColumns(identity, desired));
  }

  /// Frees the names of a table that was dropped, so that schema files can use them.
  void release(String identity) {
    renames.nameColumns(identity, Map.of());
    renames.nameTables(Map.of());
  }

  private static <T> T explainingFailure(String what, Supplier<T> renames) {
    try {
      return renames.get();
    } catch (SqliteException e) {
      if (e.isFatal() || e.isInterrupted()) {
        throw e;
      }
      throw new SchemaException(
          Code.TRIGGER_BREAKS,
          what
              + ": "
              + e.message()
              + "; drop that view or trigger on this node, and recreate it"
              + " after the rename");
    }
  }

  /// Rejects a change to a table whose names this node could not update, because the change would
  /// be applied to other tables or columns than the client sees.
  void requireCurrent(ParsedSchema.Table local, ClusterElements elements) {
    Identities identities = engine.tables().identities();
    String identity = identities.tables().identityOf(local.name());
    Namespace tables = elements.naming().tables();
    Namespace columns = elements.naming().columns(identity);
    if (isOutdated(local.name(), identities.tables(), tables)
        || local.columns().keySet().stream()
            .anyMatch(column -> isOutdated(column, identities.columns(identity), columns))) {
      throw new SchemaException(
          Code.TABLE_DIFFERS,
          "another node has renamed or replaced table '"
              + local.name()
              + "' or one of its columns,"
              + " and this node could not apply that; `verdigris db schema` shows the reason under"
              + " unlike_cluster");
    }
  }

  private static boolean isOutdated(String name, NameMap local, Namespace cluster) {
    String identity = local.identityOf(name);
    return cluster.isLive(identity)
        ? !cluster.nameOf(identity).equals(name)
        : cluster.isLive(cluster.identityFor(name));
  }

  /// Rejects a table from a schema file that uses a name whose identity is another. Nodes that
  /// create the table from the file would not share its rows.
  static void requireOwnIdentities(
      Identities identities, ParsedSchema.Table table, @Nullable SourceLocation location) {
    NameMap columns = identities.columns(table.name());
    if (!identities.tables().isOwnIdentity(table.name())
        || !table.columns().keySet().stream().allMatch(columns::isOwnIdentity)) {
      throw new SchemaException(Code.TABLE_DIFFERS, describeFileMismatch(table.name()), location);
    }
  }

  static String describeFileMismatch(String table) {
    return "a schema file cannot define table '"
        + table
        + "', because DDL has renamed or recreated"
        + " it or one of its columns; keep managing it with DDL, or define a table with another"
        + " name and copy the rows";
  }
}
