package dev.verdigris.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsulClientTest {
  private static final Duration SOON = Duration.ofMinutes(1);

  private final ConsulStandIn consul = new ConsulStandIn();

  @AfterEach
  void close() {
    consul.close();
  }

  @Test
  void everyQuestionCarriesTokenNamespacePartitionAndDatacenter() throws Exception {
    var scope = new ConsulClient.Scope("s3cret", "team a", "p1", "dc2");
    try (var link = new ConsulClient(consul.address(), null, scope)) {
      link.await(link.ask("agent/services", Map.of("index", "7"), SOON));
    }
    assertThat(consul.asked())
        .containsExactly("/v1/agent/services?ns=team%20a&partition=p1&dc=dc2&index=7 s3cret");
    assertThat(scope.toString()).doesNotContain("s3cret");
  }

  @Test
  void anAgentThatDoesNotAnswerIsGivenUp() {
    consul.stall();
    try (var link = new ConsulClient(consul.address(), null, ConsulClient.Scope.NONE)) {
      assertThatThrownBy(
              () -> link.await(link.ask("agent/services", Map.of(), Duration.ofMillis(20))))
          .isInstanceOf(IOException.class)
          .hasMessage("cannot reach Consul at " + consul.address() + ": the request timed out");
    }
  }

  @Test
  void aSocketIsAsGoodAsAPort(@TempDir Path folder) throws Exception {
    consul.service("web-1", "web", 80);
    consul.check("up", "web-1", "passing", "");
    Path socket = folder.resolve("consul.sock");
    try (var _ = new Relay(socket, consul.address());
        var link = new ConsulClient(ConsulClient.UNIX + socket, null, ConsulClient.Scope.NONE)) {
      assertThat(
              Listing.parse(link.await(link.ask("agent/services", Map.of(), SOON)), Service::of)
                  .entries())
          .containsOnlyKeys("web-1");
      Answer health = link.ask("health/node/host1", Map.of(), SOON).get();
      assertThat(health.index()).isPositive();
      var waiting =
          link.ask(
              "health/node/host1",
              Map.of("index", Long.toString(health.index()), "wait", "60s"),
              SOON);
      consul.check("up", "web-1", "critical", "");
      assertThat(waiting.get().index()).isGreaterThan(health.index());
      consul.stall();
      assertThatThrownBy(
              () -> link.await(link.ask("agent/checks", Map.of(), Duration.ofMillis(20))))
          .hasMessageContaining("the request timed out");
    }
  }

  /// Forwards each connection on a Unix socket to a TCP port.
  private static final class Relay implements AutoCloseable {
    private final ServerSocketChannel server;
    private final InetSocketAddress port;

    Relay(Path socket, String address) throws IOException {
      server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
      server.bind(UnixDomainSocketAddress.of(socket));
      int colon = address.indexOf(':');
      port =
          new InetSocketAddress(
              address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
      Thread.ofVirtual().start(this::accept);
    }

    private void accept() {
      try {
        while (true) {
          SocketChannel client = server.accept();
          SocketChannel consul = SocketChannel.open(port);
          Thread.ofVirtual().start(() -> carry(client, consul));
          Thread.ofVirtual().start(() -> carry(consul, client));
        }
      } catch (ClosedChannelException closed) {
        assertThat(closed).isInstanceOf(AsynchronousCloseException.class);
      } catch (IOException failure) {
        throw new AssertionError(failure);
      }
    }

    private static void carry(SocketChannel from, SocketChannel to) {
      try (from;
          to) {
        Channels.newInputStream(from).transferTo(Channels.newOutputStream(to));
      } catch (IOException _) {
        // The other direction was closed.
      }
    }

    @Override
    public void close() throws IOException {
      server.close();
    }
  }
}
