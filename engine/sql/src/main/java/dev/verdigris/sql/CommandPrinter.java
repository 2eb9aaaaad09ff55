package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prints statements other than queries.
final class CommandPrinter {
  private final Printer printer;
  private final StringBuilder out;

  /// @param out the output buffer of `printer`
  CommandPrinter(Printer printer, StringBuilder out) {
    this.printer = printer;
    this.out = out;
  }

  void command(Command command) {
    switch (command) {
      case Select select -> printer.node(select);
      case Insert insert -> insert(insert);
      case Update update -> update(update);
      case Delete delete -> delete(delete);
      case CreateTable create -> createTable(create);
      case CreateTrigger create -> createTrigger(create);
      case Command.CreateIndex create -> createIndex(create);
      case Command.CreateView create -> createView(create);
      case Command.CreateVirtualTable create -> {
        head("CREATE VIRTUAL TABLE ", create.ifNotExists(), create.schema(), create.name());
        out.append(" USING ").append(create.module().sql());
        out.append(
            create.arguments().isEmpty() ? "" : '(' + String.join(", ", create.arguments()) + ')');
      }
      case AlterTable alter -> {
        out.append(alter.ifExists() ? "ALTER TABLE IF EXISTS " : "ALTER TABLE ");
        printer.qualified(alter.schema(), alter.table());
        out.append(' ');
        printer.list(alter.changes());
      }
      case Command.Drop drop -> {
        out.append("DROP ").append(drop.objectType()).append(drop.ifExists() ? " IF EXISTS " : " ");
        printer.qualified(drop.schema(), drop.name());
      }
      case Command.RenameIndex rename -> {
        out.append(rename.ifExists() ? "ALTER INDEX IF EXISTS " : "ALTER INDEX ");
        printer.qualified(rename.schema(), rename.index());
        wordsAndName(" RENAME TO ", null, rename.name());
      }
      case Command.DropTables drops -> dropTables(drops);
      case Command.Explain explain ->
          printer.clause(
              explain.queryPlan() ? "EXPLAIN QUERY PLAN " : "EXPLAIN ", explain.command());
      case Command.Begin begin -> out.append("BEGIN ").append(begin.mode());
      case Command.Commit _ -> out.append("COMMIT");
      case Command.Rollback rollback ->
          wordsAndName(
              rollback.savepoint() == null ? "ROLLBACK" : "ROLLBACK TO ",
              null,
              rollback.savepoint());
      case Command.Savepoint savepoint -> wordsAndName("SAVEPOINT ", null, savepoint.name());
      case Command.Release release -> wordsAndName("RELEASE ", null, release.savepoint());
      case Command.Pragma pragma -> {
        wordsAndName("PRAGMA ", pragma.schema(), pragma.name());
        out.append(pragma.value() == null ? "" : " = " + pragma.value());
      }
      case Command.Attach attach -> {
        printer.clause("ATTACH ", attach.file());
        printer.clause(" AS ", attach.schema());
        printer.clause(" KEY ", attach.key());
      }
      case Command.Detach detach -> printer.clause("DETACH ", detach.schema());
      case Command.Vacuum vacuum -> {
        wordsAndName(vacuum.schema() == null ? "VACUUM" : "VACUUM ", null, vacuum.schema());
        printer.clause(" INTO ", vacuum.into());
      }
      case Command.Analyze analyze ->
          wordsAndName(
              analyze.name() == null ? "ANALYZE" : "ANALYZE ", analyze.schema(), analyze.name());
      case Command.Reindex reindex ->
          wordsAndName(
              reindex.name() == null ? "REINDEX" : "REINDEX ", reindex.schema(), reindex.name());
    }
  }

  /// Prints `words`, followed by the name if it is not null.
  private void wordsAndName(String words, @Nullable Name schema, @Nullable Name name) {
    out.append(words);
    if (name != null) {
      printer.qualified(schema, name);
    }
  }

  private void with(@Nullable With with) {
    if (with != null) {
      printer.node(with);
      out.append(' ');
    }
  }

  private void insert(Insert insert) {
    with(insert.with());
    out.append("INSERT ").append(or(insert.conflict())).append("INTO ");
    printer.node(insert.table());
    if (!insert.columns().isEmpty()) {
      out.append(' ');
      printer.names(insert.columns());
    }
    printer.clause(" ", insert.rows());
    out.append(insert.rows() == null ? " DEFAULT VALUES" : "");
    insert.upserts().forEach(this::upsert);
    returning(insert.returning());
  }

  private static String or(@Nullable Conflict conflict) {
    return conflict == null ? "" : "OR " + conflict + ' ';
  }

  void upsert(Insert.Upsert upsert) {
    out.append(" ON CONFLICT");
    if (!upsert.target().isEmpty()) {
      out.append(' ');
      printer.tuple(upsert.target());
      printer.clause(" WHERE ", upsert.targetWhere());
    }
    if (upsert.assignments().isEmpty()) {
      out.append(" DO NOTHING");
    } else {
      out.append(" DO UPDATE SET ");
      printer.list(upsert.assignments());
      printer.clause(" WHERE ", upsert.where());
    }
  }

  void assignment(Update.Assignment assignment) {
    if (assignment.columns().size() == 1) {
      out.append(assignment.columns().getFirst().sql());
    } else {
      printer.names(assignment.columns());
    }
    printer.clause(" = ", assignment.value());
  }

  private void returning(List<ResultColumn> columns) {
    if (!columns.isEmpty()) {
      out.append(" RETURNING ");
      printer.list(columns);
    }
  }

  private void update(Update update) {
    with(update.with());
    out.append("UPDATE ").append(or(update.conflict()));
    printer.node(update.table());
    out.append(" SET ");
    printer.list(update.assignments());
    printer.clause(" FROM ", update.from());
    printer.clause(" WHERE ", update.where());
    returning(update.returning());
    printer.orderBy(update.orderBy());
    printer.limit(update.limit());
  }

  private void delete(Delete delete) {
    with(delete.with());
    printer.clause("DELETE FROM ", delete.table());
    printer.clause(" WHERE ", delete.where());
    returning(delete.returning());
    printer.orderBy(delete.orderBy());
    printer.limit(delete.limit());
  }

  private void head(String words, boolean ifNotExists, @Nullable Name schema, Name name) {
    wordsAndName(words + (ifNotExists ? "IF NOT EXISTS " : ""), schema, name);
  }

  private void createTable(CreateTable create) {
    head(
        create.temporary() ? "CREATE TEMP TABLE " : "CREATE TABLE ",
        create.ifNotExists(),
        create.schema(),
        create.name());
    if (create.select() != null) {
      printer.clause(" AS ", create.select());
      return;
    }
    out.append(" (");
    printer.list(create.columns());
    boolean separate = true;
    for (Constraint constraint : create.constraints()) {
      // A comma would separate a constraint from its name, or a foreign key from its DEFERRABLE
      // clause.
      out.append(separate && !(constraint instanceof Constraint.Deferrable) ? ", " : " ");
      constraint(constraint);
      separate = !(constraint instanceof Constraint.ConstraintName);
    }
    out.append(')');
    if (create.withoutRowid()) {
      out.append(" WITHOUT ROWID");
    }
    if (create.strict()) {
      out.append(create.withoutRowid() ? ", STRICT" : " STRICT");
    }
  }

  void column(ColumnDefinition column) {
    out.append(column.name().sql()).append(column.type().isEmpty() ? "" : ' ' + column.type());
    constraints(column.constraints());
  }

  private void constraints(List<Constraint> constraints) {
    for (Constraint constraint : constraints) {
      out.append(' ');
      constraint(constraint);
    }
  }

  void constraint(Constraint constraint) {
    switch (constraint) {
      case Constraint.ConstraintName constraintName ->
          out.append("CONSTRAINT ").append(constraintName.name().sql());
      case Constraint.PrimaryKey key -> {
        out.append("PRIMARY KEY");
        columns(key.columns(), key.autoincrement());
        out.append(key.descending() ? " DESC" : "").append(on(key.conflict()));
        out.append(key.columns().isEmpty() && key.autoincrement() ? " AUTOINCREMENT" : "");
      }
      case Constraint.Unique unique -> {
        out.append("UNIQUE");
        columns(unique.columns(), false);
        out.append(on(unique.conflict()));
      }
      case Constraint.NotNull notNull -> out.append("NOT NULL").append(on(notNull.conflict()));
      case Constraint.Null _ -> out.append("NULL");
      case Constraint.Check check -> {
        printer.clause("CHECK (", check.expression());
        out.append(')').append(on(check.conflict()));
      }
      case Constraint.Default value -> defaultValue(value.value());
      case Constraint.Collation collation -> out.append("COLLATE ").append(collation.name().sql());
      case Constraint.Generated generated -> {
        printer.clause("GENERATED ALWAYS AS (", generated.value());
        out.append(generated.stored() ? ") STORED" : ")");
      }
      case Constraint.Identity _ -> out.append("GENERATED BY DEFAULT AS IDENTITY");
      case Constraint.ForeignKey foreignKey -> foreignKey(foreignKey);
      case Constraint.Deferrable deferrable -> {
        out.append(deferrable.not() ? "NOT DEFERRABLE" : "DEFERRABLE");
        if (deferrable.initiallyDeferred() != null) {
          out.append(
              deferrable.initiallyDeferred() ? " INITIALLY DEFERRED" : " INITIALLY IMMEDIATE");
        }
      }
    }
  }

  private void columns(List<OrderTerm> columns, boolean autoincrement) {
    if (!columns.isEmpty()) {
      out.append(" (");
      printer.list(columns);
      out.append(autoincrement ? " AUTOINCREMENT)" : ")");
    }
  }

  private static String on(@Nullable Conflict conflict) {
    return conflict == null ? "" : " ON CONFLICT " + conflict;
  }

  /// Prints a default. Everything except constants and names needs parentheses.
  private void defaultValue(Expression value) {
    Expression unsigned =
        value instanceof Expression.Unary unary
                && unary.operator() != Expression.UnaryOperator.NOT
                && unary.operator() != Expression.UnaryOperator.BIT_NOT
            ? unary.operand()
            : value;
    boolean plain =
        unsigned instanceof Expression.Literal
            || unsigned instanceof Expression.CurrentTime
            || value instanceof Expression.Column;
    printer.clause(plain ? "DEFAULT " : "DEFAULT (", value);
    out.append(plain ? "" : ")");
  }

  private void foreignKey(Constraint.ForeignKey foreignKey) {
    if (!foreignKey.columns().isEmpty()) {
      out.append("FOREIGN KEY ");
      printer.names(foreignKey.columns());
      out.append(' ');
    }
    out.append("REFERENCES ").append(foreignKey.table().sql());
    if (!foreignKey.keys().isEmpty()) {
      out.append(' ');
      printer.names(foreignKey.keys());
    }
    foreignKey.rules().forEach(rule -> out.append(' ').append(rule));
  }

  private void createIndex(Command.CreateIndex create) {
    head(
        create.unique() ? "CREATE UNIQUE INDEX " : "CREATE INDEX ",
        create.ifNotExists(),
        create.schema(),
        create.name());
    out.append(" ON ").append(create.table().sql()).append(' ');
    printer.tuple(create.columns());
    printer.clause(" WHERE ", create.where());
  }

  private void createView(Command.CreateView create) {
    head(
        create.temporary() ? "CREATE TEMP VIEW " : "CREATE VIEW ",
        create.ifNotExists(),
        create.schema(),
        create.name());
    if (!create.columns().isEmpty()) {
      out.append(' ');
      printer.names(create.columns());
    }
    printer.clause(" AS ", create.select());
  }

  private void dropTables(Command.DropTables drops) {
    for (int i = 0; i < drops.drops().size(); i++) {
      Command.Drop drop = drops.drops().get(i);
      out.append(
          i > 0 ? ", " : "DROP " + drop.objectType() + (drop.ifExists() ? " IF EXISTS " : " "));
      printer.qualified(drop.schema(), drop.name());
    }
    out.append(drops.cascade() ? " CASCADE" : "");
  }

  private void createTrigger(CreateTrigger create) {
    head(
        create.temporary() ? "CREATE TEMP TRIGGER " : "CREATE TRIGGER ",
        create.ifNotExists(),
        create.schema(),
        create.name());
    out.append(' ').append(create.time().sql).append(' ').append(create.event());
    for (int i = 0; i < create.columns().size(); i++) {
      out.append(i == 0 ? " OF " : ", ").append(create.columns().get(i).sql());
    }
    wordsAndName(" ON ", create.tableSchema(), create.table());
    printer.clause(" WHEN ", create.when());
    out.append(" BEGIN ");
    for (Command step : create.steps()) {
      command(step);
      out.append("; ");
    }
    out.append("END");
  }

  void change(AlterTable.Change change) {
    switch (change) {
      case AlterTable.RenameTo rename -> wordsAndName("RENAME TO ", null, rename.name());
      case AlterTable.RenameColumn rename -> {
        wordsAndName("RENAME COLUMN ", null, rename.column());
        wordsAndName(" TO ", null, rename.name());
      }
      case AlterTable.AddColumn add ->
          printer.clause(
              add.ifNotExists() ? "ADD COLUMN IF NOT EXISTS " : "ADD COLUMN ", add.column());
      case AlterTable.DropColumn drop ->
          wordsAndName(
              drop.ifExists() ? "DROP COLUMN IF EXISTS " : "DROP COLUMN ", null, drop.column());
      case AlterTable.AddConstraint add -> {
        out.append("ADD");
        constraints(add.constraints());
      }
      case AlterTable.DropConstraint drop ->
          wordsAndName(
              drop.ifExists() ? "DROP CONSTRAINT IF EXISTS " : "DROP CONSTRAINT ",
              null,
              drop.name());
      case AlterTable.RenameConstraint rename -> {
        wordsAndName("RENAME CONSTRAINT ", null, rename.constraint());
        wordsAndName(" TO ", null, rename.name());
      }
      case AlterTable.SetDefault set -> {
        wordsAndName("ALTER COLUMN ", null, set.column());
        printer.clause(set.value() == null ? "" : " SET ", set.value());
        out.append(set.value() == null ? " DROP DEFAULT" : "");
      }
      case AlterTable.SetIdentity set -> {
        wordsAndName("ALTER COLUMN ", null, set.column());
        out.append(set.isAlways() ? " SET GENERATED ALWAYS" : " SET GENERATED BY DEFAULT");
      }
      case AlterTable.SetType set -> {
        wordsAndName("ALTER COLUMN ", null, set.column());
        out.append(" TYPE ").append(set.type());
      }
      case AlterTable.SetNotNull set -> {
        wordsAndName("ALTER COLUMN ", null, set.column());
        printer.clause(set.notNull() == null ? "" : " SET ", set.notNull());
        out.append(set.notNull() == null ? " DROP NOT NULL" : "");
      }
    }
  }
}
