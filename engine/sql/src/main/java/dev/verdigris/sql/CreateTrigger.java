package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// `CREATE TRIGGER ... BEGIN ... END`
///
/// @param columns of `UPDATE OF`; empty for all
/// @param tableSchema SQLite takes one, but only that of the trigger
/// @param steps queries, inserts, updates and deletes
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
  /// When it fires. BEFORE is what holds if nothing is said.
  public enum Time {
    BEFORE("BEFORE"),
    AFTER("AFTER"),
    INSTEAD_OF("INSTEAD OF");

    final String sql;

    Time(String sql) {
      this.sql = sql;
    }
  }

  /// What it fires for.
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
