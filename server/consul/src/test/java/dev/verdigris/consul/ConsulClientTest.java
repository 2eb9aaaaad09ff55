package dev.verdigris.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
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
import org.slf4j.LoggerFactory;

class ConsulClientTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final FakeConsul consul = new FakeConsul();

  @AfterEach
  void close() {
    consul.close();
  }

  @Test
  void requestsCarryTokenNamespacePartitionAndDatacenter() throws Exception {
    var scope = new ConsulClient.Scope("s3cret", null, "team a", "p1", "dc2");
    var client = new ConsulClient(consul.address(), null, scope);
    client.await(client.getAsync("agent/services", Map.of("index", "7"), TIMEOUT));
    assertThat(consul.requests())
        .containsExactly("/v1/agent/services?ns=team%20a&partition=p1&dc=dc2&index=7 s3cret");
    assertThat(scope.toString()).doesNotContain("s3cret");
  }

  @Test
  void requestTimesOutWhenAgentDoesNotRespond() {
    consul.stall();
    var client = new ConsulClient(consul.address(), null, ConsulClient.Scope.NONE);
    assertThatThrownBy(
            () -> client.await(client.getAsync("agent/services", Map.of(), Duration.ofMillis(20))))
        .isInstanceOf(IOException.class)
        .hasMessage("cannot reach Consul at " + consul.address() + ": the request timed out");
  }

  @Test
  void unixSocketSupportsRequestsBlockingQueriesAndTimeouts(@TempDir Path directory)
      throws Exception {
    consul.service("web-1", "web", 80);
    consul.check("up", "web-1", "passing", "");
    Path socket = directory.resolve("consul.sock");
    try (var _ = new Relay(socket, consul.address())) {
      var client = new ConsulClient(ConsulClient.UNIX + socket, null, ConsulClient.Scope.NONE);
      assertThat(
              Listing.parse(
                      client.await(client.getAsync("agent/services", Map.of(), TIMEOUT)),
                      Service::of)
                  .entries())
          .containsOnlyKeys("web-1");
      ConsulResponse health = client.getAsync("health/node/host1", Map.of(), TIMEOUT).get();
      assertThat(health.index()).isPositive();
      var waiting =
          client.getAsync(
              "health/node/host1",
              Map.of("index", Long.toString(health.index()), "wait", "60s"),
              TIMEOUT);
      consul.check("up", "web-1", "critical", "");
      assertThat(waiting.get().index()).isGreaterThan(health.index());
      assertThat(client.get("agent/services")).asString().contains("web-1");
      consul.stall();
      assertThatThrownBy(
              () -> client.await(client.getAsync("agent/checks", Map.of(), Duration.ofMillis(20))))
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
          SocketChannel downstream = server.accept();
          SocketChannel consul = SocketChannel.open(port);
          Thread.ofVirtual().start(() -> forward(downstream, consul));
          Thread.ofVirtual().start(() -> forward(consul, downstream));
        }
      } catch (ClosedChannelException closed) {
        assertThat(closed).isInstanceOf(AsynchronousCloseException.class);
      } catch (IOException failure) {
        throw new AssertionError(failure);
      }
    }

    private static void forward(SocketChannel from, SocketChannel to) {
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

  @Test
  void logsOnceWhenAclsStartToHideEntries() throws Exception {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().add("X-Consul-Results-Filtered-By-ACLs", "true");
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    server.start();
    Logger logger;
    // SLF4J returns a substitute while another test initializes it, which it does under this lock.
    synchronized (LoggerFactory.class) {
      logger = (Logger) LoggerFactory.getLogger(ConsulClient.class);
    }
    var log = new ListAppender<ILoggingEvent>();
    log.start();
    logger.addAppender(log);
    var client =
        new ConsulClient(
            "127.0.0.1:" + server.getAddress().getPort(), null, ConsulClient.Scope.NONE);
    try {
      client.await(client.getAsync("agent/services", Map.of(), TIMEOUT));
      client.await(client.getAsync("agent/services", Map.of(), TIMEOUT));
    } finally {
      logger.detachAppender(log);
      server.stop(0);
    }
    assertThat(log.list)
        .singleElement()
        .extracting(ILoggingEvent::getFormattedMessage)
        .asString()
        .contains("ACLs hide entries", "/v1/agent/services");
  }
}
