package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.DatabaseFormat;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.HiddenKey;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Connection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Composes table definitions from the cluster schema and applies them to the local database. It is
/// used both for a client's DDL and for changes merged from peers.
final class TableMaterializer {
  /// The origin that messages give for statements from the cluster schema.
  static final String ORIGIN = "the cluster's schema";

  /// The tables whose definition could not be applied on this node, with the reason.
  private final SortedMap<String, String> failures = new TreeMap<>();

  /// Caches composed tables, which one statement requests several times.
  private final Map<CompositionKey, Optional<TableDecomposer.Composed>> compositions =
      new HashMap<>();

  private final Map<TableDecomposer.Composed, ParsedSchema.Table> parsedTables = new HashMap<>();
  private final Engine engine;
  private final Connection connection;
  private final ClusterTable schemaTable;
  private final Predicate<String> isFileDefined;
  private final LocalNames localNames;
  private final Set<String> withRenamedColumns = new HashSet<>();

  TableMaterializer(Engine engine, ClusterTable schemaTable, Predicate<String> isFileDefined) {
    this.engine = engine;
    this.connection = engine.sql().connection();
    this.schemaTable = schemaTable;
    this.isFileDefined = isFileDefined;
    this.localNames = new LocalNames(engine, isFileDefined);
  }

  LocalNames localNames() {
    return localNames;
  }

  /// Returns the tables in which this instance has renamed columns.
  Set<String> withRenamedColumns() {
    return Set.copyOf(withRenamedColumns);
  }

  /// Returns the live map of tables that could not be changed, which the caller may update.
  SortedMap<String, String> failures() {
    return failures;
  }

  void loadFailures(
      Map<String, Map<SchemaElement.Id, ClusterTable.Applied>> applied, ClusterElements cluster) {
    applied.forEach((identity, elements) ->
        elements
            .values()
            .forEach(element -> {
              String reason = element.failure();
              if (reason != null) {
                failures.put(cluster.naming().tables().nameOf(identity), reason);
              }
            }));
  }

  /// Creates, renames, alters or drops a local table to match the cluster schema.
  ///
  /// @return whether anything changed
  /// @throws SchemaException if that is impossible. The caller must roll back its effects
  boolean materialize(String table, ClusterElements elements) {
    TableDecomposer.Composed desired = compose(table, elements);
    if (desired == null) {
      return drop(table, elements);
    }
    var definition = (CreateTable) Sql.parse(desired.statements().getFirst());
    if (!HiddenKey.declaredKey(definition).isEmpty()) {
      DatabaseFormat.Feature.EXTENDED_METADATA.markUsed(engine.sql());
    }
    List<String> columns =
        definition.columns().stream().map(column -> column.name().text()).toList();
    boolean changed = localNames.nameTable(table, elements);
    if (localNames.nameColumns(table, columns, elements)) {
      withRenamedColumns.add(table);
      changed = true;
    }
    changed |=
        SchemaChange.applyClusterTable(
            engine,
            SchemaText.all(ORIGIN, omitUnresolvedForeignKeys(desired.statements(), elements)));
    localNames.nameColumns(table, columns, elements); // frees the names of dropped columns
    return changed;
  }

  private boolean drop(String table, ClusterElements elements) {
    String name = localNames.localName(table, elements);
    boolean exists = engine.tables().find(name) != null && !isFileDefined.test(name);
    if (exists) {
      SchemaChange.drop(engine, name);
      localNames.release(elements.identity(table));
    }
    return exists;
  }

  /// Drops other tables' indexes whose names this table or its indexes need. They are due to be
  /// dropped anyway, but their tables may be processed later.
  void dropClashingIndexes(String table, ClusterElements elements) {
    if (!elements.shouldExist(table)) {
      return;
    }
    for (String other : elements.tables()) {
      if (other.equals(table) || isFileDefined.test(other)) {
        continue;
      }
      List<String> clashing =
          elements.of(other).keySet().stream()
              .filter(element -> element.kind() == SchemaElement.Kind.INDEX)
              .map(SchemaElement.Id::name)
              .filter(index -> elements.names(table).anyMatch(Name.of(index)::is))
              .filter(index -> !hasIndex(other, index, elements))
              .toList();
      if (!clashing.isEmpty()) {
        SchemaChange.dropIndexes(engine, other, clashing);
      }
    }
  }

  boolean hasIndex(String table, String index, ClusterElements elements) {
    TableDecomposer.Composed desired = compose(table, elements);
    return desired != null && parse(desired).indexes().containsKey(index);
  }

  /// Composes a table, or returns null if it should not exist. If two indexes share a name, the one
  /// whose table sorts first wins. A table wins over an index of the same name.
  TableDecomposer.@Nullable Composed compose(String table, ClusterElements elements) {
    if (!elements.shouldExist(table)) {
      return null;
    }
    Set<String> taken = elements.takenIndexNames(table);
    var key =
        new CompositionKey(
            elements.of(table).values().stream().map(ClusterTable.Stored::element).toList(), taken);
    Optional<TableDecomposer.Composed> known = compositions.get(key);
    if (known == null) {
      known =
          Optional.ofNullable(
              TableDecomposer.compose(key.elements(), index -> !taken.contains(index)));
      compositions.put(key, known);
    }
    return known.orElse(null);
  }

  /// The inputs that determine a composed table.
  ///
  /// @param taken its index names that belong to a table or to another table's index
  private record CompositionKey(List<SchemaElement> elements, Set<String> taken) {}

  /// Omits, on all nodes, each foreign key until a suitable parent table exists. Otherwise SQLite
  /// would reject every write to the child.
  private List<String> omitUnresolvedForeignKeys(
      List<String> statements, ClusterElements elements) {
    var table = (CreateTable) Sql.parse(statements.getFirst());
    if (ForeignKeyRules.parents(table).isEmpty()) {
      return statements;
    }
    var adjusted = new ArrayList<>(statements);
    adjusted.set(
        0,
        ForeignKeyRules.withSupportedForeignKeys(table, parent -> parent(parent, elements)).sql());
    return adjusted;
  }

  /// Resolves a parent table. It returns the local definition if the table comes from schema files
  /// or could not be changed, and the cluster's definition otherwise.
  ParsedSchema.@Nullable Table parent(Name name, ClusterElements elements) {
    String fileTable =
        engine.tables().present().stream()
            .map(ReplicatedTable::name)
            .filter(table ->
                name.is(table)
                    && !Names.isInternal(table)
                    && (isFileDefined.test(table) || !elements.tables().contains(table)))
            .findFirst()
            .orElse(null);
    if (fileTable != null) {
      return localDefinition(fileTable);
    }
    ParsedSchema.Table desired = clusterDefinition(name, elements);
    return desired == null || !failures.containsKey(desired.name())
        ? desired
        : engine.tables().find(desired.name()) == null ? null : localDefinition(desired.name());
  }

  ParsedSchema.@Nullable Table localDefinition(String table) {
    return ParsedSchema.of(connection, table::equals).tables().get(table);
  }

  private ParsedSchema.@Nullable Table clusterDefinition(Name name, ClusterElements elements) {
    return elements.tables().stream()
        .filter(name::is)
        .map(table -> {
          TableDecomposer.Composed desired = compose(table, elements);
          return desired == null ? null : parse(desired);
        })
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  ParsedSchema.Table parse(TableDecomposer.Composed composed) {
    return parsedTables.computeIfAbsent(
        composed,
        desired ->
            SchemaBuilder.build(SchemaText.all(ORIGIN, desired.statements()))
                .schema()
                .tables()
                .values()
                .iterator()
                .next());
  }

  /// Records the definitions that were applied to a table.
  ///
  /// @param before the previous record, in terms of identities
  /// @return the definitions that were overruled
  List<String> recordApplied(
      String table,
      ClusterElements elements,
      @Nullable Map<SchemaElement.Id, ClusterTable.Applied> before,
      @Nullable String failure) {
    var overruled = new ArrayList<String>();
    schemaTable.clearApplied(elements.identity(table));
    for (ClusterTable.Stored stored : elements.of(table).values()) {
      SchemaElement element = stored.row();
      ClusterTable.Applied previous = before == null ? null : before.get(element.id());
      String lost = previous == null ? null : previous.overruled();
      if (previous != null && !Objects.equals(previous.definition(), element.definition())) {
        boolean isKnown =
            previous.definition() == null || stored.past().contains(previous.definition());
        lost =
            isKnown
                ? null
                : elements
                    .naming()
                    .toNames(element.withDefinition(previous.definition()))
                    .definition();
        if (lost != null) {
          overruled.add(
              "table "
                  + elements.displayName(table)
                  + ": "
                  + lost
                  + " became "
                  + (element.definition() == null ? "nothing" : stored.element().definition()));
        }
      }
      schemaTable.saveApplied(
          element, lost, element.kind() == SchemaElement.Kind.TABLE ? failure : null);
    }
    return overruled;
  }
}
