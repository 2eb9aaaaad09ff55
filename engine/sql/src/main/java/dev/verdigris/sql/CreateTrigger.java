package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// `CREATE TRIGGER ... BEGIN ... END`
///
/// @param columns the columns of `UPDATE OF`; empty for all columns
/// @param tableSchema the table's schema, which SQLite requires to be that of the trigger
/// @param steps the queries, inserts, updates and deletes of the body
public record CreateTrigger(
    boolean temporary,
    boolean ifNotExists,
    @Nullable Name schema,
    Name name,
    Time time,
    Event event,
    List<Name> columns,
    @Nullable Name tableSchema,
    Name table,
    @Nullable Expression when,
    List<Command> steps,
    Span span)
    implements Command {
  /// When the trigger fires. The default is BEFORE.
  public enum Time {
    BEFORE("BEFORE"),
    AFTER("AFTER"),
    INSTEAD_OF("INSTEAD OF");

    final String sql;

    Time(String sql) {
      this.sql = sql;
    }
  }

  /// The operation that fires the trigger.
  public enum Event {
    INSERT,
    UPDATE,
    DELETE
  }

  public CreateTrigger {
    columns = List.copyOf(columns);
    steps = List.copyOf(steps);
  }

  @Override
  public List<Node> children() {
    return new Children().and(when).and(steps).list();
  }
}
