package dev.verdigris.postgres;

import dev.verdigris.access.Login;
import dev.verdigris.postgres.StartupHandshake.Cancel;
import dev.verdigris.postgres.StartupHandshake.LogIn;
import dev.verdigris.postgres.wire.Outgoing;
import dev.verdigris.postgres.wire.ProtocolViolation;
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

/// Takes connections at one address, each to a thread of its own.
final class Listener implements AutoCloseable {
  private static final Logger LOG = System.getLogger(Listener.class.getName());

  /// How long a client may take to log in.
  private static final Duration LOGIN_MAX = Duration.ofSeconds(30);

  /// Connections beside those that are allowed, of clients that log in or cancel something. More
  /// wait until one of them is done.
  private static final int LOGGING_IN_MAX = 100;

  /// How long to wait for files and threads to be free again.
  private static final Duration AFTER_FAILURE = Duration.ofMillis(100);

  /// Connections that the system holds until they are taken.
  private static final int BACKLOG = 256;

  private static final int KEEP_ALIVE_SECONDS = 10;
  private static final int KEEP_ALIVE_PROBES = 4;

  private volatile ListenerConfig config;
  private final Services services;
  private final BackendRegistry desks;
  private final ServerSocket server;

  /// For those who have logged in.
  private final Places room;

  /// For all connections, as each has a thread.
  private final Places seats;

  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

  /// As many as there are now; who has one keeps it.
  private static final class Places extends Semaphore {
    private static final long serialVersionUID = 1;

    private int count;

    Places(int count) {
      super(count);
      this.count = count;
    }

    synchronized void become(int next) {
      if (next > count) {
        release(next - count);
      } else {
        reducePermits(count - next);
      }
      count = next;
    }
  }

  private Listener(
      ListenerConfig config, Services services, BackendRegistry desks, ServerSocket server) {
    this.config = config;
    this.services = services;
    this.desks = desks;
    this.server = server;
    this.room = new Places(config.connectionsMax());
    this.seats = new Places(config.connectionsMax() + LOGGING_IN_MAX);
  }

  static Listener open(ListenerConfig config, Services services, BackendRegistry desks)
      throws IOException {
    var server = new ServerSocket();
    try {
      server.setReuseAddress(true);
      server.bind(config.bindAddr(), BACKLOG);
    } catch (IOException e) {
      server.close();
      throw e;
    }
    var listener = new Listener(config, services, desks, server);
    Thread.ofVirtual().name("postgres-accept").start(listener::accept);
    return listener;
  }

  /// Has clients that connect from now on follow these rules.
  void use(ListenerConfig next) {
    room.become(next.connectionsMax());
    seats.become(next.connectionsMax() + LOGGING_IN_MAX);
    config = next;
  }

  InetSocketAddress boundTo() {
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
      seats.acquireUninterruptibly();
      Socket socket = null;
      try {
        socket = server.accept();
        sockets.add(socket);
        serveOnThread(socket);
      } catch (IOException | OutOfMemoryError e) { // there may be no more files, or threads
        leave(socket);
        if (!server.isClosed()) {
          LOG.log(Level.WARNING, "a connection could not be taken", e);
          LockSupport.parkNanos(AFTER_FAILURE.toNanos());
        }
      }
    }
  }

  private void leave(@Nullable Socket socket) {
    if (socket != null) {
      close(socket);
      sockets.remove(socket);
    }
    seats.release();
  }

  private static void close(Closeable each) {
    try {
      each.close();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "a socket did not close", e);
    }
  }

  private void serveOnThread(Socket socket) {
    Thread.ofPlatform()
        .name("postgres")
        .daemon()
        .start(
            () -> {
              try {
                serve(socket);
              } catch (IOException | ProtocolViolation | ClientGone gone) {
                LOG.log(Level.DEBUG, "a client of PostgreSQL has gone", gone);
              } finally {
                leave(socket);
              }
            });
  }

  private void serve(Socket socket) throws IOException {
    socket.setTcpNoDelay(true);
    socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEP_ALIVE_SECONDS);
    socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, KEEP_ALIVE_SECONDS);
    socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, KEEP_ALIVE_PROBES);
    socket.setSoTimeout(Math.toIntExact(LOGIN_MAX.toMillis()));
    ListenerConfig rules = config;
    switch (StartupHandshake.hear(socket, rules.tls())) {
      case StartupHandshake.Nothing _ -> {}
      case Cancel(var wire, int session, int secret) -> {
        desks.cancel(session, secret);
        wire.socket().close(); // in order, if it is encrypted
      }
      case LogIn client -> {
        try (Socket _ = client.wire().socket()) { // in order, if it is encrypted
          serve(client, rules, socket);
        }
      }
    }
  }

  private void serve(LogIn client, ListenerConfig rules, Socket socket) throws IOException {
    Outgoing out = client.wire().out();
    try {
      if (client.minorVersion() > 0 || !client.unknown().isEmpty()) {
        out.begin('v').int32(3 << 16).int32(client.unknown().size());
        client.unknown().forEach(out::string);
        out.end();
      }
      Login login = new Authentication(client, rules, services.identities()).run();
      if (login != null) {
        requireDatabase(client, rules);
        client.wire().socket().setSoTimeout(0);
        takeRoom(client, rules, login, socket);
      }
    } catch (ProtocolViolation violation) {
      refuse(
          out, PgError.fatal(SqlStates.PROTOCOL_VIOLATION, String.valueOf(violation.getMessage())));
    } catch (PgError | StoreException | SqliteException refused) {
      refuse(out, Objects.requireNonNull(SqlStates.of(refused)));
    }
  }

  private static void refuse(Outgoing out, PgError reason) throws IOException {
    ErrorResponseWriter.error(out, reason.asFatal());
    out.flush();
  }

  /// Only who has proved who they are takes room from others.
  private void takeRoom(LogIn client, ListenerConfig rules, Login login, Socket socket)
      throws IOException {
    if (!room.tryAcquire()) {
      throw PgError.fatal(
          "53300",
          "sorry, too many clients already:"
              + " api.pg.connections_max is "
              + rules.connectionsMax());
    }
    try {
      run(client, rules, login, socket);
    } finally {
      room.release();
    }
  }

  private static void requireDatabase(LogIn client, ListenerConfig rules) {
    String database = client.database();
    if (!database.equals(client.user()) && !rules.serves().test(database)) {
      throw PgError.fatal(
          "3D000",
          "database \"" + database + "\" does not exist: there is" + " one, called verdigris");
    }
  }

  private void run(LogIn client, ListenerConfig rules, Login login, Socket socket)
      throws IOException {
    BackendHandle desk = desks.open(login, rules.idleTransactionMax(), client.wire(), socket);
    services.listener().began();
    try (ClientReader reader =
        services
            .store()
            .openClientReader("postgres-" + desk.number(), desk.interruption()::isDue)) {
      desk.reads(reader.activity());
      new Session(desk, client, rules, reader, services).run();
    } catch (PgError ended) { // told before the desk is left, after which the wire may be cut
      refuse(client.wire().out(), ended);
    } finally {
      desks.leave(desk);
      services.listener().ended();
    }
  }

  void stopAccepting() {
    close(server);
  }

  /// Cuts all connections that are left.
  @Override
  public void close() {
    stopAccepting();
    sockets.forEach(Listener::close);
  }
}
