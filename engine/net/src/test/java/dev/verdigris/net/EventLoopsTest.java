package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioDatagramChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EventLoopsTest {
  @Test
  void closesChannelsWhenStoppedDuringATask() throws InterruptedException {
    EventLoopGroup loops = EventLoops.create(1, "test");
    var channel = new NioDatagramChannel();
    loops.register(channel).sync();

    loops.submit(() -> loops.shutdownGracefully(0, 1, TimeUnit.SECONDS)).sync();
    loops.terminationFuture().sync();

    assertThat(channel.isOpen()).isFalse();
  }
}
