package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.util.AttributeKey;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PacedWriterTest {
  private final EmbeddedChannel channel = new EmbeddedChannel();

  /// One promise for each slice that QUIC has been given.
  private final List<ChannelPromise> slices = new ArrayList<>();

  @Test
  void nextSliceWaitsUntilQuicHasAcceptedThePreviousOne() {
    var writer = new PacedWriter(streamWithoutDelay());

    writer.write(Unpooled.wrappedBuffer(new byte[64 << 10]), false, (_, _, _) -> {});
    assertThat(slices).hasSize(1);

    var _ = slices.getFirst().setSuccess();
    assertThat(slices).hasSize(2);
  }

  /// Returns a stream whose round-trip time is 0, so that the pacer delays nothing.
  private QuicStreamChannel streamWithoutDelay() {
    var stats = fake(QuicConnectionPathStats.class, (_, _, _) -> 0L);
    var connection =
        fake(
            QuicChannel.class,
            (_, method, arguments) ->
                method.getName().equals("attr")
                    ? channel.attr((AttributeKey<?>) arguments[0])
                    : channel.eventLoop().newSucceededFuture(stats));
    BulkPacer.install(connection);
    return fake(
        QuicStreamChannel.class,
        (_, method, _) ->
            switch (method.getName()) {
              case "parent" -> connection;
              case "isActive" -> true;
              case "writeAndFlush" -> {
                slices.add(channel.newPromise());
                yield slices.getLast();
              }
              default -> throw new UnsupportedOperationException(method.getName());
            });
  }

  private static <T> T fake(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
