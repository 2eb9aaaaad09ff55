package dev.verdigris.discovery.dns;

import static dev.verdigris.discovery.dns.DnsFixture.ANY_PORT;
import static dev.verdigris.discovery.dns.DnsFixture.await;
import static dev.verdigris.discovery.dns.DnsFixture.parse;
import static dev.verdigris.discovery.dns.DnsFixture.query;
import static dev.verdigris.discovery.dns.DnsFixture.summary;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.discovery.dns.DnsServer.TcpLimits;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;

class DnsServerTest {
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final TcpLimits NO_TIMEOUT = new TcpLimits(2, Duration.ofHours(1));

  private final DnsFixture dns = DnsFixture.ready();

  @Test
  void answersOverUdpAfterMalformedDatagrams() throws IOException {
    try (DnsServer server = start(NO_TIMEOUT);
        var socket = new DatagramSocket(ANY_PORT)) {
      socket.connect(address(server));
      socket.setSoTimeout(TIMEOUT_MILLIS);
      for (byte[] message :
          List.of(new byte[3], new byte[9_000], query("b.node.consul", "A").toWire())) {
        socket.send(new DatagramPacket(message, message.length));
      }

      assertThat(summary(receive(socket))).isEqualTo("FORMERR");
      assertThat(summary(receive(socket))).isEqualTo("A 10.0.0.2");
    }
  }

  @Test
  void answersPipelinedTcpQueriesInOrderAndPausesForAClientThatDoesNotRead() throws IOException {
    int count = 400; // 26 MB of responses, more than the socket buffers hold
    dns.registerMany("big", 4_000);
    var queries = new ByteArrayOutputStream();
    for (int id = 0; id < count; id++) {
      Message query = query("big.service.consul", "A");
      query.getHeader().setID(id);
      queries.writeBytes(framed(query));
    }
    try (DnsServer server = start(NO_TIMEOUT);
        Socket slow = connect(server);
        Socket other = connect(server)) {
      slow.getOutputStream().write(queries.toByteArray());
      await().until(() -> dns.stats.responses(Rcode.NOERROR) > 0);
      // Each exchange gives the server's thread a turn at the first connection as well.
      for (int i = 0; i < 20; i++) {
        assertThat(exchange(other, "missing.node.consul")).isEqualTo("NXDOMAIN");
      }
      assertThat(dns.stats.responses(Rcode.NOERROR)).isLessThan(count);

      for (int id = 0; id < count; id++) {
        assertThat((int) ByteBuffer.wrap(read(slow)).getShort()).isEqualTo(id);
      }
    }
  }

  @Test
  void connectionAtTheLimitReplacesTheOneThatHasBeenIdleTheLongest() throws IOException {
    try (DnsServer server = start(NO_TIMEOUT);
        Socket active = connect(server);
        Socket idle = connect(server)) {
      exchange(idle, "a.node.consul");
      exchange(active, "a.node.consul");

      try (Socket added = connect(server)) {
        assertThat(exchange(added, "a.node.consul")).isEqualTo("A 10.0.0.1");
        assertThat(idle.getInputStream().read()).isEqualTo(-1);
        assertThat(exchange(active, "a.node.consul")).isEqualTo("A 10.0.0.1");
        assertThat(dns.stats.tcpEvictions).hasValue(1);
      }
    }
  }

  @Test
  void closesAConnectionThatCompletesNoQuery() throws IOException {
    try (DnsServer server = start(new TcpLimits(2, Duration.ofMillis(50)));
        Socket socket = connect(server)) {
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void closesAConnectionThatAnnouncesAnOversizedQuery() throws IOException {
    try (DnsServer server = start(NO_TIMEOUT);
        Socket socket = connect(server)) {
      socket.getOutputStream().write(new byte[] {(byte) 0xFF, 0});

      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "0.0.0.0"})
  void addressInUseIsReportedWithTheKeyToChange(String host) throws IOException {
    var addresses = List.of(new InetSocketAddress(host, 0));
    try (DnsServer server = start(addresses, NO_TIMEOUT, CompletableFuture.completedFuture(null))) {
      assertThatThrownBy(() ->
              start(server.addresses(), NO_TIMEOUT, CompletableFuture.completedFuture(null))
                  .close())
          .hasMessageContainingAll(":" + address(server).getPort(), "UDP", "discovery.dns_addr");
    }
  }

  private DnsServer start(TcpLimits limits) throws IOException {
    return start(List.of(ANY_PORT), limits, CompletableFuture.completedFuture(null));
  }

  private DnsServer start(
      List<InetSocketAddress> addresses, TcpLimits limits, CompletableFuture<Void> mayServe)
      throws IOException {
    return new DnsServer(
        addresses, dns.responder, limits, dns.stats, SocketBinder.withoutStore(), mayServe);
  }

  private static InetSocketAddress address(DnsServer server) {
    return server.addresses().getFirst();
  }

  private static Socket connect(DnsServer server) throws IOException {
    var socket = new Socket();
    socket.setReceiveBufferSize(1 << 16);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.connect(address(server));
    return socket;
  }

  private static String exchange(Socket socket, String name) throws IOException {
    socket.getOutputStream().write(framed(query(name, "A")));
    return summary(parse(read(socket)));
  }

  private static byte[] framed(Message query) {
    byte[] wire = query.toWire();
    return ByteBuffer.allocate(2 + wire.length).putShort((short) wire.length).put(wire).array();
  }

  private static byte[] read(Socket socket) throws IOException {
    var in = new DataInputStream(socket.getInputStream());
    return in.readNBytes(in.readUnsignedShort());
  }

  private static Message receive(DatagramSocket socket) throws IOException {
    var packet = new DatagramPacket(new byte[512], 512);
    socket.receive(packet);
    return parse(Arrays.copyOf(packet.getData(), packet.getLength()));
  }
}
