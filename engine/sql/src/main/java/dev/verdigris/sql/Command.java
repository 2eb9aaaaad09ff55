package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A complete SQL statement.
public sealed interface Command extends Node
    permits AlterTable,
        Command.Analyze,
        Command.Attach,
        Command.Begin,
        Command.Commit,
        Command.CreateIndex,
        Command.CreateView,
        Command.CreateVirtualTable,
        Command.Detach,
        Command.Drop,
        Command.DropTables,
        Command.Explain,
        Command.Pragma,
        Command.Reindex,
        Command.Release,
        Command.RenameIndex,
        Command.Rollback,
        Command.Savepoint,
        Command.Vacuum,
        CreateTable,
        CreateTrigger,
        Delete,
        Insert,
        Select,
        Update {
  /// Returns the tables and views that the statement reads or writes: all but those that have the name of one of its CTEs.
  default List<Source.Table> storedTables() {
    List<With.Table> ctes = findAll(With.Table.class);
    return findAll(Source.Table.class).stream()
        .filter(table -> ctes.stream().noneMatch(cte -> cte.name().is(table.name())))
        .toList();
  }

  /// `EXPLAIN` or `EXPLAIN QUERY PLAN`
  record Explain(boolean queryPlan, Command command, Span span) implements Command {
    @Override
    public List<Node> children() {
      return Children.of(command);
    }
  }

  record Begin(Mode mode, Span span) implements Command {
    /// The transaction mode, which determines when locks are acquired.
    public enum Mode {
      DEFERRED,
      IMMEDIATE,
      EXCLUSIVE
    }
  }

  /// `COMMIT` or `END`
  record Commit(Span span) implements Command {}

  /// @param savepoint the savepoint to roll back to; null for the whole transaction
  record Rollback(@Nullable Name savepoint, Span span) implements Command {}

  record Savepoint(Name name, Span span) implements Command {}

  record Release(Name savepoint, Span span) implements Command {}

  record CreateIndex(
      boolean unique,
      boolean ifNotExists,
      @Nullable Name schema,
      Name name,
      Name table,
      List<OrderTerm> columns,
      @Nullable Expression where,
      Span span)
      implements Command {
    public CreateIndex {
      columns = List.copyOf(columns);
    }

    @Override
    public List<Node> children() {
      return new Children().and(columns).and(where).list();
    }
  }

  /// @param columns empty if the column names come from the query
  record CreateView(
      boolean temporary,
      boolean ifNotExists,
      @Nullable Name schema,
      Name name,
      List<Name> columns,
      Select select,
      Span span)
      implements Command {
    public CreateView {
      columns = List.copyOf(columns);
    }

    public CreateView withQuery(List<Name> columns, Select select) {
      return new CreateView(temporary, ifNotExists, schema, name, columns, select, span);
    }

    @Override
    public List<Node> children() {
      return Children.of(select);
    }
  }

  /// @param arguments the module's arguments as written
  record CreateVirtualTable(
      boolean ifNotExists,
      @Nullable Name schema,
      Name name,
      Name module,
      List<String> arguments,
      Span span)
      implements Command {
    public CreateVirtualTable {
      arguments = List.copyOf(arguments);
    }
  }

  record Drop(ObjectType objectType, boolean ifExists, @Nullable Name schema, Name name, Span span)
      implements Command {
    public enum ObjectType {
      TABLE,
      INDEX,
      VIEW,
      TRIGGER
    }
  }

  /// PostgreSQL's `DROP TABLE a, b CASCADE` and, in the `postgres` dialect, the same for views.
  ///
  /// @param drops one or more
  /// @param cascade whether foreign keys that reference the tables are dropped; the referencing
  ///     rows are kept
  record DropTables(List<Drop> drops, boolean cascade, Span span) implements Command {
    public DropTables {
      drops = List.copyOf(drops);
    }

    @Override
    public List<Node> children() {
      return Children.of(drops);
    }
  }

  /// PostgreSQL's `ALTER INDEX index RENAME TO name`.
  record RenameIndex(boolean ifExists, @Nullable Name schema, Name index, Name name, Span span)
      implements Command {}

  /// @param value the value as written; null if the pragma is only queried
  record Pragma(@Nullable Name schema, Name name, @Nullable String value, Span span)
      implements Command {}

  record Attach(Expression file, Expression schema, @Nullable Expression key, Span span)
      implements Command {
    @Override
    public List<Node> children() {
      return Children.of(file, schema, key);
    }
  }

  record Detach(Expression schema, Span span) implements Command {
    @Override
    public List<Node> children() {
      return Children.of(schema);
    }
  }

  /// @param into the file to write to; null to rebuild the database in place
  record Vacuum(@Nullable Name schema, @Nullable Expression into, Span span) implements Command {
    @Override
    public List<Node> children() {
      return Children.of(into);
    }
  }

  /// @param name a schema, table or index; null for everything
  record Analyze(@Nullable Name schema, @Nullable Name name, Span span) implements Command {}

  /// @param name a collation, table or index; null for everything
  record Reindex(@Nullable Name schema, @Nullable Name name, Span span) implements Command {}
}
