package dev.verdigris.node.runtime;

import static dev.verdigris.protocol.Event.Queue.BROADCAST;
import static dev.verdigris.protocol.Event.Queue.INTAKE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Event.ChangesDropped;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DropLogAggregatorTest {
  private static final Event OTHER = new Event.LeftCluster();

  private final AtomicLong nanos = new AtomicLong(-7);
  private final List<Event> forwarded = new ArrayList<>();
  private final DropLogAggregator aggregator = new DropLogAggregator(nanos::get, forwarded::add);

  @Test
  void forwardsFirstDropImmediatelyThenOneSumPerQueue() {
    for (int i = 0; i < 1_000; i++) {
      aggregator.accept(new ChangesDropped(BROADCAST, 2));
      aggregator.accept(new ChangesDropped(INTAKE, 1));
    }
    aggregator.accept(OTHER);
    assertThat(forwarded).containsExactly(new ChangesDropped(BROADCAST, 2), OTHER);

    forwarded.clear();
    nanos.addAndGet(DropLogAggregator.INTERVAL.toNanos());
    aggregator.accept(OTHER);
    assertThat(forwarded)
        .containsExactly(
            OTHER, new ChangesDropped(BROADCAST, 1_998), new ChangesDropped(INTAKE, 1_000));
  }

  @Test
  void otherEventsDoNotDelayFirstDrop() {
    aggregator.accept(OTHER);
    aggregator.accept(new ChangesDropped(INTAKE, 3));

    assertThat(forwarded).containsExactly(OTHER, new ChangesDropped(INTAKE, 3));
  }
}
