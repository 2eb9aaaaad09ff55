package dev.verdigris.component;

import dev.verdigris.access.Identity;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.RowGuard;
import dev.verdigris.store.TablePolicy;
import org.jspecify.annotations.Nullable;

/// Applies a user's permissions to SQL, in the same way for every interface.
public final class SqlAccess {
  private SqlAccess() {}

  /// Returns the tables to which a user is limited, or null if there is no limit.
  public static @Nullable TablePolicy tablePolicy(Identity user) {
    return user.isLimitedToTables()
        ? new TablePolicy(
            user.policy() == null
                ? user.name()
                : user.name() + ", whose policy excludes the tables of service discovery,",
            user::mayReadTable,
            user::mayWriteTable)
        : null;
  }

  /// Limits the later statements of a transaction to what a user may do.
  public static void restrict(LocalSession session, Identity user) {
    session.restrictTables(tablePolicy(user));
    session.guardRows(
        user.mayWriteOwnedRows()
            ? null
            : new RowGuard(
                user.name(),
                Identity.OWNED_TABLES,
                "SELECT name FROM discovery_nodes WHERE actor <> ''",
                Identity.CLOSED_TABLES,
                "register = true to change what service discovery maintains"));
  }
}
