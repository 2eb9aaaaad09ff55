package dev.verdigris.net;

import static dev.verdigris.net.Nodes.await;
import static dev.verdigris.net.Recorder.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerTest {
  @Test
  void dialBeyondTheRateLimitWaitsAndOneBeyondTheQueueIsDroppedWithoutAReport() throws Exception {
    var sent = new Recorder();
    var received = new Recorder();
    TransportConfig config = TransportConfig.at(Nodes.anyPort()).withTimes(Nodes.LONG_TIMEOUTS);
    var context = new TransportContext(config, sent, new Counters(), new ThrottledLog());
    EventLoopGroup loops = EventLoops.create(1, "peer");
    EventLoop loop = loops.next();
    var codec = QuicCodecs.client(new TlsContexts(Nodes.MUTUAL_TLS, context), context, loop);
    Channel socket = Sockets.bind(loop, Nodes.anyPort(), config, new Routes(context), codec);
    try (var nodes = new Nodes()) {
      var address = nodes.start(Nodes.MUTUAL_TLS, received).localAddress();

      // A reservation in the future fills the queue now, however slowly this test runs.
      var full = new TransportContext(config, sent, new Counters(), new ThrottledLog());
      full.dials().reserve(System.nanoTime() + Nodes.TIMEOUT.toNanos());
      new Peer(full, address, socket).sendDatagram(bytes("dropped"));
      await().until(() -> full.counters().datagramsDropped.sum() == 1);

      long start = System.nanoTime();
      for (int dial = 0; dial < DialRateLimiter.BURST + 50; dial++) {
        context.dials().reserve(start);
      }
      new Peer(context, address, socket).sendDatagram(bytes("delayed"));
      await().until(() -> received.datagrams.contains("delayed"));

      assertThat(System.nanoTime() - start).isGreaterThan(50 * DialRateLimiter.INTERVAL_NANOS);
      assertThat(full.counters().dials.sum()).isZero();
      assertThat(sent.unreachable).isEmpty();
    } finally {
      QuicTransport.stop(loops, List.of(socket));
    }
  }
}
