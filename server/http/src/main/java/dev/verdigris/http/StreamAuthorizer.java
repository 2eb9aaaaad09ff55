package dev.verdigris.http;

import dev.verdigris.access.Identity;
import dev.verdigris.http.message.RequestPrincipal;
import dev.verdigris.live.LiveInfo;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.DiscardQueries;
import dev.verdigris.store.QueryExecutor;
import dev.verdigris.store.SqlNames;
import dev.verdigris.store.TablePolicy;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/// Applies a user's grants to streams. Live queries are shared between users and run without
/// restrictions, so each subscriber is checked as if it ran the query itself. Thread-safe.
final class StreamAuthorizer {
  private static final Duration COMPILE_WAIT_MAX = Duration.ofSeconds(30);

  private final QueryExecutor store;

  StreamAuthorizer(QueryExecutor store) {
    this.store = store;
  }

  /// @throws SqliteException if the user has grants and may not run `sql`, or it does not compile
  void check(RequestPrincipal principal, String sql) {
    TablePolicy policy = principal.tablePolicy();
    if (policy != null) {
      store.query(
          Deadline.after(COMPILE_WAIT_MAX),
          session -> {
            session.restrictTables(policy);
            try (var _ = session.prepareFirst(sql)) {
              return true;
            }
          });
    }
  }

  /// Returns the tables whose grants a live query needs.
  static List<String> grantsFor(LiveInfo query) {
    return query.tables().equals(List.of(SqlNames.DISCARDED))
        ? List.of(DiscardQueries.tableOf(query.sql()))
        : query.tables();
  }

  /// Returns whether a user may still receive a stream.
  ///
  /// @param tables returns the tables that the stream reads; called only for a user with grants
  static boolean mayContinue(Identity user, Supplier<List<String>> tables) {
    return !user.isLimitedToTables()
        || tables.get().stream().allMatch(table -> TablePolicy.mayRead(table, user::mayReadTable));
  }
}
