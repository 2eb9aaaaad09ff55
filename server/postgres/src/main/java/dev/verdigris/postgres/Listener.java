package dev.verdigris.postgres;

import dev.verdigris.access.Login;
import dev.verdigris.net.FailureReason;
import dev.verdigris.postgres.backend.BackendHandle;
import dev.verdigris.postgres.backend.BackendRegistry;
import dev.verdigris.postgres.error.ClientDisconnectedException;
import dev.verdigris.postgres.error.ErrorResponseWriter;
import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.postgres.session.Services;
import dev.verdigris.postgres.session.Session;
import dev.verdigris.postgres.startup.Authentication;
import dev.verdigris.postgres.startup.ListenerConfig;
import dev.verdigris.postgres.startup.StartupHandshake;
import dev.verdigris.postgres.startup.StartupHandshake.Cancel;
import dev.verdigris.postgres.startup.StartupHandshake.StartupRequest;
import dev.verdigris.postgres.wire.MessageWriter;
import dev.verdigris.postgres.wire.ProtocolViolationException;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ClientReader;
import dev.verdigris.store.StoreException;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/// Accepts connections on one address and serves each on its own thread.
final class Listener implements AutoCloseable {
  private static final Logger LOG = System.getLogger(Listener.class.getName());

  /// How long a client may take to authenticate.
  private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(30);

  /// Connections allowed in addition to the configured limit, for clients that are authenticating
  /// or sending a cancel request. Further connections wait for a free slot.
  private static final int UNAUTHENTICATED_MAX = 100;

  /// How long to pause after a failed accept, so that file descriptors and threads can become
  /// available.
  private static final Duration ACCEPT_RETRY_DELAY = Duration.ofMillis(100);

  /// How many connections the operating system queues until they are accepted.
  private static final int BACKLOG = 256;

  private static final int KEEP_ALIVE_SECONDS = 10;
  private static final int KEEP_ALIVE_PROBES = 4;

  private volatile ListenerConfig config;
  private final Services services;
  private final BackendRegistry backends;
  private final ServerSocket server;

  /// Limits authenticated sessions.
  private final ResizableSemaphore sessionPermits;

  /// Limits all connections, because each needs a thread.
  private final ResizableSemaphore connectionPermits;

  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

  /// A semaphore whose limit can change. Lowering the limit does not revoke acquired permits.
  private static final class ResizableSemaphore extends Semaphore {
    private static final long serialVersionUID = 1;

    private int count;

    ResizableSemaphore(int count) {
      super(count);
      this.count = count;
    }

    synchronized void resize(int next) {
      if (next > count) {
        release(next - count);
      } else {
        reducePermits(count - next);
      }
      count = next;
    }
  }

  private Listener(
      ListenerConfig config, Services services, BackendRegistry backends, ServerSocket server) {
    this.config = config;
    this.services = services;
    this.backends = backends;
    this.server = server;
    this.sessionPermits = new ResizableSemaphore(config.connectionsMax());
    this.connectionPermits = new ResizableSemaphore(config.connectionsMax() + UNAUTHENTICATED_MAX);
  }

  static Listener open(ListenerConfig config, Services services, BackendRegistry backends)
      throws IOException {
    var server = new ServerSocket();
    try {
      server.setReuseAddress(true);
      server.bind(config.bindAddr(), BACKLOG);
    } catch (IOException e) {
      server.close();
      throw new IOException(
          "cannot listen on " + config.bindAddr() + ": " + FailureReason.of(e), e);
    }
    var listener = new Listener(config, services, backends, server);
    Thread.ofVirtual().name("postgres-accept").start(listener::accept);
    return listener;
  }

  /// Applies a new configuration to future connections.
  void reconfigure(ListenerConfig next) {
    sessionPermits.resize(next.connectionsMax());
    connectionPermits.resize(next.connectionsMax() + UNAUTHENTICATED_MAX);
    config = next;
  }

  InetSocketAddress configuredAddress() {
    return config.bindAddr();
  }

  InetSocketAddress address() {
    return (InetSocketAddress) server.getLocalSocketAddress();
  }

  int connections() {
    return sockets.size();
  }

  private void accept() {
    while (!server.isClosed()) {
      connectionPermits.acquireUninterruptibly();
      Socket socket = null;
      try {
        socket = server.accept();
        sockets.add(socket);
        serveOnThread(socket);
      } catch (IOException | OutOfMemoryError e) { // file descriptors or threads may be exhausted
        releaseConnection(socket);
        if (!server.isClosed()) {
          LOG.log(Level.WARNING, "could not accept a PostgreSQL connection", e);
          LockSupport.parkNanos(ACCEPT_RETRY_DELAY.toNanos());
        }
      }
    }
  }

  private void releaseConnection(@Nullable Socket socket) {
    if (socket != null) {
      close(socket);
      sockets.remove(socket);
    }
    connectionPermits.release();
  }

  private static void close(Closeable closeable) {
    try {
      closeable.close();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "could not close a socket", e);
    }
  }

  private void serveOnThread(Socket socket) {
    Thread.ofPlatform()
        .name("postgres")
        .daemon()
        .start(() -> {
          Thread loginTimer = Thread.startVirtualThread(() -> closeAfterLoginTimeout(socket));
          try {
            serve(socket, loginTimer);
          } catch (IOException
              | ProtocolViolationException
              | ClientDisconnectedException disconnected) {
            LOG.log(Level.DEBUG, "PostgreSQL client disconnected", disconnected);
          } finally {
            loginTimer.interrupt();
            releaseConnection(socket);
          }
        });
  }

  /// Closes the socket unless this thread is interrupted first. A read timeout would leave the
  /// socket in non-blocking mode, in which every later message costs two more system calls.
  private static void closeAfterLoginTimeout(Socket socket) {
    try {
      Thread.sleep(LOGIN_TIMEOUT);
      close(socket);
    } catch (InterruptedException _) {
      // The client has authenticated or disconnected.
    }
  }

  private void serve(Socket socket, Thread loginTimer) throws IOException {
    socket.setTcpNoDelay(true);
    socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEP_ALIVE_SECONDS);
    socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, KEEP_ALIVE_SECONDS);
    socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, KEEP_ALIVE_PROBES);
    ListenerConfig settings = config;
    switch (StartupHandshake.perform(socket, settings.tls())) {
      case StartupHandshake.Disconnected _ -> {}
      case Cancel(var wire, int session, int secret) -> {
        backends.cancel(session, secret);
        wire.close();
      }
      case StartupRequest client -> {
        try (var _ = client.wire()) {
          serve(client, settings, socket, loginTimer);
        }
      }
    }
  }

  private void serve(
      StartupRequest client, ListenerConfig settings, Socket socket, Thread loginTimer)
      throws IOException {
    MessageWriter out = client.wire().out();
    try {
      if (client.minorVersion() > 0 || !client.unknownOptions().isEmpty()) {
        out.begin('v').int32(3 << 16).int32(client.unknownOptions().size());
        client.unknownOptions().forEach(out::string);
        out.end();
      }
      Login login = new Authentication(client, settings, services.identities()).run();
      if (login != null) {
        requireDatabase(client, settings);
        loginTimer.interrupt();
        runWithinLimit(client, settings, login, socket);
      }
    } catch (ProtocolViolationException violation) {
      sendFatalError(
          out,
          PgException.fatal(SqlStates.PROTOCOL_VIOLATION, String.valueOf(violation.getMessage())));
    } catch (PgException | StoreException | SqliteException failure) {
      sendFatalError(out, Objects.requireNonNull(SqlStates.of(failure)));
    }
  }

  private static void sendFatalError(MessageWriter out, PgException reason) throws IOException {
    ErrorResponseWriter.error(out, reason.asFatal());
    out.flush();
  }

  /// Runs the session within the connection limit. Only authenticated clients count towards that
  /// limit.
  private void runWithinLimit(
      StartupRequest client, ListenerConfig settings, Login login, Socket socket)
      throws IOException {
    if (!sessionPermits.tryAcquire()) {
      throw PgException.fatal(
          "53300",
          "sorry, too many clients already:"
              + " api.pg.connections_max is "
              + settings.connectionsMax());
    }
    try {
      run(client, settings, login, socket);
    } finally {
      sessionPermits.release();
    }
  }

  private static void requireDatabase(StartupRequest client, ListenerConfig settings) {
    String database = client.database();
    if (!database.equals(client.user()) && !settings.acceptsDatabase().test(database)) {
      throw PgException.fatal(
          "3D000",
          "database \"" + database + "\" does not exist; the only database is named verdigris");
    }
  }

  private void run(StartupRequest client, ListenerConfig settings, Login login, Socket socket)
      throws IOException {
    BackendHandle backend =
        backends.register(login, settings.idleTransactionMax(), client.wire(), socket);
    services.listener().onSessionStarted();
    try (ClientReader reader =
        services
            .store()
            .openClientReader(
                "postgres-" + backend.processId(), backend.interruption()::isInterrupted)) {
      backend.setReaderActivity(reader.activity());
      new Session(backend, client, settings, reader, services).run();
    } catch (PgException error) { // sent before unregistering, after which the socket may be closed
      sendFatalError(client.wire().out(), error);
    } finally {
      backends.unregister(backend);
      services.listener().onSessionEnded();
    }
  }

  void stopAccepting() {
    close(server);
  }

  /// Stops accepting and closes all remaining connections.
  @Override
  public void close() {
    stopAccepting();
    sockets.forEach(Listener::close);
  }
}
