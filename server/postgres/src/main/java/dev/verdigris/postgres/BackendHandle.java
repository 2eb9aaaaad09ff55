package dev.verdigris.postgres;

import dev.verdigris.access.Identities;
import dev.verdigris.access.Identity;
import dev.verdigris.access.Login;
import dev.verdigris.postgres.StartupHandshake.Wire;
import dev.verdigris.store.ReaderActivity;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// What others may know and do of a session while it runs on its thread.
final class BackendHandle {
  /// How long a client may take to hear why its session ends.
  private static final Duration FAREWELL_MAX = Duration.ofMillis(500);

  private final int number;
  private final int secret;
  private final Login login;
  private final Wire wire;
  private final Socket socket;
  private final Interruption interruption = new Interruption();
  private final ReentrantLock lock = new ReentrantLock();
  private final Duration idleTransactionMax;
  private volatile Identity identity;
  private volatile @Nullable ReaderActivity reading;
  private boolean wasTooOld;
  private boolean isResting;
  private boolean holdsTransaction;
  private long restingSince;
  private @Nullable Thread farewell;

  /// @param number by which clients know it, from 1
  /// @param secret that whoever wants to cancel must know too
  /// @param socket below the wire, which may be encrypted
  BackendHandle(
      int number, int secret, Login login, Duration idleTransactionMax, Wire wire, Socket socket) {
    this.idleTransactionMax = idleTransactionMax;
    this.number = number;
    this.secret = secret;
    this.login = login;
    this.identity = login.identity();
    this.wire = wire;
    this.socket = socket;
  }

  int number() {
    return number;
  }

  int secret() {
    return secret;
  }

  /// Who the client is, and what they may do now.
  Identity identity() {
    return identity;
  }

  /// The rules have changed: the session goes by the new ones, or ends if its client could not
  /// log in any more.
  void identify(Identities identities) {
    Identity now = identities.now(login);
    if (now == null) {
      interruption.wish(Interruption.Wish.REVOKED);
      end(Interruption.Wish.REVOKED.reason());
    } else {
      identity = now;
    }
  }

  Interruption interruption() {
    return interruption;
  }

  /// The session waits for its client; until [#work] others may end it.
  ///
  /// @param inTransaction whether it has one open
  /// @throws PgError if somebody wanted that while it was busy
  void rest(boolean inTransaction) {
    lock.lock();
    try {
      PgError reason = interruption.end();
      if (reason != null) {
        throw reason;
      }
      isResting = true;
      holdsTransaction = inTransaction;
      restingSince = System.nanoTime();
    } finally {
      lock.unlock();
    }
  }

  /// The client has sent something.
  ///
  /// @throws ClientGone if the session was ended meanwhile
  void work() {
    Thread ending;
    lock.lock();
    try {
      ending = farewell;
      isResting = false;
      interruption.forget();
    } finally {
      lock.unlock();
    }
    if (ending != null) {
      awaitEnd(ending, Duration.ZERO);
      throw new ClientGone(new IOException("the session was ended"));
    }
  }

  /// Interrupts the statement under way; if there is none, nothing happens.
  void cancel() {
    lock.lock();
    try {
      if (!isResting) {
        interruption.wish(Interruption.Wish.CANCELED);
      }
    } finally {
      lock.unlock();
    }
  }

  /// What the session reads with.
  void reads(ReaderActivity activity) {
    reading = activity;
  }

  /// Ends the session if its client holds what others need: a transaction that it has left open
  /// for too long, or an old snapshot that it was to give up when this last looked.
  void look() {
    ReaderActivity activity = reading;
    boolean isTooOld = activity != null && activity.isInterrupted();
    if (isTooOld && wasTooOld && !end(tooOld())) {
      disconnect(); // the client does not take what it is sent
    }
    wasTooOld = isTooOld;
    if (isIdleInTransaction()) {
      end(
          PgError.fatal(
              "25P03",
              "terminating connection due to idle-in-transaction timeout:"
                  + " api.pg.idle_transaction_secs is "
                  + idleTransactionMax.toSeconds()));
    }
  }

  private static PgError tooOld() {
    return PgError.fatal(
        "72000",
        "terminating connection: an open cursor held an old snapshot,"
            + " and the write-ahead log has outgrown its limit");
  }

  private boolean isIdleInTransaction() {
    lock.lock();
    try {
      return isResting
          && holdsTransaction
          && System.nanoTime() - restingSince > idleTransactionMax.toNanos();
    } finally {
      lock.unlock();
    }
  }

  /// Tells a client that is waited for why its session ends, and ends it. Does not wait for that.
  ///
  /// @return false if a statement is under way
  boolean end(PgError reason) {
    lock.lock();
    try {
      if (isResting && farewell == null) {
        farewell =
            Thread.ofVirtual()
                .name("postgres-farewell")
                .start(
                    () -> {
                      awaitEnd(Thread.startVirtualThread(() -> leave(reason)), FAREWELL_MAX);
                      disconnect();
                    });
      }
      return farewell != null;
    } finally {
      lock.unlock();
    }
  }

  private void leave(PgError reason) {
    try (Socket _ = wire.socket()) { // in order, if it is encrypted
      ErrorResponseWriter.error(wire.out(), reason);
      wire.out().flush();
    } catch (IOException _) {
      // It has gone, or does not read.
    }
  }

  /// @param longest zero for no limit
  private static void awaitEnd(Thread other, Duration longest) {
    try {
      other.join(longest.toMillis());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Cuts the connection, whatever is under way there.
  void disconnect() {
    try {
      socket.close();
    } catch (IOException _) {
      // It is of no more use either way.
    }
  }
}
