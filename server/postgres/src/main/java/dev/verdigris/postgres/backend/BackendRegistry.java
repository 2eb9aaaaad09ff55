package dev.verdigris.postgres.backend;

import dev.verdigris.access.Identities;
import dev.verdigris.access.Login;
import dev.verdigris.concurrent.TaskThread;
import dev.verdigris.postgres.startup.StartupHandshake.Wire;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// Tracks the open sessions so that their statements can be cancelled and the sessions terminated.
public final class BackendRegistry implements AutoCloseable {
  /// How long running statements may continue after the server starts to close.
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration SHUTDOWN_POLL_INTERVAL = Duration.ofMillis(5);

  private static final Duration LIMIT_CHECK_INTERVAL = Duration.ofSeconds(1);

  private static final Logger LOG = System.getLogger(BackendRegistry.class.getName());
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Identities identities;
  private final Runnable unsubscribe;
  private final TaskThread watchdog = new TaskThread(Thread.ofVirtual().name("postgres-watch"));
  private final Map<Integer, BackendHandle> backends = new ConcurrentHashMap<>();
  private final AtomicInteger lastProcessId = new AtomicInteger();

  public BackendRegistry(Identities identities) {
    this.identities = identities;
    this.unsubscribe =
        identities.onChange(
            () -> backends.values().forEach(backend -> backend.reauthorize(identities)));
    var _ =
        watchdog.repeat(
            LIMIT_CHECK_INTERVAL,
            LIMIT_CHECK_INTERVAL,
            () -> backends.values().forEach(BackendHandle::enforceLimits));
  }

  /// @param socket the raw socket underneath `wire`
  public BackendHandle register(
      Login login, Duration idleTransactionMax, Wire wire, Socket socket) {
    var backend =
        new BackendHandle(
            lastProcessId.incrementAndGet(),
            RANDOM.nextInt(),
            login,
            idleTransactionMax,
            wire,
            socket);
    backends.put(backend.processId(), backend);
    backend.reauthorize(identities); // the access rules may have changed since authentication
    return backend;
  }

  public void unregister(BackendHandle backend) {
    backends.remove(backend.processId());
  }

  /// Cancels a session's running statement if `secret` matches the session's key.
  public void cancel(int processId, int secret) {
    BackendHandle backend = backends.get(processId);
    if (backend != null && backend.secret() == secret) {
      backend.cancel();
    } else {
      LOG.log(
          Level.WARNING,
          "ignored a cancel request with an unknown process ID or a wrong secret key");
    }
  }

  /// Terminates all sessions: idle ones immediately, and busy ones as soon as their interrupted
  /// statement stops.
  @Override
  public void close() {
    watchdog.stop();
    unsubscribe.run();
    var shutdown = Interruption.Request.SHUTDOWN;
    long startNanos = System.nanoTime();
    backends.values().forEach(backend -> backend.interruption().request(shutdown));
    while (!backends.isEmpty() && System.nanoTime() - startNanos < SHUTDOWN_TIMEOUT.toNanos()) {
      backends.values().forEach(backend -> backend.terminateIfIdle(shutdown.reason()));
      LockSupport.parkNanos(SHUTDOWN_POLL_INTERVAL.toNanos());
    }
    backends.values().forEach(BackendHandle::disconnect);
  }
}
