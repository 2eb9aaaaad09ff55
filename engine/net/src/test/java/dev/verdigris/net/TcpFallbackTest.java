package dev.verdigris.net;

import static dev.verdigris.net.Nodes.MUTUAL_TLS;
import static dev.verdigris.net.Nodes.await;
import static dev.verdigris.net.Recorder.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.io.ReservedPort;
import dev.verdigris.net.Unreachable.Reason;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TcpFallbackTest {
  private final Nodes nodes = new Nodes();
  private final Recorder sent = new Recorder();
  private final Recorder received =
      new Recorder(stream -> {
        stream.write(new byte[2 << 20], Nodes.TIMEOUT);
        stream.finish();
      });
  private final AtomicBoolean isBlocked = new AtomicBoolean();

  @AfterEach
  void close() {
    nodes.close();
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true"})
  void connectionMovesToTcpAndBackWithoutLosingADatagram(boolean atReceiver, boolean atSender)
      throws Exception {
    var receiver = nodes.startWithTcp(config(Nodes.reservedPort()), received);
    var sender = nodes.start(MUTUAL_TLS, sent);
    InetSocketAddress to = receiver.localAddress();
    receiver.filterPackets((_, _) -> !(atReceiver && isBlocked.get()));
    sender.filterPackets((_, _) -> !(atSender && isBlocked.get()));
    sender.sendDatagram(to, bytes("before"));
    await().until(() -> received.datagrams.contains("before"));

    isBlocked.set(true);
    sender.sendDatagram(to, bytes("sent once"));
    // Slowly, because a new tunnel repeats only the latest packets.
    sendUntil(sender, to, Duration.ofMillis(250), () -> received.datagrams.contains("sent once"));
    sendUntil(sender, to, () -> sender.peersWithoutUdp().contains(to));
    assertThat(received.datagrams).containsOnlyOnce("sent once");

    isBlocked.set(false);
    sendUntil(sender, to, () -> sender.peersWithoutUdp().isEmpty());
    assertThat(sender.stats().dials()).isOne();
    assertThat(sent.unreachable).isEmpty();
  }

  /// A firewall drops a packet only after it has crossed the link.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void bulkDataIsNotSentOverUdpOnceThatIsBlocked(boolean atReceiver) throws Exception {
    var receiver = nodes.startWithTcp(config(Nodes.reservedPort()), received);
    var sender = nodes.start(MUTUAL_TLS, sent);
    InetSocketAddress to = receiver.localAddress();
    var droppedBytes = new AtomicInteger();
    (atReceiver ? receiver : sender)
        .filterPackets((_, bytes) -> {
          droppedBytes.addAndGet(bytes);
          return false;
        });
    sendUntil(sender, to, () -> sender.peersWithoutUdp().contains(to));
    droppedBytes.set(0);

    sender.sendUni(to, new byte[2 << 20]);
    try (var stream = sender.openBi(to, Nodes.TIMEOUT)) {
      stream.finish();
      assertThat(stream.read(Nodes.TIMEOUT)).hasSize(2 << 20);
    }
    await().until(() -> received.frameCount.get() == 1);

    assertThat(droppedBytes).hasValueLessThan(1 << 20);
  }

  @Test
  void strangerConnectsToAWildcardAddressAndStreamsWithoutAnyUdp() throws Exception {
    var receiver =
        nodes.startWithTcp(
            config(new InetSocketAddress("0.0.0.0", ReservedPort.reserve().number())), received);
    var sender = nodes.start(MUTUAL_TLS, sent);
    var to =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), receiver.localAddress().getPort());
    receiver.filterPackets((_, _) -> false);
    sender.filterPackets((_, _) -> false);

    sender.sendUni(to, new byte[1 << 20]);
    try (var stream = sender.openBi(to, Nodes.TIMEOUT)) {
      stream.finish();
      assertThat(stream.read(Nodes.TIMEOUT)).hasSize(2 << 20);
    }

    await().until(() -> received.frameCount.get() == 1);
  }

  @Test
  void pathThatDropsFullPacketsKeepsItsTunnel() throws Exception {
    var receiver = nodes.startWithTcp(config(Nodes.reservedPort()), received);
    var sender = nodes.start(MUTUAL_TLS, sent);
    InetSocketAddress to = receiver.localAddress();
    receiver.filterPackets((_, bytes) -> bytes < TransportConfig.MTU_BYTES_MIN);
    sender.filterPackets((_, bytes) -> bytes < TransportConfig.MTU_BYTES_MIN);

    sendUntil(sender, to, () -> sender.peersWithoutUdp().contains(to));
    sender.sendUni(to, new byte[1 << 20]);

    await().until(() -> received.frameCount.get() == 1);
  }

  @Test
  void respondingPeerGetsNoTcpConnection() throws Exception {
    var receiver = nodes.startWithTcp(config(Nodes.reservedPort()), received);
    var sender = nodes.start(MUTUAL_TLS, sent);

    await() // retried if the machine stalls the peer
        .untilAsserted(() -> {
          long before = sender.stats().tunnelsOpened();
          sender.sendDatagram(receiver.localAddress(), bytes("ping"));
          var later = new CompletableFuture<Long>();
          var _ =
              sender
                  .eventLoop()
                  .schedule(
                      () -> later.complete(sender.stats().tunnelsOpened()),
                      600,
                      TimeUnit.MILLISECONDS);
          assertThat(later.get()).isEqualTo(before);
        });
  }

  /// The kernel accepts TCP connections for a frozen process.
  @Test
  void openTcpPortIsNoEvidenceOfLife() throws Exception {
    var sender = nodes.startWithShortTimeouts(MUTUAL_TLS, sent);
    try (var frozen =
        new ServerSocket(ReservedPort.reserve().number(), 50, InetAddress.getLoopbackAddress())) {
      var to = (InetSocketAddress) frozen.getLocalSocketAddress();

      sendUntil(sender, to, () -> sender.stats().tunnelsOpened() > 0);
      await().until(() -> !sent.unreachable.isEmpty());

      assertThat(sent.unreachable.getFirst().reason()).isEqualTo(Reason.NO_ANSWER);
      assertThat(sent.reachable).isEmpty();
      assertThat(sender.peersWithoutUdp()).isEmpty();
    }
  }

  /// With the backoff of QUIC alone, the eighth packet would take longer than this test waits.
  @Test
  @Tag("long")
  void silentPeerWithoutTcpIsRetriedWithoutBackoff() throws Exception {
    var receiver = nodes.start(MUTUAL_TLS, received);
    var sender = nodes.start(MUTUAL_TLS, sent);
    var packets = new AtomicInteger();
    receiver.filterPackets((_, _) -> packets.incrementAndGet() > 7);

    sender.sendDatagram(receiver.localAddress(), bytes("ping"));

    await().atMost(Duration.ofSeconds(6)).until(() -> packets.get() > 7);
    await().until(() -> received.datagrams.contains("ping"));
  }

  private static TransportConfig config(InetSocketAddress bind) {
    return TransportConfig.at(bind).withTimes(Nodes.LONG_TIMEOUTS);
  }

  private static void sendUntil(
      QuicTransport sender, InetSocketAddress to, BooleanSupplier condition) {
    sendUntil(sender, to, Duration.ofMillis(20), condition);
  }

  private static void sendUntil(
      QuicTransport sender, InetSocketAddress to, Duration interval, BooleanSupplier condition) {
    await()
        .pollInterval(interval)
        .until(() -> {
          sender.sendDatagram(to, bytes("ping"));
          return condition.getAsBoolean();
        });
  }
}
