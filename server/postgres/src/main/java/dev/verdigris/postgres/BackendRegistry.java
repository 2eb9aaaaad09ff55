package dev.verdigris.postgres;

import dev.verdigris.access.Identities;
import dev.verdigris.access.Login;
import dev.verdigris.postgres.StartupHandshake.Wire;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// The sessions there are, for whoever cancels a statement or ends them.
final class BackendRegistry implements AutoCloseable {
  /// How long statements may go on when the server closes.
  private static final Duration CLOSING_MAX = Duration.ofSeconds(1);

  private static final Duration BETWEEN_CLOSING_LOOKS = Duration.ofMillis(5);

  private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);

  private static final Logger LOG = System.getLogger(BackendRegistry.class.getName());
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Identities identities;
  private final Runnable noMoreChanges;
  private final Thread watch;
  private final Map<Integer, BackendHandle> open = new ConcurrentHashMap<>();
  private final AtomicInteger last = new AtomicInteger();

  BackendRegistry(Identities identities) {
    this.identities = identities;
    this.noMoreChanges =
        identities.onChange(() -> open.values().forEach(desk -> desk.identify(identities)));
    this.watch = Thread.ofVirtual().name("postgres-watch").start(this::watch);
  }

  private void watch() {
    try {
      while (true) {
        Thread.sleep(BETWEEN_LOOKS);
        open.values().forEach(BackendHandle::look);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // closed
    }
  }

  /// @param socket below the wire
  BackendHandle open(Login login, Duration idleTransactionMax, Wire wire, Socket socket) {
    var desk =
        new BackendHandle(
            last.incrementAndGet(), RANDOM.nextInt(), login, idleTransactionMax, wire, socket);
    open.put(desk.number(), desk);
    desk.identify(identities); // the rules may have changed since the login
    return desk;
  }

  void leave(BackendHandle desk) {
    open.remove(desk.number());
  }

  /// Interrupts what a session does, if the secret is its.
  void cancel(int number, int secret) {
    BackendHandle desk = open.get(number);
    if (desk != null && desk.secret() == secret) {
      desk.cancel();
    } else {
      LOG.log(
          Level.WARNING,
          "somebody wants to cancel a statement of a session that there is"
              + " not, or whose secret they do not know");
    }
  }

  /// Ends all sessions: those whose client is silent at once, the others when their statement
  /// ends, which is soon.
  @Override
  public void close() {
    watch.interrupt();
    noMoreChanges.run();
    var shutdown = Interruption.Wish.SHUTDOWN;
    long began = System.nanoTime();
    open.values().forEach(desk -> desk.interruption().wish(shutdown));
    while (!open.isEmpty() && System.nanoTime() - began < CLOSING_MAX.toNanos()) {
      open.values().forEach(desk -> desk.end(shutdown.reason()));
      LockSupport.parkNanos(BETWEEN_CLOSING_LOOKS.toNanos());
    }
    open.values().forEach(BackendHandle::disconnect);
  }
}
