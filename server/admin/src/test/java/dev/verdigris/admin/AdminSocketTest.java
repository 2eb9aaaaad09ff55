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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdminSocketTest {
  private static final List<AdminRoute<?>> ACCEPT_ALL = routes((_, _) -> {});

  @TempDir Path folder;

  private AdminSocket socket;
  private final List<String> said = new ArrayList<>();

  private final AdminClient.Replies replies =
      new AdminClient.Replies() {
        @Override
        public void log(String message) {
          said.add("log " + message);
        }

        @Override
        public void json(@Nullable Object value) {
          said.add("json " + value);
        }
      };

  private static List<AdminRoute<?>> routes(AdminHandler<AdminCommand> handler) {
    return List.of(new AdminRoute<AdminCommand>(AdminCommand::fromJson, handler));
  }

  private Path path() {
    return folder.resolve("run").resolve("admin.sock");
  }

  @BeforeEach
  void open() throws IOException {
    socket =
        AdminSocket.open(
            path(),
            routes(
                (command, out) -> {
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
  void aPathMayBeLongerThanThoseOfSocketsMayBe() throws IOException {
    int bytesMax = 103; // the limit on macOS
    int left = bytesMax - (folder + "//admin.sock").length();
    for (int length : new int[] {left, left + 1, 255}) {
      Path place = folder.resolve("x".repeat(length)).resolve("admin.sock");
      try (var _ = AdminSocket.open(place, ACCEPT_ALL);
          AdminClient client = AdminClient.connect(place)) {
        client.ask("\"Ping\"", replies);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(place)))
            .isEqualTo("rw-------");
        assertThatThrownBy(() -> AdminSocket.open(place, ACCEPT_ALL))
            .hasMessageContaining("another process is listening");
      }
      assertThat(place.getParent()).isEmptyDirectory();
    }
  }

  @Test
  void aNodeThatStopsLeavesTheSocketOfAnotherWhereItIs() throws IOException {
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
  void whatIsNoSocketStays() throws Exception {
    // a special file like /dev/null, which a test must not put at risk
    Path pipe = folder.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Object kind = Files.getAttribute(pipe, "unix:mode");
    assertThatThrownBy(() -> AdminSocket.open(pipe, ACCEPT_ALL))
        .hasMessageContaining(pipe + " already exists as a different type of file");
    assertThat(Files.getAttribute(pipe, "unix:mode")).isEqualTo(kind);

    Path file = Files.writeString(folder.resolve("state.db"), "rows");
    for (Path place : List.of(file, file.resolve("admin.sock"))) {
      assertThatThrownBy(() -> AdminSocket.open(place, ACCEPT_ALL))
          .hasMessageContaining("Set admin.uds_path")
          .hasMessageContaining(file + " already exists as a different type of file");
    }
    assertThat(file).hasContent("rows");
  }

  @Test
  void onlyAReloadThatSaysSoMayDestroy() {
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
  void aClusterIdOutOfRangeIsNoCommand() {
    try (AdminClient client = AdminClient.connect(path())) {
      client.ask("{\"Cluster\":{\"SetId\":65535}}", replies);
      assertThatThrownBy(() -> client.ask("{\"Cluster\":{\"SetId\":65536}}", replies))
          .hasMessageContaining("unknown admin command");
    }
    assertThat(said).containsExactly("log cluster 65535");
  }

  @Test
  void commandsFollowEachOtherOnOneConnection() {
    try (AdminClient client = AdminClient.connect(path())) {
      client.ask("\"Ping\"", replies);
      client.ask("{\"Cluster\":\"Members\"}", replies);
      client.ask("\"Ping\"", replies);
    }
    assertThat(said).containsExactly("log gathering", "json {id=1}", "json null");
  }

  @Test
  void aFailureIsToldAndTheConnectionGoesOn() {
    try (AdminClient client = AdminClient.connect(path())) {
      assertThatThrownBy(() -> client.ask("{\"Cluster\":\"Rejoin\"}", replies))
          .isInstanceOf(ClientException.class)
          .hasMessage("not now");
      client.ask("\"Ping\"", replies);
    }
  }

  @Test
  void whatIsNoCommandIsAnswered() {
    for (String nonsense : List.of("\"Dance\"", "{", "[1]", "{\"Cluster\":\"Nope\"}")) {
      try (AdminClient client = AdminClient.connect(path())) {
        assertThatThrownBy(() -> client.ask(nonsense, replies))
            .as(nonsense)
            .hasMessage("unknown admin command or invalid arguments");
      }
    }
  }

  @Test
  void aLengthBeyondTheLimitIsRefusedWithoutBeingRead() throws IOException {
    try (SocketChannel raw = SocketChannel.open(UnixDomainSocketAddress.of(path()))) {
      raw.write(ByteBuffer.allocate(4).putInt(Integer.MAX_VALUE).flip());
      var answer = ByteBuffer.allocate(1_000);
      while (raw.read(answer) >= 0) {
        // Read until the node closes the connection.
      }
      assertThat(
              new String(
                  answer.array(),
                  4,
                  answer.position() - 4,
                  java.nio.charset.StandardCharsets.UTF_8))
          .contains("the command is too large");
    }
  }

  @Test
  void onlyTheOwnerMayConnectAndNothingElseIsLeft() throws IOException {
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path())))
        .isEqualTo("rw-------");
    try (var entries = Files.list(path().getParent())) {
      assertThat(entries).containsExactly(path());
    }
    socket.close();
    assertThat(path()).doesNotExist();
  }

  @Test
  void aSocketInUseIsNotTakenButADeadOneIs() throws IOException {
    assertThatThrownBy(() -> AdminSocket.open(path(), ACCEPT_ALL))
        .hasMessageContaining("another process is listening");
    Path dead = folder.resolve("dead.sock");
    try (var former = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      former.bind(UnixDomainSocketAddress.of(dead));
    }
    try (AdminSocket second = AdminSocket.open(dead, ACCEPT_ALL);
        AdminClient client = AdminClient.connect(dead)) {
      client.ask("\"Ping\"", replies);
      assertThat(second).isNotNull();
    }
  }

  @Test
  void onlyTheNodesOwnUserAndRootAreAnswered() {
    UserPrincipal owner = () -> "verdigris";
    assertThat(AdminSocket.mayAsk(owner, owner)).isTrue();
    assertThat(AdminSocket.mayAsk(() -> "root", owner)).isTrue();
    assertThat(AdminSocket.mayAsk(() -> "somebody", owner)).isFalse();
  }
}
