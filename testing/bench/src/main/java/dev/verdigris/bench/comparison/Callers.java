package dev.verdigris.bench.comparison;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Clients that do something at the same time, each with a connection and a thread of its own.
final class Callers implements AutoCloseable {
  /// What a caller does from its start to its end.
  @FunctionalInterface
  interface Call {
    /// @param caller from 0 on
    void run(Session session, int caller) throws IOException, InterruptedException;
  }

  private final List<Session> sessions = new ArrayList<>();
  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(Thread.ofPlatform().name("caller-", 0).factory());

  /// Connects them. Each reads one row, so that the way is open when time begins to count.
  ///
  /// @param row that is there
  Callers(Cluster cluster, int count, int group, int row) throws IOException, InterruptedException {
    for (int i = 0; i < count; i++) {
      Session session = cluster.connect();
      sessions.add(session);
      session.read(group, row);
    }
  }

  /// Returns when all are done.
  ///
  /// @throws IllegalStateException if one failed
  void run(Call call) throws InterruptedException {
    var calls = new ArrayList<Future<?>>();
    for (int i = 0; i < sessions.size(); i++) {
      int caller = i;
      calls.add(
          threads.submit(
              () -> {
                call.run(sessions.get(caller), caller);
                return null;
              }));
    }
    for (Future<?> done : calls) {
      try {
        done.get();
      } catch (ExecutionException failure) {
        throw new IllegalStateException("a client failed", failure.getCause());
      }
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    sessions.forEach(Session::close);
  }
}
