package dev.verdigris.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.client.AdminClient;
import dev.verdigris.client.ClientException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdminSocketTest {
  private static final List<AdminRoute<?>> ACCEPT_ALL = routes((_, _) -> {});

  @TempDir Path directory;

  private AdminSocket socket;
  private final List<String> received = new ArrayList<>();

  private final AdminClient.Replies replies =
      new AdminClient.Replies() {
        @Override
        public void log(String message) {
          received.add("log " + message);
        }

        @Override
        public void json(@Nullable Object value) {
          received.add("json " + value);
        }
      };

  private static List<AdminRoute<?>> routes(AdminHandler<AdminCommand> handler) {
    return List.of(new AdminRoute<AdminCommand>(AdminCommand::fromJson, handler));
  }

  private Path path() {
    return directory.resolve("run").resolve("admin.sock");
  }

  @BeforeEach
  void open() throws IOException {
    socket =
        AdminSocket.open(
            path(),
            routes((command, out) -> {
              switch (command) {
                case BasicCommand.MEMBERS -> {
                  out.log("gathering");
                  out.json(Map.of("id", 1L));
                  out.json(null);
                }
                case AdminCommand.SetClusterId(var cluster) -> out.log("cluster " + cluster);
                case BasicCommand.REJOIN -> throw new IllegalStateException("not now");
                default -> {}
              }
            }));
  }

  @AfterEach
  void close() throws IOException {
    socket.close();
  }

  @Test
  void acceptsPathLongerThanTheUnixSocketLimit() throws IOException {
    int bytesMax = 103; // the limit on macOS
    int remaining = bytesMax - (directory + "//admin.sock").length();
    for (int length : new int[] {remaining, remaining + 1, 255}) {
      Path socketPath = directory.resolve("x".repeat(length)).resolve("admin.sock");
      try (var _ = AdminSocket.open(socketPath, ACCEPT_ALL);
          AdminClient client = AdminClient.connect(socketPath)) {
        client.ask("\"Ping\"", replies);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(socketPath)))
            .isEqualTo("rw-------");
        assertThatThrownBy(() -> AdminSocket.open(socketPath, ACCEPT_ALL))
            .hasMessageContaining("another process is listening");
      }
      assertThat(socketPath.getParent()).isEmptyDirectory();
    }
  }

  @Test
  void commandThatStopsTheNodeIsAnsweredBeforeItsConnectionCloses() throws Exception {
    Path path = directory.resolve("stopping.sock");
    var stop = new AtomicReference<Thread>();
    AdminHandler<AdminCommand> handler =
        (_, out) -> {
          Thread closer = Objects.requireNonNull(stop.get());
          closer.start();
          while (closer.isAlive() && closer.getState() != Thread.State.TIMED_WAITING) {
            Thread.yield();
          }
          out.log("stopping");
        };
    var stopping = AdminSocket.open(path, routes(handler));
    try (AdminClient watch = AdminClient.connect(path);
        AdminClient client = AdminClient.connect(path)) {
      Callable<Boolean> close =
          () -> {
            stopping.close();
            stopping.endStopWatches(null);
            return true;
          };
      stop.set(Thread.ofPlatform().unstarted(new FutureTask<>(close)));

      AdminRequest awaitStop = () -> AdminSocket.AWAIT_STOP;
      awaitStop.send(watch, _ -> client.ask("\"Ping\"", replies), _ -> {});
    }

    assertThat(received).containsExactly("log stopping");
  }

  @Test
  void closeKeepsSocketThatAnotherServerCreated() throws IOException {
    Files.delete(path()); // as a job that cleans /tmp would
    try (var _ = AdminSocket.open(path(), ACCEPT_ALL)) {
      socket.close();
      try (AdminClient client = AdminClient.connect(path())) {
        client.ask("\"Ping\"", replies);
      }
    }
    assertThat(path()).doesNotExist();
  }

  @Test
  void doesNotReplaceFileThatIsNotASocket() throws Exception {
    // a special file like /dev/null, which a test must not put at risk
    Path pipe = directory.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Object mode = Files.getAttribute(pipe, "unix:mode");
    assertThatThrownBy(() -> AdminSocket.open(pipe, ACCEPT_ALL))
        .hasMessageContaining(pipe + " already exists as a different type of file");
    assertThat(Files.getAttribute(pipe, "unix:mode")).isEqualTo(mode);

    Path file = Files.writeString(directory.resolve("state.db"), "rows");
    for (Path socketPath : List.of(file, file.resolve("admin.sock"))) {
      assertThatThrownBy(() -> AdminSocket.open(socketPath, ACCEPT_ALL))
          .hasMessageContaining("Set admin.uds_path")
          .hasMessageContaining(file + " already exists as a different type of file");
    }
    assertThat(file).hasContent("rows");
  }

  @Test
  void reloadIsDestructiveOnlyWhenRequested() {
    assertThat(AdminCommand.fromJson("Reload")).isEqualTo(new AdminCommand.Reload(false));
    assertThat(AdminCommand.fromJson(Map.of("Reload", Map.of())))
        .isEqualTo(new AdminCommand.Reload(false));
    assertThat(AdminCommand.fromJson(Map.of("Reload", Map.of("allow_destructive", "yes"))))
        .isEqualTo(new AdminCommand.Reload(false));
    assertThat(AdminCommand.fromJson(Map.of("Reload", Map.of("allow_destructive", true))))
        .isEqualTo(new AdminCommand.Reload(true));
    assertThat(AdminCommand.fromJson("Vacuum"))
        .isEqualTo(new AdminCommand.Vacuum(Duration.ofSeconds(30)));
    assertThat(AdminCommand.fromJson(Map.of("Vacuum", Map.of("max_wait_seconds", 5L))))
        .isEqualTo(new AdminCommand.Vacuum(Duration.ofSeconds(5)));
    assertThat(AdminCommand.fromJson(Map.of("Vacuum", Map.of("max_wait_seconds", 0L)))).isNull();
  }

  @Test
  void rejectsClusterIdOutOfRange() {
    try (AdminClient client = AdminClient.connect(path())) {
      client.ask("{\"Cluster\":{\"SetId\":65535}}", replies);
      assertThatThrownBy(() -> client.ask("{\"Cluster\":{\"SetId\":65536}}", replies))
          .hasMessageContaining("unknown admin command");
    }
    assertThat(received).containsExactly("log cluster 65535");
  }

  @Test
  void servesSeveralCommandsOnOneConnection() {
    try (AdminClient client = AdminClient.connect(path())) {
      client.ask("\"Ping\"", replies);
      client.ask("{\"Cluster\":\"Members\"}", replies);
      client.ask("\"Ping\"", replies);
    }
    assertThat(received).containsExactly("log gathering", "json {id=1}", "json null");
  }

  @Test
  void failedCommandReturnsErrorAndKeepsConnectionOpen() {
    try (AdminClient client = AdminClient.connect(path())) {
      assertThatThrownBy(() -> client.ask("{\"Cluster\":\"Rejoin\"}", replies))
          .isInstanceOf(ClientException.class)
          .hasMessage("not now");
      client.ask("\"Ping\"", replies);
    }
  }

  @Test
  void invalidCommandReturnsError() {
    for (String invalid : List.of("\"Dance\"", "{", "[1]", "{\"Cluster\":\"Nope\"}")) {
      try (AdminClient client = AdminClient.connect(path())) {
        assertThatThrownBy(() -> client.ask(invalid, replies))
            .as(invalid)
            .hasMessage("unknown admin command or invalid arguments");
      }
    }
  }

  @Test
  void rejectsOversizedFrameWithoutReadingIt() throws IOException {
    try (SocketChannel raw = SocketChannel.open(UnixDomainSocketAddress.of(path()))) {
      raw.write(ByteBuffer.allocate(4).putInt(Integer.MAX_VALUE).flip());
      var response = ByteBuffer.allocate(1_000);
      while (raw.read(response) >= 0) {
        // Read until the node closes the connection.
      }
      assertThat(
              new String(
                  response.array(),
                  4,
                  response.position() - 4,
                  java.nio.charset.StandardCharsets.UTF_8))
          .contains("the command is too large");
    }
  }

  @Test
  void socketIsOwnerOnlyAndLeavesNoFilesBehind() throws IOException {
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path())))
        .isEqualTo("rw-------");
    try (var entries = Files.list(path().getParent())) {
      assertThat(entries).containsExactly(path());
    }
    socket.close();
    assertThat(path()).doesNotExist();
  }

  @Test
  void replacesStaleSocketButNotOneInUse() throws IOException {
    assertThatThrownBy(() -> AdminSocket.open(path(), ACCEPT_ALL))
        .hasMessageContaining("another process is listening");
    Path stale = directory.resolve("dead.sock");
    try (var previous = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      previous.bind(UnixDomainSocketAddress.of(stale));
    }
    try (AdminSocket second = AdminSocket.open(stale, ACCEPT_ALL);
        AdminClient client = AdminClient.connect(stale)) {
      client.ask("\"Ping\"", replies);
      assertThat(second).isNotNull();
    }
  }

  @Test
  void authorizesOnlyOwnerAndRoot() {
    UserPrincipal owner = () -> "verdigris";
    assertThat(AdminSocket.isAuthorized(owner, owner)).isTrue();
    assertThat(AdminSocket.isAuthorized(() -> "root", owner)).isTrue();
    assertThat(AdminSocket.isAuthorized(() -> "somebody", owner)).isFalse();
  }
}
