package dev.verdigris.store.replica;

import dev.verdigris.crr.capture.Capture;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.RowGuard;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Applies a [RowGuard] to one transaction. Confined to the writer thread.
final class OwnedRows implements Capture.Veto {
  private final RowGuard guard;

  /// Null until a statement mentions a guarded table. One that reaches it only through a trigger may
  /// change none of its rows.
  private @Nullable Set<String> owners;

  OwnedRows(RowGuard guard) {
    this.guard = guard;
  }

  RowGuard guard() {
    return guard;
  }

  /// Returns whether [#loadOwners] must precede a statement.
  boolean needsOwners(String sql) {
    if (owners != null) {
      return false;
    }
    String lowercase = sql.toLowerCase(Locale.ROOT);
    return guard.tables().stream().anyMatch(lowercase::contains);
  }

  void loadOwners(Connection connection) {
    try {
      owners =
          connection.query(guard.ownersQuery()).texts().stream()
              .map(each -> each.toLowerCase(Locale.ROOT))
              .collect(Collectors.toSet());
    } catch (SqliteException _) {
      // The tables may not exist. If they do, all of their rows stay protected.
    }
  }

  @Override
  public @Nullable String objectionTo(ReplicatedTable table, Arguments arguments, int firstKey) {
    if (guard.closedTables().contains(table.name())) {
      return "permission denied for table %s: user %s needs %s"
          .formatted(table.name(), guard.user(), guard.requirement());
    } else if (!guard.tables().contains(table.name())) {
      return null;
    }
    String owner = String.valueOf(arguments.textAt(firstKey));
    return owners != null && !owners.contains(owner.toLowerCase(Locale.ROOT))
        ? null
        : "permission denied for the rows of %s in table %s: user %s needs %s"
            .formatted(owner, table.name(), guard.user(), guard.requirement());
  }
}
