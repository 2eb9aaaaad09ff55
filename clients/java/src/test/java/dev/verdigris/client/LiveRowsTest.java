package dev.verdigris.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.client.LiveEvent.Change;
import dev.verdigris.client.LiveEvent.Kind;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LiveRowsTest {
  private final LiveRows rows = new LiveRows();

  private void apply(LiveEvent... events) {
    Stream.of(events).forEach(rows::take);
  }

  @Test
  void appliesChangesByRowIdAndClearsRowsOnStart() {
    apply(
        new LiveEvent.Start(List.of("n")),
        new LiveEvent.Row(1, List.of("a")),
        new LiveEvent.Row(2, List.of("b")));
    assertThat(rows.isComplete()).isFalse();
    apply(
        new LiveEvent.Complete(7),
        new Change(Kind.INSERT, 3, List.of("c"), 8),
        new Change(Kind.UPDATE, 1, List.of("a2"), 9),
        new Change(Kind.DELETE, 2, List.of("b"), 10));
    assertThat(rows.isComplete()).isTrue();
    assertThat(rows.rows()).containsExactly(List.of("a2"), List.of("c"));
    apply(new LiveEvent.Start(List.of("n")));
    assertThat(rows.rows()).isEmpty();
  }
}
