package dev.verdigris.net;

import static dev.verdigris.net.Nodes.await;
import static dev.verdigris.net.Recorder.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class QuicTransportTest {
  private final Nodes nodes = new Nodes();
  private final Recorder heard = new Recorder(QuicTransportTest::echo);

  @AfterEach
  void close() {
    nodes.close();
  }

  @Test
  void carriesDatagramsMessagesAndConversationsUnderMutualTls() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL, heard);
    var sender = nodes.start(Nodes.MUTUAL, new Recorder());
    var to = receiver.localAddress();

    sender.sendDatagram(to, bytes("ping"));
    sender.sendUni(to, bytes("first"), bytes("second"));
    try (var stream = sender.openBi(to, Nodes.SOON)) {
      stream.write(bytes("question"), Nodes.SOON);
      stream.finish();
      assertThat(stream.read(Nodes.SOON)).isEqualTo(bytes("question"));
      assertThat(stream.read(Nodes.SOON)).isNull();
    }

    await().untilAsserted(() -> assertThat(heard.datagrams).containsExactly("ping"));
    await().untilAsserted(() -> assertThat(heard.frames).containsExactly("first", "second"));
    await().untilAsserted(() -> assertThat(sender.minRtt(to)).isPresent());
    assertThat(sender.stats().openOutgoing()).isEqualTo(1);
    assertThat(receiver.stats().openInbound()).isEqualTo(1);
  }

  @Test
  void eachConnectionHasANumberOfItsOwn() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL, heard);
    var sender = nodes.start(Nodes.MUTUAL, new Recorder());
    for (int sent = 1; sent <= 3; sent++) {
      if (sent == 3) {
        sender.renew(receiver.localAddress());
      }
      sender.sendDatagram(receiver.localAddress(), bytes("ping"));
      int expected = sent;
      await().until(() -> heard.connections.size() == expected);
    }
    assertThat(heard.connections.get(1)).isEqualTo(heard.connections.get(0));
    assertThat(heard.connections.get(2)).isNotEqualTo(heard.connections.get(0));
  }

  @Test
  void framesMayBePackedWhereBothEndsReadThem() throws Exception {
    TransportConfig packed = TransportConfig.at(Nodes.anyPort()).withPacked();
    var one = nodes.start(packed, Nodes.MUTUAL, heard);
    var other = nodes.start(packed, Nodes.MUTUAL, heard);
    var plain = nodes.start(Nodes.MUTUAL, heard);
    for (var pair : List.of(List.of(one, other), List.of(one, plain), List.of(plain, one))) {
      var to = pair.getLast().localAddress();
      boolean both = !pair.contains(plain);
      pair.getFirst().sendUni(to, bytes("x"));
      try (var stream = pair.getFirst().openBi(to, Nodes.SOON)) {
        assertThat(stream.takesPacked()).isEqualTo(both);
      }
      assertThat(pair.getFirst().takesPacked(to)).isEqualTo(both);
    }
  }

  @Test
  void sendsNoLargerPacketThanThePeerReads() throws Exception {
    var plain = TransportConfig.at(Nodes.anyPort());
    var jumbo =
        new TransportConfig(
            plain.bindAddress(),
            plain.clientBindAddress(),
            9_000,
            plain.times(),
            plain.limits(),
            false);
    var sender = nodes.start(jumbo, Nodes.MUTUAL, new Recorder());
    for (var config : List.of(jumbo, plain)) {
      var peer = new Recorder();
      var to = nodes.start(config, Nodes.MUTUAL, peer).localAddress();
      sender.sendUni(to, new byte[100_000]);
      await().until(() -> peer.frameCount.get() == 1);
    }
  }

  @Test
  void reachesARestartedPeerAtOnceWhenToldOfIt() throws Exception {
    var former = nodes.start(Nodes.MUTUAL, new Recorder());
    var sender = nodes.start(Nodes.MUTUAL, new Recorder());
    try (var line = new UdpRelay(former.localAddress())) {
      sender.sendUni(line.address(), bytes("to the former life"));
      await().until(() -> sender.stats().openOutgoing() == 1);

      line.mend(nodes.start(Nodes.MUTUAL, heard).localAddress());
      sender.renew(line.address());
      sender.sendUni(line.address(), bytes("to the new one"));

      // The silence of the old connection would take longer than this to notice.
      await()
          .atMost(Nodes.PATIENT.silence().dividedBy(2))
          .untilAsserted(() -> assertThat(heard.frames).containsExactly("to the new one"));
    }
  }

  @Test
  void findsAWayWhenThePathCarriesOnlySmallerPacketsThanBefore() throws Exception {
    var receiver = nodes.startHasty(Nodes.MUTUAL, heard);
    var sender = nodes.startHasty(Nodes.MUTUAL, new Recorder());
    try (var line = new UdpRelay(receiver.localAddress())) {
      var large = new byte[1_350]; // which goes only through once the path is known
      await()
          .until(
              () -> {
                sender.sendDatagram(line.address(), large);
                return !heard.datagrams.isEmpty();
              });

      line.narrow(1_280);
      int messages = 10;
      await()
          .until(
              () -> {
                sender.sendDatagram(line.address(), bytes("we live"));
                sender.sendUni(line.address(), new byte[20_000]);
                return heard.frameCount.get() >= messages;
              });
    }
  }

  private static void echo(BiStream stream) throws IOException, InterruptedException {
    for (var frame = stream.read(Nodes.SOON); frame != null; frame = stream.read(Nodes.SOON)) {
      stream.write(frame, Nodes.SOON);
    }
    stream.finish();
  }
}
