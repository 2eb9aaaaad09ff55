package dev.verdigris.net;

import static dev.verdigris.net.Nodes.await;
import static dev.verdigris.net.Recorder.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.verdigris.io.ReservedPort;
import dev.verdigris.net.tls.TlsIdentity;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenersTest {
  private static final InetAddress ONE = InetAddress.ofLiteral("127.0.0.1");
  private static final InetAddress OTHER = InetAddress.ofLiteral("127.0.0.2");

  private final Nodes nodes = new Nodes();
  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final Set<InetAddress> host = new HashSet<>(Set.of(ONE));

  @AfterEach
  void close() {
    nodes.close();
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  @ParameterizedTest
  @CsvSource({"0.0.0.0, 127.0.0.1", "0.0.0.0, 127.0.0.2", "::, 127.0.0.2", "::, ::1"})
  void wildcardListenerRespondsFromTheDialedAddress(String wildcard, String dialed)
      throws Exception {
    InetAddress to = InetAddress.ofLiteral(dialed);
    assumeTrue(HostAddresses.currentIncluding(to).contains(to), "this host has no IPv6");
    var all = TransportConfig.at(anyPortOf(InetAddress.ofLiteral(wildcard)));
    var receiverEvents = new Recorder();
    var receiver =
        nodes.start(
            new TransportConfig(
                all.bindAddress(),
                all.clientBindAddress(),
                0,
                Nodes.LONG_TIMEOUTS,
                all.limits(),
                false,
                to),
            TlsIdentity.ephemeral(),
            receiverEvents);
    var sender =
        nodes.start(
            TransportConfig.at(anyPortOf(to)).withTimes(Nodes.LONG_TIMEOUTS),
            TlsIdentity.ephemeral(),
            new Recorder());

    int port = receiver.localAddress().getPort();
    sender.sendUni(new InetSocketAddress(to, port), bytes("hello"));

    await().untilAsserted(() -> assertThat(receiverEvents.frames).containsExactly("hello"));
  }

  @Test
  void opensAndClosesSocketsAsAddressesChange() throws Exception {
    var listeners = open(anyPortOf(InetAddress.ofLiteral("0.0.0.0")));
    int port = listeners.address().getPort();
    assertThat(isInUse(ONE, port)).isTrue();
    assertThat(isInUse(OTHER, port)).isFalse();

    host.add(OTHER);
    host.remove(ONE);
    listeners.refresh();

    assertThat(isInUse(OTHER, port)).isTrue();
    await().until(() -> !isInUse(ONE, port));
    listeners.close(Nodes.TIMEOUT);
    await().until(() -> !isInUse(OTHER, port));
  }

  @Test
  void wildcardBindFailsIfThePortIsInUseOnAnyAddress() throws Exception {
    try (var taken = new DatagramSocket(anyPortOf(OTHER))) {
      var all = new InetSocketAddress("0.0.0.0", taken.getLocalPort());
      assertThatThrownBy(() -> open(all))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("cannot bind UDP")
          .hasMessageContaining("in use");
    }
  }

  private Listeners open(InetSocketAddress address) throws Exception {
    return Listeners.open(
        address,
        each ->
            Sockets.bind(loops, each, TransportConfig.at(each), new ChannelInboundHandlerAdapter()),
        () -> host);
  }

  private static InetSocketAddress anyPortOf(InetAddress address) {
    return new InetSocketAddress(address, ReservedPort.reserve().number());
  }

  private static boolean isInUse(InetAddress address, int port) {
    try (var _ = new DatagramSocket(new InetSocketAddress(address, port))) {
      return false;
    } catch (SocketException _) {
      return true;
    }
  }
}
