package dev.verdigris.sql;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An expression whose value can differ between executions or nodes even if the data is the same.
///
/// @param text its SQL form, such as `random()`
public record NonDeterministicTerm(Cause cause, String text) {
  /// What the value depends on.
  public enum Cause {
    RANDOMNESS,
    TIME,
    /// The connection's most recent statements.
    CONNECTION,
    /// The node's most recent write.
    WRITES,
    /// The node's identity, so the value is constant on any one node.
    NODE
  }

  private static final Map<String, Cause> FUNCTIONS =
      Map.of(
          "random",
          Cause.RANDOMNESS,
          "randomblob",
          Cause.RANDOMNESS,
          "vg_key",
          Cause.RANDOMNESS,
          "changes",
          Cause.CONNECTION,
          "total_changes",
          Cause.CONNECTION,
          "last_insert_rowid",
          Cause.CONNECTION,
          "crsql_db_version",
          Cause.WRITES,
          "crsql_site_id",
          Cause.NODE);
  private static final List<String> TIME_FUNCTIONS =
      List.of("date", "time", "datetime", "julianday", "unixepoch", "strftime", "timediff");

  /// Returns all such terms in `node` and its descendants, in source order.
  public static List<NonDeterministicTerm> in(Node node) {
    return node.findAll(Expression.class).stream()
        .map(NonDeterministicTerm::of)
        .filter(Objects::nonNull)
        .toList();
  }

  private static @Nullable NonDeterministicTerm of(Node node) {
    if (node instanceof Expression.CurrentTime now) {
      return new NonDeterministicTerm(Cause.TIME, "CURRENT_" + now.part());
    }
    if (node instanceof Expression.Call call) {
      String name = call.function().folded();
      Cause cause =
          TIME_FUNCTIONS.contains(name) && isNow(name, call.arguments())
              ? Cause.TIME
              : FUNCTIONS.get(name);
      return cause == null ? null : new NonDeterministicTerm(cause, name + "()");
    }
    return null;
  }

  private static boolean isNow(String name, List<Expression> arguments) {
    int first = name.equals("strftime") ? 1 : 0;
    return arguments.size() <= first
        || is(arguments.get(first), "'subsec'", "'subsecond'")
        || arguments.stream().anyMatch(argument -> is(argument, "'now'"));
  }

  private static boolean is(Expression argument, String... texts) {
    return argument instanceof Expression.Literal literal
        && Stream.of(texts).anyMatch(literal.text()::equalsIgnoreCase);
  }
}
