package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// `ALTER TABLE`. SQLite allows one change per statement and cannot alter the default, type,
/// primary key or foreign keys of an existing column. Those changes use PostgreSQL's syntax.
///
/// @param ifExists whether a missing table is ignored
public record AlterTable(
    boolean ifExists, @Nullable Name schema, Name table, List<Change> changes, Span span)
    implements Command {
  public AlterTable {
    changes = List.copyOf(changes);
  }

  @Override
  public List<Node> children() {
    return Children.of(changes);
  }

  /// One alteration of the table.
  public sealed interface Change extends Node {}

  public record RenameTo(Name name, Span span) implements Change {}

  public record RenameColumn(Name column, Name name, Span span) implements Change {}

  public record AddColumn(boolean ifNotExists, ColumnDefinition column, Span span)
      implements Change {
    @Override
    public List<Node> children() {
      return Children.of(column);
    }
  }

  public record DropColumn(boolean ifExists, Name column, Span span) implements Change {}

  /// `ADD CONSTRAINT name CHECK (...)`
  ///
  /// @param constraints one constraint, plus the nodes for its name and its `DEFERRABLE` clause
  public record AddConstraint(List<Constraint> constraints, Span span) implements Change {
    public AddConstraint {
      constraints = List.copyOf(constraints);
    }

    @Override
    public List<Node> children() {
      return Children.of(constraints);
    }
  }

  public record DropConstraint(boolean ifExists, Name name, Span span) implements Change {}

  public record RenameConstraint(Name constraint, Name name, Span span) implements Change {}

  /// `ALTER COLUMN column SET NOT NULL` or `DROP NOT NULL`
  ///
  /// @param notNull null to drop it
  public record SetNotNull(Name column, Constraint.@Nullable NotNull notNull, Span span)
      implements Change {
    @Override
    public List<Node> children() {
      return Children.of(notNull);
    }
  }

  /// `ALTER COLUMN column SET DEFAULT value` or `DROP DEFAULT`
  ///
  /// @param value null to drop it
  public record SetDefault(Name column, Constraint.@Nullable Default value, Span span)
      implements Change {
    @Override
    public List<Node> children() {
      return Children.of(value);
    }
  }

  /// `ALTER COLUMN column SET GENERATED ALWAYS` or `BY DEFAULT`
  public record SetIdentity(Name column, boolean isAlways, Span span) implements Change {}

  /// `ALTER COLUMN column TYPE type USING value`
  ///
  /// @param using computes the new values; null if unspecified. The translator turns it into an
  ///     `UPDATE`, so it is never printed
  public record SetType(Name column, String type, @Nullable Expression using, Span span)
      implements Change {
    /// Returns whether `USING` is more than a cast of the column.
    public boolean computesValues() {
      return using != null
          && !(using.withoutCast() instanceof Expression.Column same && same.name().is(column));
    }
  }
}
