package dev.verdigris.schema;

import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.MalformedSql;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.Sql;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Takes a table apart into what is merged by itself, and puts it together again.
///
/// Pieces that were made on different nodes may not fit together: a generated column of one that
/// was dropped, an index on it, a type that a `STRICT` table does not know, one name in two ways of
/// writing. What does not fit is left out, by a rule that looks at nothing but the pieces, so that
/// all nodes leave out the same.
final class TableDecomposer {
  private TableDecomposer() {}

  /// A table that was put together.
  ///
  /// @param statements `CREATE TABLE` and its indexes
  /// @param leftOut what does not fit
  record Composed(List<String> statements, List<SchemaElement.Id> leftOut) {}

  /// @param table as a database has it
  static List<SchemaElement> takeApart(ParsedSchema.Table table) {
    var whole = (CreateTable) Sql.parse(table.sql());
    var keys = new ArrayList<ColumnDefinition>();
    var parts = new ArrayList<SchemaElement>();
    for (ColumnDefinition column : whole.columns()) {
      String name = column.name().text();
      boolean isKey = table.keys().contains(name);
      if (isKey) {
        keys.add(column);
      }
      parts.add(
          new SchemaElement(
              table.name(),
              SchemaElement.Kind.COLUMN,
              name,
              parts.size() + 1L,
              isKey ? "" : column.sql()));
    }
    parts.addFirst(
        new SchemaElement(
            table.name(),
            SchemaElement.Kind.TABLE,
            "",
            0,
            with(table.name(), whole, keys, whole.constraints()).sql()));
    table
        .indexes()
        .forEach(
            (name, sql) ->
                parts.add(
                    new SchemaElement(
                        table.name(), SchemaElement.Kind.INDEX, name, 0, Sql.parse(sql).sql())));
    return parts;
  }

  /// @throws SchemaRefused if a node has written there what this one cannot read
  private static CreateTable table(String definition) {
    try {
      if (Sql.parse(definition) instanceof CreateTable table) {
        return table;
      }
    } catch (MalformedSql _) { // said below
    }
    throw new SchemaRefused(
        SchemaRefused.Code.SYNTAX,
        "a node has defined it in a way that" + " this one cannot read: " + definition);
  }

  private static CreateTable with(
      String name,
      CreateTable table,
      List<ColumnDefinition> columns,
      List<Constraint> constraints) {
    return new CreateTable(
        false,
        false,
        null,
        Name.of(name),
        columns,
        constraints,
        table.withoutRowid(),
        table.strict(),
        null,
        Span.MADE);
  }

  /// Puts together what is not dropped.
  ///
  /// @param parts of one table
  /// @param mayHave whether an index of that name is this table's, and not another's
  /// @return null if the table is dropped
  static @Nullable Composed compose(List<SchemaElement> parts, Predicate<String> mayHave) {
    SchemaElement head =
        parts.stream()
            .filter(part -> part.kind() == SchemaElement.Kind.TABLE)
            .findFirst()
            .orElse(null);
    if (head == null || head.definition() == null) {
      return null;
    }
    var attempt = new Attempt(head.table(), table(head.definition()));
    attempt.addColumns(
        parts.stream()
            .filter(part -> part.kind() == SchemaElement.Kind.COLUMN)
            .filter(part -> part.definition() != null || attempt.isKey(part.name()))
            .sorted(
                Comparator.comparingLong(SchemaElement::position)
                    .thenComparing(SchemaElement::name))
            .toList());
    attempt.addIndexes(
        parts.stream()
            .filter(part -> part.kind() == SchemaElement.Kind.INDEX)
            .filter(part -> part.definition() != null)
            .sorted(Comparator.comparing(SchemaElement::name))
            .toList(),
        mayHave);
    return new Composed(attempt.statements(), attempt.leftOut);
  }

  /// A table that grows as long as it can be drawn.
  private static final class Attempt {
    private final String name;
    private final CreateTable head;
    private final Map<String, ColumnDefinition> keys = new TreeMap<>();
    private List<ColumnDefinition> columns = new ArrayList<>();
    private List<Constraint> constraints;
    private final List<String> indexes = new ArrayList<>();
    private final List<SchemaElement.Id> leftOut = new ArrayList<>();

    Attempt(String name, CreateTable head) {
      this.name = name;
      this.head = head;
      this.constraints = head.constraints();
      head.columns().forEach(column -> keys.put(column.name().text(), column));
    }

    boolean isKey(String column) {
      return keys.containsKey(column);
    }

    /// All at once, as nearly always they fit; else one by one, again and again, since one may
    /// need another that stands behind it.
    void addColumns(List<SchemaElement> parts) {
      List<ColumnDefinition> all = definitions(parts);
      if (isSound(all)) {
        columns = all;
        return;
      }
      constraints =
          constraints.stream()
              .filter(
                  constraint ->
                      constraint instanceof Constraint.PrimaryKey
                          || constraint instanceof Constraint.Unique)
              .toList();
      List<SchemaElement> fitting = parts.stream().filter(part -> isKey(part.name())).toList();
      boolean grows = true;
      while (grows) {
        grows = false;
        for (SchemaElement part : parts) {
          List<SchemaElement> before = fitting;
          List<SchemaElement> more =
              parts.stream().filter(other -> other == part || before.contains(other)).toList();
          if (more.size() > before.size() && isSound(definitions(more))) {
            fitting = more;
            grows = true;
          }
        }
      }
      columns = definitions(fitting);
      parts.stream()
          .filter(Predicate.not(fitting::contains))
          .forEach(part -> leftOut.add(part.id()));
      for (int i = 0; i < head.constraints().size(); i++) {
        List<Constraint> rest = head.constraints().subList(i, head.constraints().size());
        if (rest.getFirst() instanceof Constraint.Check
            || rest.getFirst() instanceof Constraint.Reference) {
          boolean isDeferrable = rest.size() > 1 && rest.get(1) instanceof Constraint.Deferrable;
          addConstraint(rest.subList(0, isDeferrable ? 2 : 1));
        }
      }
    }

    private void addConstraint(List<Constraint> constraint) {
      List<Constraint> before = constraints;
      constraints = Stream.concat(before.stream(), constraint.stream()).toList();
      if (!isSound(columns)) {
        constraints = before;
        leftOut.add(new SchemaElement.Id(SchemaElement.Kind.TABLE, ""));
      }
    }

    /// Keys that nobody has given a place come first.
    private List<ColumnDefinition> definitions(List<SchemaElement> parts) {
      var definitions = new ArrayList<ColumnDefinition>();
      keys.forEach(
          (column, key) -> {
            if (parts.stream().noneMatch(part -> part.name().equals(column))) {
              definitions.add(key);
            }
          });
      for (SchemaElement part : parts) {
        ColumnDefinition key = keys.get(part.name());
        if (key != null) {
          definitions.add(key);
        } else if (!Objects.requireNonNull(part.definition()).isEmpty()) {
          definitions.add(table("CREATE TABLE t(" + part.definition() + ")").columns().getFirst());
        }
      }
      return definitions;
    }

    private boolean isSound(List<ColumnDefinition> some) {
      return canBeDrawn(List.of(with(name, head, some, constraints).sql()));
    }

    private static boolean canBeDrawn(List<String> statements) {
      try {
        SchemaBuilder.draw(SchemaText.all("", statements));
        return true;
      } catch (SchemaRefused _) {
        return false;
      }
    }

    /// As the columns.
    void addIndexes(List<SchemaElement> parts, Predicate<String> mayHave) {
      parts.forEach(part -> indexes.add(Objects.requireNonNull(part.definition())));
      if (parts.isEmpty()
          || parts.stream().map(SchemaElement::name).allMatch(mayHave)
              && canBeDrawn(statements())) {
        return;
      }
      indexes.clear();
      for (SchemaElement part : parts) {
        indexes.add(Objects.requireNonNull(part.definition()));
        if (!mayHave.test(part.name()) || !canBeDrawn(statements())) {
          indexes.removeLast();
          leftOut.add(part.id());
        }
      }
    }

    List<String> statements() {
      var statements = new ArrayList<String>();
      statements.add(with(name, head, columns, constraints).sql());
      statements.addAll(indexes);
      return statements;
    }
  }
}
