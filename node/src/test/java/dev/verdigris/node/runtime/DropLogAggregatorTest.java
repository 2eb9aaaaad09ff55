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
  private static final Event OTHER = new Event.Left();

  private final AtomicLong nanos = new AtomicLong(-7);
  private final List<Event> told = new ArrayList<>();
  private final DropLogAggregator sums = new DropLogAggregator(nanos::get, told::add);

  @Test
  void aFloodIsToldAtOnceAndThenAsOneSumForEachQueue() {
    for (int i = 0; i < 1_000; i++) {
      sums.tell(new ChangesDropped(BROADCAST, 2));
      sums.tell(new ChangesDropped(INTAKE, 1));
    }
    sums.tell(OTHER);
    assertThat(told).containsExactly(new ChangesDropped(BROADCAST, 2), OTHER);

    told.clear();
    nanos.addAndGet(DropLogAggregator.PAUSE.toNanos());
    sums.tell(OTHER);
    assertThat(told)
        .containsExactly(
            OTHER, new ChangesDropped(BROADCAST, 1_998), new ChangesDropped(INTAKE, 1_000));
  }

  @Test
  void otherEventsBeginNoPause() {
    sums.tell(OTHER);
    sums.tell(new ChangesDropped(INTAKE, 3));

    assertThat(told).containsExactly(OTHER, new ChangesDropped(INTAKE, 3));
  }
}
