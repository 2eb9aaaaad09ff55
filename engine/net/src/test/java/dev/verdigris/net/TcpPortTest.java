package dev.verdigris.net;

import static dev.verdigris.net.Nodes.await;
import static dev.verdigris.net.Recorder.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.SequenceInputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TcpPortTest {
  private static final byte[] PREFACE = {Tunnel.FIRST_BYTE, 0, 2, 0, 1};

  private final Nodes nodes = new Nodes();
  private final Recorder received = new Recorder();
  private final List<Socket> clients = new ArrayList<>();

  @AfterEach
  void close() throws IOException {
    for (Socket client : clients) {
      client.close();
    }
    nodes.close();
  }

  @Test
  void closesUnauthenticatedConnectionsAfterTheConnectTimeout() throws Exception {
    var node = start(Duration.ofMillis(200));

    Socket silent = connect(node, new byte[0]);
    Socket withoutHandshake = connect(node, PREFACE);

    assertClosed(silent);
    assertClosed(withoutHandshake);
  }

  @Test
  void closesUnauthenticatedConnectionThatSendsTooMuch() throws Exception {
    Socket client = connect(start(Duration.ofHours(1)), PREFACE);

    client.getOutputStream().write(new byte[AcceptedTunnel.UNAUTHENTICATED_BYTES_MAX + 2]);

    assertClosed(client);
  }

  @Test
  void closesConnectionsOfOneHostBeyondTheLimit() throws Exception {
    var node = start(Duration.ofHours(1));
    for (int i = 0; i < TcpPort.UNAUTHENTICATED_PER_HOST_MAX; i++) {
      connect(node, new byte[] {Tunnel.FIRST_BYTE, 0, 2, 1, (byte) i});
    }

    assertClosed(connect(node, new byte[0]));
    assertThat(node.stats().connectionsRefused()).isOne();
  }

  @Test
  void sharesThePortWithAnotherService() throws Exception {
    var node = start(Nodes.TIMEOUT);
    var request = new CompletableFuture<byte[]>();
    TcpPort.Service service =
        (socket, consumed) -> {
          try (socket) {
            request.complete(
                new SequenceInputStream(consumed, socket.getInputStream()).readNBytes(5));
          }
        };
    var sender = nodes.start(Nodes.MUTUAL_TLS, new Recorder());
    node.filterPackets((_, _) -> false);

    try (var _ = node.tcpPort().share(node.localAddress(), service)) {
      connect(node, bytes("hello"));
      sender.sendDatagram(node.localAddress(), bytes("ping"));

      assertThat(request).succeedsWithin(Nodes.TIMEOUT).isEqualTo(bytes("hello"));
      await().until(() -> received.datagrams.contains("ping"));
    }
  }

  @Test
  void releasesThePortAndKeepsServingUdpWhileAnotherListenerHasIt() throws Exception {
    var node = start(Nodes.TIMEOUT);
    InetSocketAddress address = node.localAddress();

    node.tcpPort().releaseFor(address);

    try (var _ = new ServerSocket(address.getPort(), 1, address.getAddress())) {
      assertThat(node.tcpPort().acceptTunnels()).isFalse();
      nodes.start(Nodes.MUTUAL_TLS, new Recorder()).sendDatagram(address, bytes("ping"));
      await().until(() -> received.datagrams.contains("ping"));
    }
  }

  private QuicTransport start(Duration connectTimeout) throws Exception {
    TransportTimes times = Nodes.longTimeouts(connectTimeout, Duration.ofSeconds(2));
    return nodes.startWithTcp(TransportConfig.at(Nodes.reservedPort()).withTimes(times), received);
  }

  private Socket connect(QuicTransport node, byte[] first) throws IOException {
    var client = new Socket(node.localAddress().getAddress(), node.localAddress().getPort());
    clients.add(client);
    client.setSoTimeout((int) Nodes.TIMEOUT.toMillis());
    client.getOutputStream().write(first);
    return client;
  }

  private static void assertClosed(Socket client) throws IOException {
    try {
      assertThat(client.getInputStream().read()).isEqualTo(-1);
    } catch (SocketException reset) {
      assertThat(reset).hasMessageContaining("reset");
    }
  }
}
