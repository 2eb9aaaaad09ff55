package dev.verdigris.verify;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import java.util.List;
import java.util.stream.Collectors;

/// A row that is or may be wrong on one node, in a way that no version in flight explains.
///
/// @param node the node whose row this describes
/// @param peer the node that it was compared with
/// @param columns the columns whose cells differ; empty if the row as a whole does
/// @param stamps the versions that wrote the node's row
public record Difference(
    ActorId node,
    ActorId peer,
    TableRef table,
    PackedKey key,
    Kind kind,
    List<String> columns,
    List<Stamp> stamps,
    Outcome outcome) {
  public Difference {
    columns = List.copyOf(columns);
    stamps = List.copyOf(stamps);
  }

  public enum Kind {
    /// The same write shows different values.
    ALTERED_VALUE,
    /// The node claims a version, but lacks a write or a deletion from it.
    MISSED_WRITE,
    /// A row has vanished without a deletion.
    MISSING_ROW,
    /// A row exists that no write accounts for.
    EXTRA_ROW
  }

  public enum Outcome {
    REPAIRED,
    /// The right state is known, but repair was not requested.
    REPAIRABLE,
    /// The right state is known, but the node could not write it.
    REPAIR_FAILED,
    /// Neither the clocks nor a majority show which state is right.
    UNDECIDED
  }

  Difference with(Outcome result) {
    return new Difference(node, peer, table, key, kind, columns, stamps, result);
  }

  /// Returns the values of the primary key as SQL literals, such as `(1, 'a')`.
  public String keyText() {
    try {
      return key.unpack().stream()
          .map(SqlValue::toString)
          .collect(Collectors.joining(", ", "(", ")"));
    } catch (MalformedMessageException _) {
      return "x'" + key + "'";
    }
  }
}
