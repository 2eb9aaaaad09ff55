package dev.verdigris.live;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the limit on unread bytes that all channels share.
class BufferedBytesTest {
  private static final Runnable NO_OP = () -> {};

  private final MemoryAccount bufferedBytes = MemoryPlan.PROCESS.open(MemoryUse.LIVE_EVENTS, 1_000);

  private EventChannel channel() {
    return new EventChannel(0, true, 800, bufferedBytes);
  }

  private static TableStream subscribe(EventChannel channel) {
    var stream = new TableStream(channel);
    assertThat(channel.add(stream)).isTrue();
    return stream;
  }

  @Test
  void evictsLaggingSubscriberWhenTotalExceedsLimit() {
    EventChannel one = channel();
    EventChannel other = channel();
    TableStream slow = subscribe(one);
    TableStream alsoSlow = subscribe(other);
    one.publish(new byte[600], 1, true);
    other.publish(new byte[600], 1, true);
    assertThat(bufferedBytes.availableBytes()).isNegative();
    one.publish(new byte[100], 2, true);
    assertThat(one.poll(slow, NO_OP)).isInstanceOf(EventChannel.PollResult.Evicted.class);
    assertThat(other.poll(alsoSlow, NO_OP)).isInstanceOf(EventChannel.PollResult.Lines.class);
    assertThat(bufferedBytes.availableBytes()).isNotNegative();
  }

  @Test
  void doesNotEvictSubscriberThatKeepsUp() {
    EventChannel one = channel();
    subscribe(one);
    one.publish(new byte[700], 1, true);
    EventChannel other = channel();
    subscribe(other);
    other.publish(new byte[700], 1, true);
    EventChannel quick = channel();
    TableStream stream = subscribe(quick);
    for (int i = 1; i <= 3; i++) {
      quick.publish(new byte[700], i, true);
      assertThat(quick.poll(stream, NO_OP)).isInstanceOf(EventChannel.PollResult.Lines.class);
    }
  }

  @Test
  void eventsInPartsCountAsLagOnlyIfMemoryIsShort() {
    var channel = new EventChannel(0, true, 100, bufferedBytes);
    TableStream stream = subscribe(channel);
    channel.publishInParts(parts(200, 1), true);
    channel.publish(new byte[100], 3, true);
    assertThat(channel.poll(stream, NO_OP)).isInstanceOf(EventChannel.PollResult.Lines.class);
    channel.updateBufferedBytes();
    channel.publishInParts(parts(300, 4), true);
    assertThat(channel.poll(stream, NO_OP)).isEqualTo(new EventChannel.PollResult.Evicted(3));
  }

  @Test
  void evictsSubscriberThatStallsAfterEventsInParts() {
    var channel = new EventChannel(0, true, 100, bufferedBytes);
    TableStream stream = subscribe(channel);
    channel.publishInParts(parts(200, 1), true);
    channel.publish(new byte[101], 3, true);
    assertThat(channel.poll(stream, NO_OP)).isEqualTo(new EventChannel.PollResult.Evicted(0));
  }

  private static List<EventChannel.Part> parts(int bytesEach, long firstChange) {
    return List.of(
        new EventChannel.Part(new byte[bytesEach], firstChange),
        new EventChannel.Part(new byte[bytesEach], firstChange + 1));
  }

  @Test
  void consumedBytesAreNoLongerCounted() {
    EventChannel one = channel();
    TableStream stream = subscribe(one);
    one.publish(new byte[700], 1, true);
    EventChannel other = channel();
    TableStream closed = subscribe(other);
    other.publish(new byte[700], 1, true);
    assertThat(bufferedBytes.availableBytes()).isNegative();
    one.poll(stream, NO_OP);
    one.updateBufferedBytes();
    assertThat(bufferedBytes.availableBytes()).isNotNegative();
    closed.close();
    one.publish(new byte[700], 2, true);
    assertThat(bufferedBytes.availableBytes()).isNotNegative();
  }
}
