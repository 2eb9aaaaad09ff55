package dev.verdigris.postgres.component;

import dev.verdigris.component.ClientObserver;
import dev.verdigris.postgres.transaction.SessionListener;
import dev.verdigris.store.Commit;

/// Reports the activity of PostgreSQL sessions to the server's [ClientObserver].
record ObserverAdapter(ClientObserver observer) implements SessionListener {
  @Override
  public void onSessionStarted() {
    observer.onPostgresLogin();
  }

  @Override
  public void onSessionEnded() {
    observer.onPostgresLogout();
  }

  @Override
  public void onQueryFinished(long nanos, boolean succeeded) {
    observer.onQuery(nanos, succeeded);
  }

  @Override
  public void onTransactionFinished(long nanos, boolean committed) {
    observer.onPostgresTransaction(nanos, committed);
  }

  @Override
  public void onCommitted(Commit commit, long nanos) {
    observer.onPostgresCommit(commit.version(), nanos);
  }
}
