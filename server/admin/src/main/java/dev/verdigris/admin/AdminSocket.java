package dev.verdigris.admin;

import dev.verdigris.json.JsonTrees;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.files.FileProblem;
import dev.verdigris.unix.SocketPath;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.security.SecureRandom;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// Serves the admin socket.
///
/// In both directions, a frame is a 4-byte big-endian length followed by that many bytes of JSON.
/// The response to a command is any number of `Log` and `Json` frames, followed by `"Success"` or
/// an `Error`. A client may send many commands on one connection, one after another.
///
/// The socket has mode 0600 from the moment it is reachable: it is created in a directory with mode
/// 0700 and then moved to its final path. Even if the mode is changed later, only the node's own
/// user and root are served.
public final class AdminSocket implements AutoCloseable {
  /// Request `"AwaitStop"`: Logs a line at once, and ends when the node has stopped: with an error
  /// if [no peer has confirmed some of its writes](lifecycle.md#writes-of-a-stopping-node). Request
  /// the stop on another connection.
  ///
  /// See [#endStopWatches].
  public static final String AWAIT_STOP = "AwaitStop";

  static final int COMMAND_BYTES_MAX = 1024 * 1024;
  static final int CONNECTIONS_MAX = 64;

  /// The bits of a Unix file mode that hold the file type (`S_IFMT`).
  private static final int FILE_TYPE_MASK = 0xF000;

  private static final int FILE_TYPE_SOCKET = 0xC000;

  /// The delay after a failed accept. If the process has run out of file descriptors, the
  /// connection stays pending and an immediate retry would spin.
  private static final long ACCEPT_PAUSE_NANOS = 1_000_000_000;

  /// How long a requested stop waits for the commands in progress.
  private static final long RESPONSE_WAIT_MILLIS = 2_000;

  private static final System.Logger LOG = System.getLogger(AdminSocket.class.getName());

  private final Path path;
  private final @Nullable Object fileKey;
  private final UserPrincipal owner;
  private final ServerSocketChannel server;
  private final List<AdminRoute<?>> routes;
  private final Semaphore connectionPermits = new Semaphore(CONNECTIONS_MAX);
  private final Set<SocketChannel> clients = ConcurrentHashMap.newKeySet();

  /// The clients that have sent [#AWAIT_STOP]. They stay connected when the socket is closed.
  private final Set<SocketChannel> stopWatches = ConcurrentHashMap.newKeySet();

  /// Each command in progress holds the read lock.
  private final ReadWriteLock commands = new ReentrantReadWriteLock();

  private AdminSocket(
      Path path,
      @Nullable Object fileKey,
      UserPrincipal owner,
      ServerSocketChannel server,
      List<AdminRoute<?>> routes) {
    this.path = path;
    this.fileKey = fileKey;
    this.owner = owner;
    this.server = server;
    this.routes = List.copyOf(routes);
  }

  /// Listens at `path`, replacing a stale socket that a terminated process left there.
  ///
  /// @throws IOException if the path cannot be used, or another process is listening on it
  public static AdminSocket open(Path path, List<AdminRoute<?>> routes) throws IOException {
    Path socketPath = path.toAbsolutePath();
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    @Nullable Object fileKey;
    UserPrincipal owner;
    try {
      requireFree(socketPath);
      fileKey = listen(server, socketPath);
      owner = Files.getOwner(socketPath);
    } catch (IOException failure) {
      server.close();
      throw new IOException(
          "cannot listen on the admin socket "
              + socketPath
              + ": "
              + FileProblem.describeWithPath(failure)
              + ". Set admin.uds_path to another path",
          failure);
    }
    var socket = new AdminSocket(socketPath, fileKey, owner, server, routes);
    Thread.ofVirtual().name("admin-accept").start(socket::accept);
    return socket;
  }

  /// Throws unless the path is unused or is a socket that no process listens on.
  private static void requireFree(Path socketPath) throws IOException {
    if (!Files.exists(socketPath)) {
      return;
    }
    if (((int) Files.getAttribute(socketPath, "unix:mode") & FILE_TYPE_MASK) != FILE_TYPE_SOCKET) {
      throw new FileAlreadyExistsException(socketPath.toString()); // for example, /dev/null
    }
    try (SocketPath shortPath = SocketPath.to(socketPath);
        var _ = SocketChannel.open(shortPath.address())) {
      throw new IOException("another process is listening on it");
    } catch (ConnectException _) {
      // The connection was refused, so the process that created the socket has exited.
    }
  }

  /// @return the file key, which distinguishes this socket from a later one at the same path
  private static @Nullable Object listen(ServerSocketChannel server, Path socketPath)
      throws IOException {
    Files.createDirectories(Objects.requireNonNull(socketPath.getParent()));
    String name = "." + Integer.toUnsignedString(new SecureRandom().nextInt(), 36);
    Path privateDirectory =
        Files.createDirectory(
            socketPath.resolveSibling(name),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Path temporary = privateDirectory.resolve("s");
    try (SocketPath shortPath = SocketPath.to(temporary)) {
      server.bind(shortPath.address());
      Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rw-------"));
      // A socket does not outlive its process, so it needs none of the syncs of AtomicFiles.
      Files.move(
          temporary,
          socketPath,
          StandardCopyOption.ATOMIC_MOVE,
          StandardCopyOption.REPLACE_EXISTING);
      return keyOf(socketPath);
    } finally {
      Files.deleteIfExists(temporary);
      Files.deleteIfExists(privateDirectory);
    }
  }

  private static @Nullable Object keyOf(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }

  private void accept() {
    while (server.isOpen()) {
      try {
        SocketChannel client = server.accept();
        if (!connectionPermits.tryAcquire()) {
          client.close();
          continue;
        }
        clients.add(client);
        Thread.ofVirtual().name("admin").start(() -> serve(client));
      } catch (AsynchronousCloseException _) {
        return;
      } catch (IOException failure) {
        if (server.isOpen()) {
          LOG.log(System.Logger.Level.WARNING, "admin socket accept failed", failure);
          LockSupport.parkNanos(ACCEPT_PAUSE_NANOS);
        }
      }
    }
  }

  private void serve(SocketChannel client) {
    try (client) {
      UserPrincipal peer = userOf(client);
      if (peer != null && !isAuthorized(peer, owner)) {
        sendError(
            client,
            "permission denied for user "
                + peer.getName()
                + ": only the node's own user and root may use the admin socket");
        return;
      }
      while (true) {
        byte[] frame = readFrame(client);
        if (frame == null) {
          return;
        }
        List<Object> candidates = parse(frame);
        if (candidates.contains(AWAIT_STOP)) {
          watchStop(client);
          return;
        }
        if (!dispatch(client, candidates)) {
          sendError(client, "unknown admin command or invalid arguments");
          return;
        }
      }
    } catch (ClosedChannelException | EOFException _) {
      // The client disconnected, or the socket is closing.
    } catch (IOException failure) {
      LOG.log(System.Logger.Level.DEBUG, "admin connection failed", failure);
    } finally {
      clients.remove(client);
      stopWatches.remove(client);
      connectionPermits.release();
    }
  }

  /// Returns when either side closes the connection.
  private void watchStop(SocketChannel client) throws IOException {
    clients.remove(client);
    stopWatches.add(client);
    new ReplyWriter(client).log("waiting for the node to stop");
    var _ = client.read(ByteBuffer.allocate(1));
  }

  /// Ends the responses to [#AWAIT_STOP]. Call it after [#close].
  ///
  /// @param error null if the node has stopped without a problem
  public void endStopWatches(@Nullable String error) {
    for (SocketChannel client : stopWatches) {
      try (client) {
        if (error == null) {
          writeFrame(client, "Success");
        } else {
          sendError(client, error);
        }
      } catch (IOException _) {
        // The client no longer waits.
      }
    }
  }

  /// Returns the user of the client process, or null if the operating system does not report it.
  private static @Nullable UserPrincipal userOf(SocketChannel client) throws IOException {
    return client.supportedOptions().contains(ExtendedSocketOptions.SO_PEERCRED)
        ? client.getOption(ExtendedSocketOptions.SO_PEERCRED).user()
        : null;
  }

  static boolean isAuthorized(UserPrincipal peer, UserPrincipal owner) {
    return peer.equals(owner) || peer.getName().equals("root");
  }

  /// Returns the candidate requests in a frame. Each key of an object is a separate candidate, so
  /// that unknown keys are ignored.
  private static List<Object> parse(byte[] frame) {
    try {
      return switch (JsonTrees.parseFirst(frame)) {
        case String name -> List.of(name);
        case Map<?, ?> groups ->
            groups.entrySet().stream()
                .<Object>map(group -> Collections.singletonMap(group.getKey(), group.getValue()))
                .toList();
        case null, default -> List.of();
      };
    } catch (JacksonException _) {
      return List.of();
    }
  }

  /// Executes the first candidate that has a route, and sends the result.
  ///
  /// @return false if none has a route
  private boolean dispatch(SocketChannel client, List<Object> candidates) throws IOException {
    commands.readLock().lock();
    try {
      for (Object json : candidates) {
        for (AdminRoute<?> route : routes) {
          if (route.tryHandle(json, new ReplyWriter(client))) {
            writeFrame(client, "Success");
            return true;
          }
        }
      }
      return false;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      sendError(client, "the node is stopping");
    } catch (Exception failure) {
      sendError(client, FailureReason.of(failure)); // throws if the client has disconnected
    } finally {
      commands.readLock().unlock();
    }
    return true;
  }

  private record ReplyWriter(SocketChannel client) implements AdminHandler.Replies {

    @Override
    public String user() {
      try {
        UserPrincipal peer = userOf(client);
        return peer == null ? AdminHandler.Replies.super.user() : peer.getName();
      } catch (IOException _) {
        return AdminHandler.Replies.super.user();
      }
    }

    @Override
    public void log(String message) throws IOException {
      ZonedDateTime now = ZonedDateTime.now(ZoneOffset.UTC);
      writeFrame(
          client,
          Map.of(
              "Log",
              Map.of(
                  "level",
                  "info",
                  "msg",
                  message,
                  "ts",
                  List.of(
                      now.getYear(),
                      now.getDayOfYear(),
                      now.getHour(),
                      now.getMinute(),
                      now.getSecond(),
                      now.getNano(),
                      0,
                      0,
                      0))));
    }

    @Override
    public void json(@Nullable Object value) throws IOException {
      writeFrame(client, Collections.singletonMap("Json", value));
    }
  }

  private static void sendError(SocketChannel client, String message) throws IOException {
    writeFrame(client, Map.of("Error", Map.of("msg", message)));
  }

  private static byte @Nullable [] readFrame(SocketChannel client) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(Integer.BYTES);
    while (header.hasRemaining()) {
      if (client.read(header) < 0) {
        return null;
      }
    }
    int length = header.flip().getInt();
    if (length < 0 || length > COMMAND_BYTES_MAX) {
      sendError(
          client,
          "the command is too large: "
              + Integer.toUnsignedString(length)
              + " bytes; the limit is "
              + COMMAND_BYTES_MAX);
      return null;
    }
    ByteBuffer body = ByteBuffer.allocate(length);
    while (body.hasRemaining()) {
      if (client.read(body) < 0) {
        throw new EOFException();
      }
    }
    return body.array();
  }

  private static void writeFrame(SocketChannel client, Object value) throws IOException {
    byte[] json = JsonTrees.toText(value).getBytes(StandardCharsets.UTF_8);
    ByteBuffer frame =
        ByteBuffer.allocate(Integer.BYTES + json.length).putInt(json.length).put(json).flip();
    while (frame.hasRemaining()) {
      client.write(frame);
    }
  }

  /// The command that has requested the stop may not have been answered yet.
  private void awaitResponses() {
    try {
      if (commands.writeLock().tryLock(RESPONSE_WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
        commands.writeLock().unlock();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Stops listening, closes the connections that do not [await the stop][#AWAIT_STOP] and removes the socket file, unless another process
  /// has replaced it with its own.
  @Override
  public void close() throws IOException {
    server.close();
    if (!stopWatches.isEmpty()) {
      awaitResponses();
    }
    for (SocketChannel client : clients) {
      client.close();
    }
    if (Files.exists(path) && Objects.equals(keyOf(path), fileKey)) {
      Files.deleteIfExists(path);
    }
  }
}
