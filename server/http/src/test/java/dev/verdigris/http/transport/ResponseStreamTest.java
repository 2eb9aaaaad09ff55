package dev.verdigris.http.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResponseStreamTest {
  @Test
  void slowClientGetsNoSecondMessageWhileTheBacklogIsFull() {
    var backlog = new WriteBacklog(1_000);
    List<EmbeddedChannel> channels = List.of(stalledChannel(), stalledChannel(), stalledChannel());
    List<ResponseStream> streams =
        channels.stream().map(each -> new ResponseStream(each, Duration.ZERO, backlog)).toList();
    streams.get(0).write("message", 600);
    assertThat(streams.get(0).hasMoreUnsentThan(10_000)).isFalse();

    streams.get(1).write("message", 600);

    assertThat(streams.get(0).hasMoreUnsentThan(10_000)).isTrue();
    assertThat(streams.get(2).hasMoreUnsentThan(10_000)).isFalse();
    var _ = channels.get(1).close();
    assertThat(streams.get(0).hasMoreUnsentThan(10_000)).isFalse();
    channels.forEach(EmbeddedChannel::finishAndReleaseAll);
  }

  private static EmbeddedChannel stalledChannel() {
    return new EmbeddedChannel(
        new ChannelOutboundHandlerAdapter() {
          @Override
          public void flush(ChannelHandlerContext context) {}
        });
  }
}
