package dev.verdigris.postgres.backend;

import dev.verdigris.access.Identities;
import dev.verdigris.access.Identity;
import dev.verdigris.access.Login;
import dev.verdigris.component.SqlAccess;
import dev.verdigris.postgres.error.ClientDisconnectedException;
import dev.verdigris.postgres.error.ErrorResponseWriter;
import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.startup.StartupHandshake.Wire;
import dev.verdigris.store.ReaderActivity;
import dev.verdigris.store.TablePolicy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A thread-safe handle through which other threads inspect, cancel or terminate a running session.
public final class BackendHandle {
  /// How long to wait for the client to receive the error that terminates its session.
  private static final Duration TERMINATION_TIMEOUT = Duration.ofMillis(500);

  private final int processId;
  private final int secret;
  private final Login login;
  private final Wire wire;
  private final Socket socket;
  private final Interruption interruption = new Interruption();
  private final ReentrantLock lock = new ReentrantLock();
  private final Duration idleTransactionMax;
  private volatile Identity identity;
  private volatile @Nullable ReaderActivity readerActivity;
  private boolean wasSnapshotTooOld;
  private boolean isIdle;
  private boolean holdsTransaction;
  private long idleSinceNanos;
  private @Nullable Thread terminationThread;

  /// @param processId the backend process ID reported to the client, starting at 1
  /// @param secret the key that a cancel request must present
  /// @param socket the raw socket underneath `wire`, which may add TLS
  BackendHandle(
      int processId,
      int secret,
      Login login,
      Duration idleTransactionMax,
      Wire wire,
      Socket socket) {
    this.idleTransactionMax = idleTransactionMax;
    this.processId = processId;
    this.secret = secret;
    this.login = login;
    this.identity = login.identity();
    this.wire = wire;
    this.socket = socket;
  }

  public int processId() {
    return processId;
  }

  public InetAddress clientAddress() {
    return socket.getInetAddress();
  }

  public int secret() {
    return secret;
  }

  /// Returns the client's identity with its current permissions.
  public Identity identity() {
    return identity;
  }

  /// Returns the tables to which the client is currently limited, or null if there is no limit.
  public @Nullable TablePolicy tablePolicy() {
    return SqlAccess.tablePolicy(identity);
  }

  /// Applies changed access rules to the session, and terminates it if its credential is no longer
  /// valid.
  void reauthorize(Identities identities) {
    Identity current = identities.revalidate(login);
    if (current == null) {
      interruption.request(Interruption.Request.REVOKED);
      terminateIfIdle(Interruption.Request.REVOKED.reason());
    } else {
      identity = current;
    }
  }

  public Interruption interruption() {
    return interruption;
  }

  /// Marks the session as waiting for its client. Other threads may terminate it until [#markBusy]
  /// is called.
  ///
  /// @param inTransaction whether the session has an open transaction
  /// @throws PgException if termination was requested while the session was busy
  public void markIdle(boolean inTransaction) {
    lock.lock();
    try {
      PgException reason = interruption.terminationError();
      if (reason != null) {
        throw reason;
      }
      isIdle = true;
      holdsTransaction = inTransaction;
      idleSinceNanos = System.nanoTime();
    } finally {
      lock.unlock();
    }
  }

  /// Marks the session as busy because the client has sent a message.
  ///
  /// @throws ClientDisconnectedException if the session was terminated while it was idle
  public void markBusy() {
    Thread terminating;
    lock.lock();
    try {
      terminating = terminationThread;
      isIdle = false;
      interruption.clearCancel();
    } finally {
      lock.unlock();
    }
    if (terminating != null) {
      join(terminating, Duration.ZERO);
      throw new ClientDisconnectedException(new IOException("the session was terminated"));
    }
  }

  /// Interrupts the running statement. Does nothing if the session is idle.
  void cancel() {
    lock.lock();
    try {
      if (!isIdle) {
        interruption.request(Interruption.Request.CANCELED);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Sets the activity tracker of the session's read connection.
  public void setReaderActivity(ReaderActivity activity) {
    readerActivity = activity;
  }

  /// Terminates the session if it holds resources that others need: a transaction that has been
  /// idle for too long, or an old read snapshot that it had already been asked to release at the
  /// previous check.
  void enforceLimits() {
    ReaderActivity activity = readerActivity;
    boolean isSnapshotTooOld = activity != null && activity.isInterrupted();
    if (isSnapshotTooOld && wasSnapshotTooOld && !terminateIfIdle(snapshotTooOldError())) {
      disconnect(); // the client is not reading its results
    }
    wasSnapshotTooOld = isSnapshotTooOld;
    if (isIdleInTransaction()) {
      terminateIfIdle(
          PgException.fatal(
              "25P03",
              "terminating connection due to idle-in-transaction timeout:"
                  + " api.pg.idle_transaction_secs is "
                  + idleTransactionMax.toSeconds()));
    }
  }

  private static PgException snapshotTooOldError() {
    return PgException.fatal(
        "72000",
        "terminating connection: an open cursor held an old snapshot while the write-ahead log"
            + " exceeded its size limit");
  }

  private boolean isIdleInTransaction() {
    lock.lock();
    try {
      return isIdle
          && holdsTransaction
          && System.nanoTime() - idleSinceNanos > idleTransactionMax.toNanos();
    } finally {
      lock.unlock();
    }
  }

  /// Sends `reason` to an idle client and closes its connection, asynchronously.
  ///
  /// @return false if a statement is running, in which case nothing is done
  boolean terminateIfIdle(PgException reason) {
    lock.lock();
    try {
      if (isIdle && terminationThread == null) {
        terminationThread =
            Thread.ofVirtual()
                .name("postgres-terminate")
                .start(() -> {
                  join(
                      Thread.startVirtualThread(() -> sendErrorAndClose(reason)),
                      TERMINATION_TIMEOUT);
                  disconnect();
                });
      }
      return terminationThread != null;
    } finally {
      lock.unlock();
    }
  }

  private void sendErrorAndClose(PgException reason) {
    try (wire) {
      ErrorResponseWriter.error(wire.out(), reason);
      wire.out().flush();
    } catch (IOException _) {
      // The client has disconnected or is not reading.
    }
  }

  /// @param timeout zero for no limit
  private static void join(Thread thread, Duration timeout) {
    try {
      thread.join(timeout.toMillis());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Closes the socket immediately, even if a statement is running.
  void disconnect() {
    try {
      socket.close();
    } catch (IOException _) {
      // The socket is unusable either way.
    }
  }
}
