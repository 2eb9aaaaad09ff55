package dev.verdigris.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.client.LiveEvent.Change;
import dev.verdigris.client.LiveEvent.Kind;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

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

  @Test
  @Timeout(60)
  void subscribersOfSharedStreamSeeWholeBatchesInOrder() throws IOException {
    var results = new LinkedHashMap<Subscription, LiveRows>();
    try (var node = new ScriptedNode()) {
      Session session = new VerdigrisClient(node.uri(), null).newSession();
      for (int i = 0; i < SharedStreams.SEPARATE_STREAMS_MAX + 2; i++) {
        node.sendsAndStaysOpen(
            """
            {"columns":["n"]}
            {"row":[1,[10],"0a"]}
            {"eoq":{"change_id":0}}
            {"eob":{"change_id":0}}
            """,
            "corro-query-id: a",
            "verdigris-batches: true");
        Subscription subscription =
            session.subscribe(Statement.of("SELECT n"), StreamOptions.DEFAULT);
        var result = new LiveRows();
        results.put(subscription, result);
        while (!result.isComplete()) {
          result.take(subscription.iterator().next());
        }
      }
      node.send(
          """
          {"change":["insert",2,[30],1,"1e"]}
          {"change":["update",2,[20],2,"14"]}
          {"change":["update",2,[5],3,"05"]}
          {"eob":{"change_id":3}}
          """);
      results.forEach((subscription, result) -> {
        for (int change = 1; change <= 3; change++) {
          result.take(subscription.iterator().next());
          assertThat(result.rows()).containsExactly(List.of(5L), List.of(10L));
        }
      });
    } finally {
      results.keySet().forEach(Subscription::close);
    }
  }
}
