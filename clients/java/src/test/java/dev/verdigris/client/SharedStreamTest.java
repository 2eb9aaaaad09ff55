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
  private static final int SUBSCRIBERS = SharedStreams.SEPARATE_STREAMS_MAX + 4;
  private static final String ID = "corro-query-id: shared";
  private static final String ROWS =
      """
      {"columns":["name"]}
      {"eoq":{"time":0.1,"change_id":7}}
      """;

  private final List<Subscription> subscribers = new ArrayList<>();
  private ScriptedNode node;

  @BeforeEach
  void listen() throws IOException {
    node = new ScriptedNode();
  }

  @AfterEach
  void close() throws IOException {
    subscribers.forEach(Subscription::close);
    node.close();
  }

  /// Creates the subscribers and consumes the initial rows and the first change, after which they
  /// share one stream.
  private void subscribeAll() throws IOException {
    for (int i = 0; i < SUBSCRIBERS; i++) {
      node.sendsAndStaysOpen(ROWS, ID);
      Subscription next =
          new VerdigrisClient(node.uri(), null).subscribe(Statement.of("SELECT name FROM apps"));
      subscribers.add(next);
      assertThat(take(next, 2)).containsExactly(new Start(List.of("name")), new Complete(7));
    }
    awaitOpenConnections(SharedStreams.SEPARATE_STREAMS_MAX + 1);
    node.send(insert(8));
    assertAllReceive(8);
    awaitOpenConnections(1);
  }

  private void awaitOpenConnections(int connections) throws IOException {
    while (node.openConnections().size() != connections) {
      LockSupport.parkNanos(1_000_000);
    }
  }

  private static String insert(int change) {
    return "{\"change\":[\"insert\"," + change + ",[[1,2]]," + change + "]}\n";
  }

  private void assertAllReceive(int change) {
    for (Subscription subscriber : subscribers) {
      assertReceives(subscriber, change);
    }
  }

  private static void assertReceives(Subscription subscriber, int change) {
    assertThat(take(subscriber, 1))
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
  void subscribersShareOneStreamAndReceiveEachChangeOnce() throws IOException {
    subscribeAll();
    node.send(insert(9) + insert(10));
    assertAllReceive(9);
    assertAllReceive(10);
    assertThat(node.requests).hasSize(SUBSCRIBERS);
  }

  @Test
  void modifyingBlobDoesNotAffectOtherSubscribers() throws IOException {
    subscribeAll();
    node.send(insert(9));
    for (Subscription subscriber : subscribers) {
      var change = (Change) subscriber.iterator().next();
      byte[] blob = (byte[]) change.values().get(0);
      assertThat(blob).containsExactly(1, 2);
      blob[0] = 5;
    }
  }

  @Test
  void laterSubscriberJoinsSharedStream() throws IOException {
    subscribeAll();
    node.sendsAndStaysOpen(ROWS.replace("7", "8"), ID);
    Subscription late =
        new VerdigrisClient(node.uri(), null).subscribe(Statement.of("SELECT name FROM apps"));
    subscribers.add(late);
    take(late, 2);
    awaitOpenConnections(1);
    node.send(insert(9));
    assertAllReceive(9);
  }

  @Test
  void allSubscribersResumeAfterSharedStreamFails() throws IOException {
    subscribeAll();
    for (int i = 0; i < SUBSCRIBERS; i++) {
      node.sendsAndStaysOpen(insert(9), ID);
    }
    node.disconnectAll();
    assertAllReceive(9);
    assertThat(node.requests.subList(SUBSCRIBERS, 2 * SUBSCRIBERS))
        .allMatch(request -> request.contains("&from=8 "));
    node.send(insert(10));
    assertAllReceive(10);
    awaitOpenConnections(1);
  }

  @Test
  void slowSubscriberResumesOnSeparateStream() throws IOException {
    subscribeAll();
    Subscription slow = subscribers.remove(0);
    // Send one extra event, because the others may receive an event before it causes the slow
    // subscriber to be disconnected.
    int last = 10 + SharedStream.LAG_EVENTS_MAX;
    for (int change = 9; change <= last; change++) {
      node.send(insert(change));
      assertAllReceive(change);
    }
    node.sendsAndStaysOpen(insert(9), ID);
    assertReceives(slow, 9);
    assertThat(node.requests).last().asString().contains("&from=8 ");
    slow.close();
  }

  @Test
  void interruptEndsOnlyThatSubscriber() throws Exception {
    subscribeAll();
    var ended = new CompletableFuture<Boolean>();
    Subscription first = subscribers.remove(0);
    Thread loop = Thread.ofVirtual().start(() -> ended.complete(first.iterator().hasNext()));
    loop.interrupt();
    assertThat(ended.get(60, TimeUnit.SECONDS)).isFalse();
    node.send(insert(9));
    assertAllReceive(9);
  }

  @Test
  void sharedStreamClosesOnlyWithLastSubscriber() throws Exception {
    subscribeAll();
    var ended = new CompletableFuture<Boolean>();
    Subscription first = subscribers.remove(0);
    Thread.ofVirtual().start(() -> ended.complete(first.iterator().hasNext()));
    first.close();
    assertThat(ended.get(60, TimeUnit.SECONDS)).isFalse();
    node.send(insert(9));
    assertAllReceive(9);
    subscribers.forEach(Subscription::close);
    awaitOpenConnections(0);
    assertThat(SharedStreams.GLOBAL.hasSubscribers(node.uri())).isFalse();
  }
}
