package dev.verdigris.postgres.session;

import dev.verdigris.postgres.backend.BackendHandle;
import dev.verdigris.postgres.backend.Interruption;
import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.startup.StartupHandshake.Wire;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.StatementInfo;
import dev.verdigris.store.StatementOrigin;
import dev.verdigris.store.StatementRegistry;
import dev.verdigris.store.TrackedStatement;
import java.net.SocketException;
import org.jspecify.annotations.Nullable;

/// Registers the statements of one session with the node's [StatementRegistry], and stops a long
/// one when its client disconnects. Must be created on the session's thread.
final class StatementTracker {
  /// How often a running statement checks whether its client is still connected.
  private static final long CLIENT_CHECK_NANOS = 1_000_000_000;

  /// A statement is tracked until this is closed.
  interface Scope extends AutoCloseable {
    @Override
    void close();
  }

  private final StatementRegistry registry;
  private final Interruption interruption;
  private final StatementOrigin origin;
  private final Wire wire;
  private final Connection reader;
  private final Thread sessionThread = Thread.currentThread();
  private long checkedNanos; // confined to the session's thread

  StatementTracker(
      StatementRegistry registry, BackendHandle backend, Wire wire, Connection reader) {
    this.registry = registry;
    this.interruption = backend.interruption();
    this.origin =
        new StatementOrigin(
            StatementOrigin.Source.POSTGRES,
            backend.identity().name(),
            wire.socket().getRemoteSocketAddress());
    this.wire = wire;
    this.reader = reader;
  }

  /// @param text the client's query string; null if it is not known
  Scope track(PostgresCommand command, @Nullable String text) {
    String sql =
        text != null
            ? text
            : command instanceof PostgresCommand.Run run
                ? run.sql()
                : "-- " + command.getClass().getSimpleName();
    TrackedStatement batch = interruption.tracked();
    if (batch != null) { // Pipelined statements that run on the writer share one entry.
      batch.setSql(sql);
      return () -> {};
    }
    TrackedStatement statement = registry.begin(origin, sql);
    // The time that a write spends waiting for the writer or for its data is not limited.
    boolean reads =
        !(command instanceof PostgresCommand.Run run && run.writes()
            || command instanceof PostgresCommand.CopyIn);
    if (reads) {
      statement.attach(reader, StatementInfo.State.READING);
    }
    checkedNanos = System.nanoTime();
    interruption.beginTracking(statement, this::checkClient);
    return () -> {
      interruption.endTracking();
      if (reads) {
        statement.detach();
      }
      statement.close();
    };
  }

  /// Only the session's thread may read the socket. It polls while it runs SQL or waits for the
  /// writer.
  private void checkClient() {
    if (!sessionThread.equals(Thread.currentThread())
        || System.nanoTime() - checkedNanos < CLIENT_CHECK_NANOS) {
      return;
    }
    checkedNanos = System.nanoTime();
    if (hasClientDisconnected()) {
      interruption.request(Interruption.Request.DISCONNECTED);
    }
  }

  boolean hasClientDisconnected() {
    try {
      int timeoutMillis = wire.socket().getSoTimeout();
      wire.socket().setSoTimeout(1);
      boolean hasEnded = wire.in().hasEnded();
      wire.socket().setSoTimeout(timeoutMillis);
      return hasEnded;
    } catch (SocketException _) {
      return true;
    }
  }
}
