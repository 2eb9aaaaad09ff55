package dev.verdigris.discovery.checks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.io.ReservedPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PortProberTest {
  /// Opens no connection.
  @ParameterizedTest
  @CsvSource({
    "192.0.2.1, true, false",
    "2001:db8::1, true, false",
    "db.example, true, false",
    "localhost, true, true",
    "127.0.0.2, false, true",
    "::1, false, true",
    "::ffff:127.0.0.1, false, true",
    "169.254.0.1, false, false",
    "::ffff:169.254.0.1, false, false",
    "fe80::1, false, false",
    "0.0.0.0, false, false",
    "224.0.0.1, false, false"
  })
  void onlyOrdinaryAddressesMayBeProbed(String host, boolean ofRemoteOwner, boolean ofLocalOwner) {
    assertThat(PortProber.mayProbe(host, false)).isEqualTo(ofRemoteOwner);
    assertThat(PortProber.mayProbe(host, true)).isEqualTo(ofLocalOwner);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nameThatResolvesToLoopbackIsProbedOnlyForALocalOwner(boolean isOwnerOnLoopback)
      throws Exception {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var result = new CompletableFuture<PortProber.Result>();

      new PortProber()
          .probe(
              InetSocketAddress.createUnresolved("localhost", server.getLocalPort()),
              isOwnerOnLoopback,
              result::complete);

      assertThat(result.get())
          .isEqualTo(isOwnerOnLoopback ? PortProber.Result.ACCEPTED : PortProber.Result.UNANSWERED);
    }
  }

  @Test
  void closedPortOfARunningHostIsRefused() throws Exception {
    try (var port = ReservedPort.reserve()) {
      var result = new CompletableFuture<PortProber.Result>();

      new PortProber()
          .probe(
              InetSocketAddress.createUnresolved("127.0.0.1", port.number()),
              true,
              result::complete);

      assertThat(result.get()).isEqualTo(PortProber.Result.REFUSED);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void serverDoesNotSeePortTests() throws Exception {
    try (var server =
        ServerSocketChannel.open()
            .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 200)) {
      server.configureBlocking(false);
      int accepted = 0;
      for (int i = 0; i < 100; i++) {
        var result = new CompletableFuture<PortProber.Result>();
        new PortProber()
            .probe(
                InetSocketAddress.createUnresolved("127.0.0.1", server.socket().getLocalPort()),
                true,
                result::complete);
        assertThat(result.get()).isEqualTo(PortProber.Result.ACCEPTED);
        try (SocketChannel client = server.accept()) {
          accepted += client == null ? 0 : 1;
        }
      }

      // The kernel completes a handshake if this thread is descheduled for 200 ms before it closes.
      assertThat(accepted).isLessThan(10);
    }
  }
}
