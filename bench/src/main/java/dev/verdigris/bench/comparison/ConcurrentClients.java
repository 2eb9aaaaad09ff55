package dev.verdigris.bench.comparison;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// A group of concurrent clients, each with its own session and thread.
final class ConcurrentClients implements AutoCloseable {
  /// The work that one client performs.
  @FunctionalInterface
  interface Call {
    /// Runs the work.
    ///
    /// @param caller the zero-based client index
    void run(Session session, int caller) throws IOException, InterruptedException;
  }

  private final List<Session> sessions = new ArrayList<>();
  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(Thread.ofPlatform().name("caller-", 0).factory());

  /// Connects the clients. Each reads one row so that its connection is established before timing
  /// starts.
  ///
  /// @param row the number of an existing row
  ConcurrentClients(Deployment cluster, int count, int group, int row)
      throws IOException, InterruptedException {
    for (int i = 0; i < count; i++) {
      Session session = cluster.connect();
      sessions.add(session);
      session.read(group, row);
    }
  }

  /// Runs `call` on every client and waits for all of them.
  ///
  /// @throws IllegalStateException if a client fails
  void run(Call call) throws InterruptedException {
    var calls = new ArrayList<Future<?>>();
    for (int i = 0; i < sessions.size(); i++) {
      int caller = i;
      calls.add(
          threads.submit(() -> {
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
