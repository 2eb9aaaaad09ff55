package dev.verdigris.schema;

import static dev.verdigris.crr.tables.Names.quoted;
import static dev.verdigris.schema.InterimDefinition.isGenerated;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.TableColumns;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Connection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Replaces a table with its copy by changing the table itself, so that it keeps its identity and
/// its clocks. The table gets the copy's definition and rows, and the copy is erased. For peers,
/// this is an `ALTER TABLE` with some ordinary writes.
final class TableRebuild {
  private final Engine engine;
  private final Connection connection;
  private final DdlExecutor executor;
  private final TableCopy copy;
  private final ParsedSchema.Table original;
  private final ParsedSchema.Table replacement;

  /// The new name of each column whose values have moved to a new column, and to no other.
  private final Map<String, String> renames = new LinkedHashMap<>();

  TableRebuild(Engine engine, DdlExecutor executor, TableCopy copy) {
    this.engine = engine;
    this.connection = engine.sql().connection();
    this.executor = executor;
    this.copy = copy;
    this.original = executor.definitionOf(engine.tables().byId(copy.source()).name());
    this.replacement = executor.definitionOf(engine.tables().byId(copy.target()).name());
    copy.copied()
        .forEach((to, from) -> {
          if (!hasColumn(original, to)
              && !hasColumn(replacement, from)
              && Collections.frequency(copy.copied().values(), from) == 1) {
            renames.put(from, to);
          }
        });
  }

  private static boolean hasColumn(ParsedSchema.Table table, String name) {
    return table.columns().keySet().stream().anyMatch(Name.of(name)::is);
  }

  private String newNameOf(String column) {
    return renames.getOrDefault(column, column);
  }

  /// Returns the columns whose values the copy has computed, or taken from another column.
  List<String> convertedColumns() {
    return Stream.concat(
            copy.computed().stream(),
            copy.copied().entrySet().stream()
                .filter(entry -> !newNameOf(entry.getValue()).equals(entry.getKey()))
                .map(Map.Entry::getKey))
        .toList();
  }

  /// Returns whether [#run] has the result that dropping the table and renaming the copy would have.
  boolean isPossible(boolean enforcesForeignKeys) {
    return keepsKeys()
        && keepsKindsOfColumns()
        && !isReplacementUsed()
        && !(enforcesForeignKeys && hasChildRows());
  }

  /// A key that the copy has changed could make a peer's write reach another row.
  private boolean keepsKeys() {
    TableColumns before = TableColumns.of(engine.sql(), original.name());
    TableColumns after = TableColumns.of(engine.sql(), replacement.name());
    return before.keys().stream().map(this::newNameOf).toList().equals(after.keys())
        && before.keys().stream().allMatch(key -> key.equals(copy.copied().get(newNameOf(key))))
        && before.keyAffinities().equals(after.keyAffinities())
        && before.normalizations().equals(after.normalizations());
  }

  /// A column cannot keep its identity if it becomes or stops being generated, or changes its case.
  private boolean keepsKindsOfColumns() {
    for (ColumnDefinition before : parse(original).columns()) {
      String name = newNameOf(before.name().text());
      for (ColumnDefinition after : parse(replacement).columns()) {
        if (after.name().is(name)
            && (!after.name().text().equals(name) || isGenerated(before) != isGenerated(after))) {
          return false;
        }
      }
    }
    return true;
  }

  /// Returns whether a trigger, view or foreign key may name the copy, and would have to follow it.
  private boolean isReplacementUsed() {
    Pattern name =
        Pattern.compile(
            "(?<!\\w)" + Pattern.quote(replacement.name()) + "(?!\\w)", Pattern.CASE_INSENSITIVE);
    String query =
        "SELECT name, sql FROM sqlite_schema WHERE type IN ('view', 'trigger') AND tbl_name <> ?1"
            + " COLLATE NOCASE";
    return !childrenOf(replacement).isEmpty()
        || connection
            .query(query, original.name())
            .map(row ->
                !Names.isInternal(row.requireText(0)) && name.matcher(row.requireText(1)).find())
            .contains(true);
  }

  /// Dropping the table would then run foreign key checks and actions.
  private boolean hasChildRows() {
    return childrenOf(original).stream()
        .anyMatch(child -> connection.query("SELECT 1 FROM " + quoted(child)).exist());
  }

  private List<String> childrenOf(ParsedSchema.Table parent) {
    String query =
        "SELECT s.name FROM sqlite_schema s, pragma_foreign_key_list(s.name) k WHERE s.type ="
            + " 'table' AND k.\"table\" = ?1 COLLATE NOCASE AND s.name <> ?1";
    return connection.query(query, parent.name()).texts();
  }

  /// @param name the name that the table has afterwards
  /// @throws SchemaException if that is impossible. The caller must roll back its effects
  void run(String name) {
    String table = original.name();
    executor.dropUserTriggers(table);
    renames.forEach(
        (from, to) -> execute("ALTER TABLE %s RENAME COLUMN %s TO %s", table, from, to));
    ParsedSchema.Table after = definitionAfter(executor.definitionOf(table));

    new CopiedPlaceholders(engine, replacement, this::isCopied).restoreFrom(table);

    // The old rows need not fit the new constraints, nor the new rows the old ones.
    var rows = new CopiedRows(engine, table, replacement.name());
    var interim = new InterimDefinition(after, TableColumns.of(engine.sql(), replacement.name()));
    executor.beginRedefinition(after, interim.sql());
    rows.writeDifferences();

    // This also frees the names of the copy's indexes.
    executor.eraseCopy(replacement.name(), table, name.equals(replacement.name()));
    executor.finishRedefinition(after);
    if (!name.equals(table)) {
      execute("ALTER TABLE %s RENAME TO %s", table, name);
    }
  }

  /// @param from a column of the table, by its new name
  private boolean isCopied(String from, String to) {
    String source = copy.copied().get(to);
    return source == null ? from.equals(to) : from.equals(newNameOf(source));
  }

  private void execute(String format, String... names) {
    String sql = format.formatted(Stream.of(names).map(Names::quoted).toArray());
    executor.change(new ClusterStatement(Sql.parse(sql), names[0]), false);
  }

  /// Returns the copy's definition under the table's name.
  ///
  /// @param before the table, with the new names of its columns
  private ParsedSchema.Table definitionAfter(ParsedSchema.Table before) {
    var rewriter =
        new DefinitionRewriter(
            name -> name.is(replacement.name()) ? Name.of(before.name()) : name,
            column -> column,
            (_, column) -> column);
    var create =
        (CreateTable)
            Sql.parse(
                Objects.requireNonNull(
                    rewriter.rewrite(SchemaElement.Kind.TABLE, replacement.sql())));
    var statements = new ArrayList<String>();
    statements.add(
        TableDecomposer.with(
                create.name(), create, columnsAfter(before, create), create.constraints())
            .sql());
    replacement
        .indexes()
        .values()
        .forEach(index -> statements.add(rewriter.rewrite(SchemaElement.Kind.INDEX, index)));
    return Objects.requireNonNull(
        SchemaBuilder.build(SchemaText.all("", statements)).schema().tables().get(before.name()));
  }

  private List<ColumnDefinition> columnsAfter(ParsedSchema.Table before, CreateTable create) {
    var old = new LinkedHashMap<String, ColumnDefinition>();
    parse(before).columns().forEach(column -> old.put(column.name().text(), column));
    List<String> names = create.columns().stream().map(column -> column.name().text()).toList();
    boolean isReordered =
        !Stream.concat(old.keySet().stream().filter(names::contains), names.stream())
            .distinct()
            .toList()
            .equals(names);
    var columns = new ArrayList<ColumnDefinition>();
    for (ColumnDefinition column : create.columns()) {
      ColumnDefinition former = old.get(column.name().text());
      if (!hasCells(column)) {
        columns.add(column);
        continue;
      }
      ColumnDefinition kept = former == null ? column : ImplicitDefault.preserve(former, column);
      // Peers adopt the order of the columns only in a rebuild, which a changed definition causes.
      if (isReordered && !hasMarker(kept) && (former == null || !hasMarker(former))) {
        kept = ImplicitDefault.withValue(kept, ImplicitDefault.of(kept).value());
        isReordered = false;
      }
      columns.add(kept);
    }
    return columns;
  }

  private boolean hasCells(ColumnDefinition column) {
    return !isGenerated(column) && !replacement.keys().contains(column.name().text());
  }

  private static boolean hasMarker(ColumnDefinition column) {
    return column.constraints().stream().anyMatch(ImplicitDefault::isMarker);
  }

  private static CreateTable parse(ParsedSchema.Table table) {
    return (CreateTable) Sql.parse(table.sql());
  }
}
