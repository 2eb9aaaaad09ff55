package dev.verdigris.http.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TimersTest {
  @Test
  void closingChannelCancelsItsTimers() {
    var channel = new EmbeddedChannel();
    channel.freezeTime();
    var done = new ArrayList<String>();
    Timers.scheduleWhileOpen(channel, Duration.ofSeconds(1), () -> done.add("before"));
    Timers.scheduleWhileOpen(channel, Duration.ofSeconds(3), () -> done.add("after"));
    channel.advanceTimeBy(2, TimeUnit.SECONDS);
    assertThat(channel.runScheduledPendingTasks()).isPositive();

    // Closing the EmbeddedChannel itself would cancel all timers.
    var _ = channel.pipeline().close();

    assertThat(channel.runScheduledPendingTasks()).as("no timer is left").isNegative();
    assertThat(done).containsExactly("before");
  }
}
