package dev.verdigris.schema;

import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.parser.Sql;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decomposes a table into independently merged [elements][SchemaElement], and composes a table
/// from them.
///
/// Elements from different nodes may be incompatible: a generated column or index that uses a
/// dropped column, a type that a `STRICT` table rejects, or two names that differ only in case.
/// Incompatible elements are omitted by a rule that depends only on the elements, so all nodes omit
/// the same ones.
final class TableDecomposer {
  private TableDecomposer() {}

  /// A composed table.
  ///
  /// @param statements its `CREATE TABLE` and `CREATE INDEX` statements
  /// @param omitted the elements that were incompatible
  record Composed(List<String> statements, List<SchemaElement.Id> omitted) {}

  /// Decomposes a table that was read from a database.
  static List<SchemaElement> decompose(ParsedSchema.Table table) {
    var create = (CreateTable) Sql.parse(table.sql());
    var keys = new ArrayList<ColumnDefinition>();
    var elements = new ArrayList<SchemaElement>();
    for (ColumnDefinition column : create.columns()) {
      String name = column.name().text();
      boolean isKey = table.keys().contains(name);
      if (isKey) {
        keys.add(column);
      }
      elements.add(
          new SchemaElement(
              table.name(),
              SchemaElement.Kind.COLUMN,
              name,
              elements.size() + 1L,
              isKey ? "" : column.sql()));
    }
    elements.addFirst(
        new SchemaElement(
            table.name(),
            SchemaElement.Kind.TABLE,
            "",
            0,
            with(Name.of(table.name()), create, keys, create.constraints()).sql()));
    table
        .indexes()
        .forEach((name, sql) ->
            elements.add(
                new SchemaElement(
                    table.name(), SchemaElement.Kind.INDEX, name, 0, Sql.parse(sql).sql())));
    return elements;
  }

  /// Parses a stored table definition.
  ///
  /// @throws SchemaException if another node wrote a definition that this node cannot parse
  private static CreateTable table(String definition) {
    try {
      if (Sql.parse(definition) instanceof CreateTable table) {
        return table;
      }
    } catch (MalformedSqlException _) { // Reported below.
    }
    throw new SchemaException(
        SchemaException.Code.SYNTAX,
        "another node wrote a definition that this node cannot parse: " + definition);
  }

  /// Returns a table with the options of `table`.
  static CreateTable with(
      Name name, CreateTable table, List<ColumnDefinition> columns, List<Constraint> constraints) {
    return new CreateTable(
        false,
        false,
        null,
        name,
        columns,
        constraints,
        table.withoutRowid(),
        table.strict(),
        null,
        Span.SYNTHETIC);
  }

  /// Composes a table from the elements that are not dropped.
  ///
  /// @param elements the elements of one table
  /// @param ownsIndexName tests whether an index name belongs to this table and not to another
  /// @return null if the table is dropped
  static @Nullable Composed compose(List<SchemaElement> elements, Predicate<String> ownsIndexName) {
    SchemaElement head =
        elements.stream()
            .filter(element -> element.kind() == SchemaElement.Kind.TABLE)
            .findFirst()
            .orElse(null);
    if (head == null || head.definition() == null) {
      return null;
    }
    var composer = new Composer(head.table(), table(head.definition()));
    composer.addColumns(
        elements.stream()
            .filter(element -> element.kind() == SchemaElement.Kind.COLUMN)
            .filter(element -> element.definition() != null || composer.isKey(element.name()))
            .sorted(
                Comparator.comparingLong(SchemaElement::position)
                    .thenComparing(SchemaElement::name))
            .toList());
    composer.addIndexes(
        elements.stream()
            .filter(element -> element.kind() == SchemaElement.Kind.INDEX)
            .filter(element -> element.definition() != null)
            .sorted(Comparator.comparing(SchemaElement::name))
            .toList(),
        ownsIndexName);
    return new Composed(composer.statements(), composer.omitted);
  }

  /// Adds elements to a table as long as the result stays valid.
  private static final class Composer {
    private final String name;
    private final CreateTable head;
    private final Map<String, ColumnDefinition> keys = new TreeMap<>();
    private List<ColumnDefinition> columns = new ArrayList<>();
    private List<Constraint> constraints;
    private final List<String> indexes = new ArrayList<>();
    private final List<SchemaElement.Id> omitted = new ArrayList<>();

    Composer(String name, CreateTable head) {
      this.name = name;
      this.head = head;
      this.constraints = head.constraints();
      head.columns().forEach(column -> keys.put(column.name().text(), column));
    }

    boolean isKey(String column) {
      return keys.containsKey(column);
    }

    /// Tries all columns at once, which nearly always works. Otherwise adds them one by one until
    /// no more fit, because a column may depend on a later one.
    void addColumns(List<SchemaElement> elements) {
      List<ColumnDefinition> all = definitions(elements);
      if (isValid(all)) {
        columns = all;
        return;
      }
      constraints = constraints.stream().filter(Constraint.PrimaryKey.class::isInstance).toList();
      List<SchemaElement> fitting =
          elements.stream().filter(element -> isKey(element.name())).toList();
      boolean grows = true;
      while (grows) {
        grows = false;
        for (SchemaElement element : elements) {
          List<SchemaElement> before = fitting;
          List<SchemaElement> extended =
              elements.stream()
                  .filter(other -> other == element || before.contains(other))
                  .toList();
          if (extended.size() > before.size() && isValid(definitions(extended))) {
            fitting = extended;
            grows = true;
          }
        }
      }
      columns = definitions(fitting);
      elements.stream()
          .filter(Predicate.not(fitting::contains))
          .forEach(element -> omitted.add(element.id()));
      for (int i = 0; i < head.constraints().size(); i++) {
        List<Constraint> rest = head.constraints().subList(i, head.constraints().size());
        if (rest.getFirst() instanceof Constraint.Check
            || rest.getFirst() instanceof Constraint.Unique
            || rest.getFirst() instanceof Constraint.ForeignKey) {
          boolean isDeferrable = rest.size() > 1 && rest.get(1) instanceof Constraint.Deferrable;
          addConstraint(rest.subList(0, isDeferrable ? 2 : 1));
        }
      }
    }

    private void addConstraint(List<Constraint> constraint) {
      List<Constraint> before = constraints;
      constraints = Stream.concat(before.stream(), constraint.stream()).toList();
      if (!isValid(columns)) {
        constraints = before;
        omitted.add(new SchemaElement.Id(SchemaElement.Kind.TABLE, ""));
      }
    }

    /// Returns the column definitions. Key columns without a position come first.
    private List<ColumnDefinition> definitions(List<SchemaElement> elements) {
      var definitions = new ArrayList<ColumnDefinition>();
      keys.forEach((column, key) -> {
        if (elements.stream().noneMatch(element -> element.name().equals(column))) {
          definitions.add(key);
        }
      });
      for (SchemaElement element : elements) {
        ColumnDefinition key = keys.get(element.name());
        if (key != null) {
          definitions.add(key);
        } else if (!Objects.requireNonNull(element.definition()).isEmpty()) {
          definitions.add(
              table("CREATE TABLE t(" + element.definition() + ")").columns().getFirst());
        }
      }
      return definitions;
    }

    private boolean isValid(List<ColumnDefinition> candidates) {
      return canBeBuilt(List.of(with(Name.of(name), head, candidates, constraints).sql()));
    }

    private static boolean canBeBuilt(List<String> statements) {
      try {
        SchemaBuilder.build(SchemaText.all("", statements));
        return true;
      } catch (SchemaException _) {
        return false;
      }
    }

    /// Tries all indexes at once, and otherwise adds them one by one.
    void addIndexes(List<SchemaElement> elements, Predicate<String> ownsIndexName) {
      elements.forEach(element -> indexes.add(Objects.requireNonNull(element.definition())));
      if (elements.isEmpty()
          || elements.stream().map(SchemaElement::name).allMatch(ownsIndexName)
              && canBeBuilt(statements())) {
        return;
      }
      indexes.clear();
      for (SchemaElement element : elements) {
        indexes.add(Objects.requireNonNull(element.definition()));
        if (!ownsIndexName.test(element.name()) || !canBeBuilt(statements())) {
          indexes.removeLast();
          omitted.add(element.id());
        }
      }
    }

    List<String> statements() {
      var statements = new ArrayList<String>();
      statements.add(with(Name.of(name), head, columns, constraints).sql());
      statements.addAll(indexes);
      return statements;
    }
  }
}
