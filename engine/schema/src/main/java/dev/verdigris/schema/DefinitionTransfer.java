package dev.verdigris.schema;

import dev.verdigris.crr.tables.Identities;
import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.schema.SchemaElement.Kind;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.parser.Sql;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Repeats on the heir of a [split table][Split] the DDL that clients have run only on the dropped identity.
///
/// Each name and each definition is compared alone. A side is ahead if it once had what the other has
/// now, and not the reverse. If that does not decide, the side with the later rebuild is ahead.
final class DefinitionTransfer {
  private final ClusterTable schemaTable;
  private final LineageTable lineageTable;
  private final SplitFinder finder;
  private final ClusterElements elements;
  private final ClusterNames naming;
  private final Split split;
  private final ClusterNames.Rows from;
  private final ClusterNames.Rows to;

  /// The heir's identity of each column, by the dropped table's.
  private final Map<String, String> columns;

  private boolean hasWritten;

  DefinitionTransfer(
      ClusterTable schemaTable,
      LineageTable lineageTable,
      SplitFinder finder,
      ClusterElements elements,
      Split split) {
    this.schemaTable = schemaTable;
    this.lineageTable = lineageTable;
    this.finder = finder;
    this.elements = elements;
    this.naming = elements.naming();
    this.split = split;
    this.from = naming.rows(split.dropped());
    this.to = naming.rows(split.heir());
    this.columns = new TreeMap<>(ColumnPairs.of(split, naming));
  }

  /// Returns whether it has changed the cluster schema.
  boolean run() {
    if (!split.isComparable()) {
      return false;
    }
    from.columnsOldestFirst().stream().filter(this::isMissing).forEach(this::chooseIdentity);
    for (ClusterNames.Row row : from.elements().values()) {
      SchemaElement element = row.element();
      switch (element.kind()) {
        case TABLE -> {
          transferName(SchemaElement.Id.TABLE, SchemaElement.Id.TABLE);
          transferDefinition(row, SchemaElement.Id.TABLE);
        }
        case COLUMN -> transferColumn(row);
        case INDEX -> transferIndex(row);
      }
    }
    if (split.isDroppedAhead()) {
      String previous = split.heirsBase();
      for (TableLineage.Copy rebuild : split.laterRebuilds()) {
        transferRebuild(rebuild, previous);
        previous = rebuild.identity();
      }
    }
    return hasWritten;
  }

  /// Returns whether only the dropped identity has got a column. One that it has dropped again counts
  /// too, so that a later column of that name is not mistaken for it.
  private boolean isMissing(String column) {
    SchemaElement.Id id = SchemaElement.Id.column(column);
    return !columns.containsKey(column)
        && (isRemoved(id) || unseenDefinition(id) != null && !from.retired().contains(id));
  }

  /// Gives a column the identity that a client's statement on the heir would.
  private void chooseIdentity(String column) {
    String name = Identities.initialName(column);
    Namespace used = naming.columns(split.heir());
    String identity = used.unusedIdentity(name, 1);
    for (int generation = 2; columns.containsValue(identity); generation++) {
      identity = used.unusedIdentity(name, generation);
    }
    columns.put(column, identity);
  }

  private boolean isRemoved(SchemaElement.Id column) {
    return !split.isHeirAhead() && split.removalsFromDropped(column, naming) > 0;
  }

  /// Returns a definition that the table's drop has not erased, because it had not seen it.
  private @Nullable String unseenDefinition(SchemaElement.Id id) {
    ClusterNames.Row row = from.elements().get(id);
    String definition = row == null ? null : row.element().definition();
    return definition == null || definition.isEmpty() ? null : definition; // a key column has none
  }

  private void transferColumn(ClusterNames.Row row) {
    SchemaElement.Id source = row.element().id();
    String identity = columns.get(source.name());
    if (identity == null || to.retired().contains(SchemaElement.Id.column(identity))) {
      return;
    }
    SchemaElement.Id target = SchemaElement.Id.column(identity);
    if (isRemoved(source)) {
      schemaTable.recordDroppedWrites(split, source, target, naming);
      schemaTable.drop(translate(row.element()), elements);
      markRemoved(target, 1);
    } else {
      transferName(source, target);
      transferDefinition(row, target);
    }
  }

  /// An index keeps its identity when it is created again, so the side that has dropped it more often is ahead.
  private void transferIndex(ClusterNames.Row row) {
    SchemaElement index = row.element();
    SchemaElement.Id id = index.id();
    boolean exists = index.definition() != null;
    long removals = split.removalsFromDropped(id, naming);
    long heirsRemovals = split.removalsFromHeir(id, naming);
    boolean isLater;
    if (split.isHeirAhead()) {
      isLater = exists && !to.elements().containsKey(id);
    } else if (split.isDroppedAhead() || removals != heirsRemovals) {
      isLater = (exists || removals > 0) && (split.isDroppedAhead() || removals > heirsRemovals);
    } else {
      // An index that is dropped without a record was dropped by release 0.7.0.
      isLater =
          exists
              && to.definition(id) == null
              && (to.removals().containsKey(id) || !to.elements().containsKey(id));
    }
    if (!isLater) {
      return;
    }
    if (removals > heirsRemovals && !split.isHeirAhead() && !row.past().isEmpty()) {
      // Each creation and drop raises the column version, so that a node that repeats fewer loses.
      for (long i = heirsRemovals; i < removals; i++) {
        write(translate(index.withDefinition(row.past().getLast())));
        write(translate(index.withDefinition(null)));
      }
      markRemoved(id, removals);
    }
    write(translate(index));
  }

  private void markRemoved(SchemaElement.Id id, long count) {
    schemaTable.markRemoved(split.heir(), id, split.heirsBase(), count);
    hasWritten = true;
  }

  private void transferName(SchemaElement.Id source, SchemaElement.Id target) {
    boolean isTable = source.kind() == Kind.TABLE;
    List<String> ofDropped =
        from.namesOf(source, Identities.initialName(isTable ? split.dropped() : source.name()));
    if (isTable && finder.isTemporaryName(split.dropped(), ofDropped.getLast())) {
      return;
    }
    List<String> ofHeir =
        to.namesOf(target, Identities.initialName(isTable ? split.heir() : target.name()));
    boolean isNew = !to.elements().containsKey(target) && ofHeir.size() == 1;
    if ((isNew || isLater(ofDropped, ofHeir)) && !ofDropped.getLast().equals(ofHeir.getLast())) {
      // The names in between let other identities of the table find this column.
      int next = ofDropped.lastIndexOf(ofHeir.getLast()) + 1;
      for (String name : ofDropped.subList(next, ofDropped.size())) {
        schemaTable.rename(split.heir(), target, name);
        hasWritten = true;
      }
    }
  }

  /// Compares the histories of one name or definition.
  private boolean isLater(List<String> ofDropped, List<String> ofHeir) {
    boolean hasPassedHeir = ofDropped.contains(ofHeir.getLast());
    boolean isPassedByHeir = ofHeir.contains(ofDropped.getLast());
    return !split.isHeirAhead()
        && (hasPassedHeir == isPassedByHeir ? split.isDroppedAhead() : hasPassedHeir);
  }

  private void transferDefinition(ClusterNames.Row row, SchemaElement.Id target) {
    if (unseenDefinition(row.element().id()) == null) {
      return;
    }
    SchemaElement translated = translate(row.element());
    ClusterNames.Row current = to.elements().get(target);
    if (current == null) {
      write(translated);
      return;
    }
    List<String> ofDropped = history(row, this::translate);
    List<String> ofHeir = history(current, UnaryOperator.identity());
    if (isLater(ofDropped, ofHeir) && !ofDropped.getLast().equals(ofHeir.getLast())) {
      write(keepUnwrittenValue(current.element(), translated));
    }
  }

  /// Records that the heir has the result of a rebuild, so that later DDL on it is not undone.
  private void transferRebuild(TableLineage.Copy rebuild, String previous) {
    var ofHeir = new TreeMap<>(rebuild.columns());
    ofHeir.values().retainAll(columns.keySet());
    ofHeir.replaceAll((_, column) -> Objects.requireNonNull(columns.get(column)));
    lineageTable.linkCopy(
        split.heir(), new TableLineage.Copy(rebuild.identity(), previous, ofHeir));
    hasWritten = true;
  }

  private void write(SchemaElement element) {
    schemaTable.write(element, elements);
    hasWritten = true;
  }

  /// Returns an element's definitions, oldest first, in a form in which equal ones are equal strings.
  /// The last one is empty if it was dropped.
  private static List<String> history(
      ClusterNames.Row row, UnaryOperator<SchemaElement> translation) {
    var unquoter =
        new DefinitionRewriter(
            table -> Name.of(table.text()),
            column -> Name.of(column.text()),
            (_, key) -> Name.of(key.text()));
    SchemaElement element = row.element();
    return Stream.concat(row.past().stream(), Stream.of(textOf(element)))
        .map(definition -> translation.apply(element.withDefinition(definition)))
        .map(each -> changeColumn(each, ImplicitDefault::withoutMarker))
        .map(each -> textOf(each.withDefinition(unquoter.rewrite(each.kind(), textOf(each)))))
        .toList();
  }

  private static String textOf(SchemaElement element) {
    return Objects.requireNonNullElse(element.definition(), "");
  }

  /// The heir's rows that predate a column must keep their value.
  private static SchemaElement keepUnwrittenValue(SchemaElement before, SchemaElement after) {
    ColumnDefinition former = parseColumn(before);
    return former == null
        ? after
        : changeColumn(after, column -> ImplicitDefault.preserve(former, column));
  }

  private static SchemaElement changeColumn(
      SchemaElement element, UnaryOperator<ColumnDefinition> change) {
    ColumnDefinition column = parseColumn(element);
    return column == null ? element : element.withDefinition(change.apply(column).sql());
  }

  private static @Nullable ColumnDefinition parseColumn(SchemaElement element) {
    if (element.kind() != Kind.COLUMN || textOf(element).isEmpty()) {
      return null;
    }
    try {
      return ((CreateTable) Sql.parse("CREATE TABLE t(" + textOf(element) + ")"))
          .columns()
          .getFirst();
    } catch (MalformedSqlException _) {
      return null; // reported when the table is composed
    }
  }

  private SchemaElement translate(SchemaElement element) {
    return translate(element, split.heir(), column -> columns.getOrDefault(column, column));
  }

  /// Returns an element as one of the heir.
  ///
  /// @param columns returns the heir's identity of a column
  static SchemaElement translate(
      SchemaElement element, String heir, UnaryOperator<String> columns) {
    var rewriter =
        new DefinitionRewriter(
            table -> table.is(element.table()) ? Name.of(heir) : table,
            column -> {
              String identity = columns.apply(column.text());
              return identity.equals(column.text()) ? column : Name.of(identity);
            },
            (_, key) -> key);
    return new SchemaElement(
        heir,
        element.kind(),
        element.kind() == Kind.COLUMN ? columns.apply(element.name()) : element.name(),
        element.position(),
        rewriter.rewrite(element.kind(), element.definition()));
  }
}
