package dev.verdigris.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.client.LiveEvent.Change;
import dev.verdigris.client.LiveEvent.Complete;
import dev.verdigris.client.LiveEvent.Kind;
import dev.verdigris.client.LiveEvent.Start;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests many subscribers of the same query in one process.
@Timeout(60)
class SharedStreamTest {
  private static final int FOLLOWERS = SharedStreams.APART_MAX + 4;
  private static final String ID = "corro-query-id: shared";
  private static final String ROWS =
      """
      {"columns":["name"]}
      {"eoq":{"time":0.1,"change_id":7}}
      """;

  private final List<Subscription> followers = new ArrayList<>();
  private ScriptedNode node;

  @BeforeEach
  void listen() throws IOException {
    node = new ScriptedNode();
  }

  @AfterEach
  void close() throws IOException {
    followers.forEach(Subscription::close);
    node.close();
  }

  /// Creates the subscribers and consumes the initial rows and the first change, after which they
  /// share one stream.
  private void followAll() throws IOException {
    for (int i = 0; i < FOLLOWERS; i++) {
      node.holds(ROWS, ID);
      Subscription next =
          new VerdigrisClient(node.uri(), null).subscribe(Statement.of("SELECT name FROM apps"));
      followers.add(next);
      assertThat(take(next, 2)).containsExactly(new Start(List.of("name")), new Complete(7));
    }
    awaitListening(SharedStreams.APART_MAX + 1);
    node.says(insert(8));
    assertAllTake(8);
    awaitListening(1);
  }

  private void awaitListening(int connections) throws IOException {
    while (node.listening().size() != connections) {
      LockSupport.parkNanos(1_000_000);
    }
  }

  private static String insert(int change) {
    return "{\"change\":[\"insert\"," + change + ",[[1,2]]," + change + "]}\n";
  }

  private void assertAllTake(int change) {
    for (Subscription follower : followers) {
      assertTakes(follower, change);
    }
  }

  private static void assertTakes(Subscription follower, int change) {
    assertThat(take(follower, 1))
        .singleElement()
        .isInstanceOfSatisfying(
            Change.class,
            next -> {
              assertThat(next.changeId()).isEqualTo(change);
              assertThat(next.kind()).isEqualTo(Kind.INSERT);
            });
  }

  private static List<LiveEvent> take(Subscription from, int count) {
    var events = new ArrayList<LiveEvent>();
    while (events.size() < count) {
      events.add(from.iterator().next());
    }
    return events;
  }

  @Test
  void theyTakeOneStreamAndEachHearsOfEachChangeOnce() throws IOException {
    followAll();
    node.says(insert(9) + insert(10));
    assertAllTake(9);
    assertAllTake(10);
    assertThat(node.requests).hasSize(FOLLOWERS);
  }

  @Test
  void whatOneDoesToItsValuesTheOthersDoNotSee() throws IOException {
    followAll();
    node.says(insert(9));
    for (Subscription follower : followers) {
      var change = (Change) follower.iterator().next();
      byte[] blob = (byte[]) change.values().get(0);
      assertThat(blob).containsExactly(1, 2);
      blob[0] = 5;
    }
  }

  @Test
  void whoComesLaterJoinsThem() throws IOException {
    followAll();
    node.holds(ROWS.replace("7", "8"), ID);
    Subscription late =
        new VerdigrisClient(node.uri(), null).subscribe(Statement.of("SELECT name FROM apps"));
    followers.add(late);
    take(late, 2);
    awaitListening(1);
    node.says(insert(9));
    assertAllTake(9);
  }

  @Test
  void allGoOnWhereTheyWereWhenTheirStreamBreaks() throws IOException {
    followAll();
    for (int i = 0; i < FOLLOWERS; i++) {
      node.holds(insert(9), ID);
    }
    node.cutsAll();
    assertAllTake(9);
    assertThat(node.requests.subList(FOLLOWERS, 2 * FOLLOWERS))
        .allMatch(request -> request.contains("&from=8 "));
    node.says(insert(10));
    assertAllTake(10);
    awaitListening(1);
  }

  @Test
  void whoTakesNothingForTooLongGoesOnByItself() throws IOException {
    followAll();
    Subscription slow = followers.remove(0);
    // Send one extra event, because the others may receive an event before it causes the slow
    // subscriber to be disconnected.
    int last = 10 + SharedStream.UNTAKEN_MAX;
    for (int change = 9; change <= last; change++) {
      node.says(insert(change));
      assertAllTake(change);
    }
    node.holds(insert(9), ID);
    assertTakes(slow, 9);
    assertThat(node.requests).last().asString().contains("&from=8 ");
    slow.close();
  }

  @Test
  void interruptingAThreadEndsItsLoopOnly() throws Exception {
    followAll();
    var ended = new CompletableFuture<Boolean>();
    Subscription first = followers.remove(0);
    Thread loop = Thread.ofVirtual().start(() -> ended.complete(first.iterator().hasNext()));
    loop.interrupt();
    assertThat(ended.get(10, TimeUnit.SECONDS)).isFalse();
    node.says(insert(9));
    assertAllTake(9);
  }

  @Test
  void whoeverClosesEndsItsOwnLoopOnlyAndTheLastOneTheStream() throws Exception {
    followAll();
    var ended = new CompletableFuture<Boolean>();
    Subscription first = followers.remove(0);
    Thread.ofVirtual().start(() -> ended.complete(first.iterator().hasNext()));
    first.close();
    assertThat(ended.get(10, TimeUnit.SECONDS)).isFalse();
    node.says(insert(9));
    assertAllTake(9);
    followers.forEach(Subscription::close);
    awaitListening(0);
    assertThat(SharedStreams.OF_PROCESS.isFollowed(node.uri())).isFalse();
  }
}
