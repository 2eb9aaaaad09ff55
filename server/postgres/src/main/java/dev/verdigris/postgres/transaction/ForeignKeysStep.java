package dev.verdigris.postgres.transaction;

import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.InteractiveTransaction;
import dev.verdigris.store.LocalSession;

/// Runs `PRAGMA foreign_keys` for the current transaction.
record ForeignKeysStep(boolean isEnforced) implements InteractiveTransaction.Step<Boolean> {
  @Override
  public Boolean run(LocalSession session) {
    try {
      session.execute("PRAGMA foreign_keys = " + (isEnforced ? "ON" : "OFF"));
    } catch (SqliteException failure) {
      throw SqlStates.of(failure, session.denialReason());
    }
    return isEnforced;
  }

  @Override
  public long digest(Boolean result) {
    return 0;
  }

  @Override
  public long bytes() {
    return 1;
  }
}
