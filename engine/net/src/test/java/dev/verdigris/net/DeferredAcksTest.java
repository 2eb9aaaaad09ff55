package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeferredAcksTest {
  private final List<String> events = new ArrayList<>();

  /// Imitates the QUIC codec and the handler that receives messages.
  private final class Codec extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object packet) {
      ctx.executor().execute(() -> events.add("delivered"));
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
      events.add("acknowledged");
    }
  }

  @Test
  void messageIsAcknowledgedAfterItsDelivery() {
    new EmbeddedChannel(new DeferredAcks(() -> false), new Codec()).writeInbound("packet");
    assertThat(events).containsExactly("delivered", "acknowledged");
  }

  @Test
  void nothingIsDeferredWhileABidirectionalStreamIsOpen() {
    new EmbeddedChannel(new DeferredAcks(() -> true), new Codec()).writeInbound("packet");
    assertThat(events).containsExactly("acknowledged", "delivered");
  }
}
