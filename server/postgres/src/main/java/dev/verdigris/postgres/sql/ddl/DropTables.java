package dev.verdigris.postgres.sql.ddl;

import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.NoOp;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.sql.command.PostgresCommand.Script;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.pipeline.Pipeline;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.schema.TableConstraints;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.Command.Drop;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.parser.Sql;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Gives `DROP TABLE` and `DROP VIEW` their meaning in the `postgres` dialect: views and the foreign keys of other
/// tables prevent it or, with `CASCADE`, are dropped. The rows of other tables never change.
final class DropTables {
  private static final Pattern CASCADE = Pattern.compile("(?i)\\bCASCADE$");

  private DropTables() {}

  /// Returns null if the statement is of another kind.
  static @Nullable Script of(Command command, TranslationContext context) {
    Command.DropTables all =
        switch (command) {
          case Command.DropTables several -> several;
          case Drop drop
              when drop.objectType() == Drop.ObjectType.TABLE
                  || drop.objectType() == Drop.ObjectType.VIEW ->
              new Command.DropTables(List.of(drop), false, drop.span());
          default -> null;
        };
    Schema schema = context.schema();
    return all == null
        ? null
        : new Script(
            "DROP " + all.drops().getFirst().objectType(), _ -> plan(all, schema, context));
  }

  private static List<PostgresCommand> plan(
      Command.DropTables all, Schema schema, TranslationContext context) {
    List<Name> dropped =
        all.drops().stream().map(Drop::name).filter(name -> schema.hasObject(name.text())).toList();
    var steps = new ArrayList<PostgresCommand>();
    var visited = new HashSet<>(dropped.stream().map(Name::folded).toList());
    dropViews(dropped, all.cascade(), schema, visited, steps);
    if (all.drops().getFirst().objectType() == Drop.ObjectType.VIEW) {
      for (Drop drop : all.drops()) {
        var unqualified =
            new Drop(drop.objectType(), drop.ifExists(), null, drop.name(), Span.SYNTHETIC);
        steps.add(Run.of("DROP VIEW", unqualified.sql()));
      }
      return steps;
    }
    for (String child : schema.tables()) {
      CreateTable table =
          dropped.stream().anyMatch(name -> name.is(child)) ? null : schema.definition(child);
      if (table == null) {
        continue;
      }
      for (TableConstraints.Entry entry : TableConstraints.of(table)) {
        if (entry.constraint() instanceof Constraint.ForeignKey key
            && dropped.stream().anyMatch(key.table()::is)) {
          String dependent = "constraint " + entry.name() + " on table " + child;
          steps.add(cascade(key.table(), dependent, all.cascade()));
          steps.add(
              Run.of(
                  "ALTER TABLE",
                  "ALTER TABLE %s DROP CONSTRAINT %s"
                      .formatted(Name.inQuotes(child).sql(), Name.inQuotes(entry.name()).sql())));
        }
      }
    }
    // CASCADE keeps the foreign keys among the dropped tables from being checked.
    steps.add(Pipeline.run(new Command.DropTables(all.drops(), true, all.span()), true, context));
    return steps;
  }

  /// Returns the steps that drop the views that refer to a dropped column by name.
  ///
  /// @throws UnsupportedSqlException if there are any, unless the clause has `CASCADE`
  static List<PostgresCommand> viewsOfColumn(
      Name table, AlterTable.DropColumn drop, Schema schema) {
    var steps = new ArrayList<PostgresCommand>();
    List<Schema.Column> columns = schema.columns(table.text());
    if (columns == null || columns.stream().noneMatch(column -> drop.column().is(column.name()))) {
      return steps;
    }
    boolean cascade = CASCADE.matcher(drop.span().text()).find();
    var visited = new HashSet<String>();
    for (String view : schema.views()) {
      String sql = schema.view(view);
      if (sql != null && readsColumn(sql, table, drop.column()) && visited.add(Name.folded(view))) {
        steps.add(cascade(drop.column(), "view " + view, cascade));
        dropViews(List.of(Name.of(view)), cascade, schema, visited, steps);
        steps.add(Run.of("DROP VIEW", "DROP VIEW " + Name.inQuotes(view).sql()));
      }
    }
    return steps;
  }

  /// Returns whether the definition of a view refers to a column by name.
  static boolean readsColumn(String view, Name table, Name column) {
    Command parsed = Sql.parse(view);
    List<Name> aliases =
        parsed.findAll(Source.Table.class).stream()
            .filter(source -> source.name().is(table))
            .map(Source.Table::exposedName)
            .toList();
    return reads(view, table)
        && parsed.contains(node ->
            node instanceof Expression.Column read
                && read.name().is(column)
                && (read.table() == null
                    || aliases.stream().anyMatch(alias -> alias.is(read.table()))));
  }

  /// Returns the notice that a dependent object is dropped.
  ///
  /// @throws UnsupportedSqlException unless the statement has `CASCADE`
  private static NoOp cascade(Name table, String dependent, boolean cascade) {
    if (!cascade) {
      throw new UnsupportedSqlException(
          "2BP01",
          "cannot drop %s because %s depends on it; use DROP ... CASCADE to drop that too"
              .formatted(table.text(), dependent));
    }
    return new NoOp("", "drop cascades to " + dependent);
  }

  /// Adds the steps that drop the views that read these relations, directly or through other views.
  private static void dropViews(
      List<Name> relations,
      boolean cascade,
      Schema schema,
      Set<String> visited,
      List<PostgresCommand> steps) {
    for (String view : schema.views()) {
      String sql = schema.view(view);
      for (Name relation : relations) {
        if (sql != null && reads(sql, relation) && visited.add(Name.folded(view))) {
          steps.add(cascade(relation, "view " + view, cascade));
          dropViews(List.of(Name.of(view)), cascade, schema, visited, steps);
          steps.add(Run.of("DROP VIEW", "DROP VIEW " + Name.inQuotes(view).sql()));
        }
      }
    }
  }

  private static boolean reads(String view, Name relation) {
    return Sql.parse(view).storedTables().stream().anyMatch(table -> table.name().is(relation));
  }
}
