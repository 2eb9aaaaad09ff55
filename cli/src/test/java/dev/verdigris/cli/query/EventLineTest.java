package dev.verdigris.cli.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.LiveEvent.Kind;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class EventLineTest {
  @Test
  void formatsEventsLikeHttpApi() {
    List<@Nullable Object> values = Arrays.asList(null, 1L, 1.0, "\"", new byte[] {0, -1});
    Stream<LiveEvent> events =
        Stream.of(
            new LiveEvent.Start(List.of("a", "b")),
            new LiveEvent.Row(7, values),
            new LiveEvent.Complete(3),
            new LiveEvent.Change(Kind.UPDATE, 7, values, 4));
    assertThat(events.map(EventLine::of))
        .containsExactly(
            "{\"columns\":[\"a\",\"b\"]}",
            "{\"row\":[7,[null,1,1.0,\"\\\"\",[0,255]]]}",
            "{\"eoq\":{\"change_id\":3}}",
            "{\"change\":[\"update\",7,[null,1,1.0,\"\\\"\",[0,255]],4]}");
  }
}
