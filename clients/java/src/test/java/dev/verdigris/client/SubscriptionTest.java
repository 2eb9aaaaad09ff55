package dev.verdigris.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.client.LiveEvent.Change;
import dev.verdigris.client.LiveEvent.Complete;
import dev.verdigris.client.LiveEvent.Kind;
import dev.verdigris.client.LiveEvent.Row;
import dev.verdigris.client.LiveEvent.Start;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class SubscriptionTest {
  private static final Statement QUERY = Statement.of("SELECT name FROM apps");
  private static final String ID = "corro-query-id: a";
  private static final String ROWS =
      """
      {"columns":["name"]}
      {"row":[1,["web"]]}
      {"eoq":{"time":0.1,"change_id":7}}
      """;
  private static final List<LiveEvent> INITIAL_EVENTS =
      List.of(new Start(List.of("name")), new Row(1, List.of("web")), new Complete(7));

  private ScriptedNode node;

  @BeforeEach
  void listen() throws IOException {
    node = new ScriptedNode();
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  private static String insert(int changeId) {
    return "{\"change\":[\"insert\","
        + changeId
        + ",[\"app"
        + changeId
        + "\"],"
        + changeId
        + "]}\n";
  }

  private static LiveEvent inserted(int changeId) {
    return new Change(Kind.INSERT, changeId, List.of("app" + changeId), changeId);
  }

  private Subscription subscribe(StreamOptions options) {
    return new VerdigrisClient(node.uri(), null).subscribe(QUERY, options);
  }

  /// Subscribes and returns the first `count` events.
  private List<LiveEvent> take(int count) {
    try (Subscription subscription = subscribe(StreamOptions.DEFAULT)) {
      return take(subscription, count);
    }
  }

  private static List<LiveEvent> take(Subscription subscription, int count) {
    var events = new ArrayList<LiveEvent>();
    while (events.size() < count) {
      events.add(subscription.iterator().next());
    }
    return events;
  }

  private static List<LiveEvent> concat(List<LiveEvent> some, LiveEvent... more) {
    var all = new ArrayList<>(some);
    all.addAll(List.of(more));
    return all;
  }

  @Test
  void deliversInitialRowsThenChanges() {
    node.sendsAndStaysOpen(
        ROWS
            + """
            {"change":["update",1,["web2"],8]}
            {"change":["delete",1,["web2"],9]}
            """,
        ID);
    assertThat(take(5))
        .isEqualTo(
            concat(
                INITIAL_EVENTS,
                new Change(Kind.UPDATE, 1, List.of("web2"), 8),
                new Change(Kind.DELETE, 1, List.of("web2"), 9)));
    assertThat(node.requests)
        .containsExactly("/v1/subscriptions&skip_rows=false \"SELECT name FROM apps\"");
  }

  @Test
  void resumesAfterLastCompleteChangeWhenConnectionDrops() {
    node.sendsThenDisconnects(ROWS + insert(8) + "{\"change\":[\"ins", ID)
        .sendsAndStaysOpen(insert(9), ID);
    assertThat(take(5)).isEqualTo(concat(INITIAL_EVENTS, inserted(8), inserted(9)));
    assertThat(node.requests)
        .hasSize(2)
        .last()
        .asString()
        .startsWith("/v1/subscriptions&require_joined=true&skip_rows=false&from=8 \"SELECT");
  }

  @Test
  void resumesWhenResponseEndsNormally() {
    node.sendsAndFinishes(ROWS, ID).sendsAndStaysOpen(insert(8), ID);
    assertThat(take(4)).isEqualTo(concat(INITIAL_EVENTS, inserted(8)));
  }

  @Test
  void restartsWhenConnectionDropsDuringInitialRows() {
    node.sendsThenDisconnects("{\"columns\":[\"name\"]}\n{\"row\":[1,[\"web\"]]}\n", ID)
        .sendsAndStaysOpen(ROWS, ID);
    assertThat(take(5))
        .isEqualTo(concat(INITIAL_EVENTS.subList(0, 2), INITIAL_EVENTS.toArray(LiveEvent[]::new)));
  }

  @Test
  void refetchesMissedChange() {
    node.sendsAndStaysOpen(ROWS + insert(9), ID).sendsAndStaysOpen(insert(8) + insert(9), ID);
    assertThat(take(5)).isEqualTo(concat(INITIAL_EVENTS, inserted(8), inserted(9)));
    assertThat(node.requests.get(1)).contains("from=7");
  }

  @Test
  void restartsWhenMissedChangeCannotBeFetched() {
    node.sendsAndStaysOpen(ROWS + insert(9), ID)
        .sendsAndStaysOpen(insert(9), ID)
        .sendsAndStaysOpen(ROWS, ID);
    assertThat(take(6)).isEqualTo(concat(INITIAL_EVENTS, INITIAL_EVENTS.toArray(LiveEvent[]::new)));
    assertThat(node.requests.get(2)).doesNotContain("from=");
  }

  @Test
  void restartsWhenNodeNoLongerHasSubscription() {
    node.sendsThenDisconnects(ROWS, ID)
        .rejects(400, "{\"error\":\"no existing subscription found\"}")
        .sendsAndStaysOpen(ROWS, ID);
    assertThat(take(6)).isEqualTo(concat(INITIAL_EVENTS, INITIAL_EVENTS.toArray(LiveEvent[]::new)));
  }

  @Test
  void restartsWhenQueryIdChanges() {
    node.sendsThenDisconnects(ROWS, ID)
        .sendsAndStaysOpen(insert(8), "corro-query-id: b")
        .sendsAndStaysOpen(ROWS, "corro-query-id: b");
    assertThat(take(6)).isEqualTo(concat(INITIAL_EVENTS, INITIAL_EVENTS.toArray(LiveEvent[]::new)));
  }

  @Test
  void failsOverWhenNodeStaysOffline() throws IOException {
    try (var other = new ScriptedNode()) {
      node.sendsAndStaysOpen(ROWS, ID);
      other.sendsAndStaysOpen(ROWS, ID);
      var client = new VerdigrisClient(List.of(node.uri(), other.uri()), null);
      try (Subscription subscription = client.subscribe(QUERY)) {
        assertThat(take(subscription, 3)).isEqualTo(INITIAL_EVENTS);
        node.close();
        assertThat(take(subscription, 3)).isEqualTo(INITIAL_EVENTS);
      }
      assertThat(other.requests).singleElement().asString().doesNotContain("from=");
    }
  }

  @Test
  void skipsBusyNodeOnFirstConnection() throws IOException {
    try (var other = new ScriptedNode()) {
      node.rejects(503, "too many streams are open");
      other.sendsAndStaysOpen(ROWS, ID);
      var client = new VerdigrisClient(List.of(node.uri(), other.uri()), null);
      try (Subscription subscription = client.subscribe(QUERY)) {
        assertThat(take(subscription, 3)).isEqualTo(INITIAL_EVENTS);
      }
    }
  }

  @Test
  void failsWhenServerIsNotHttp() throws IOException {
    try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual()
          .start(() -> {
            try (Socket client = listener.accept()) {
              client.getOutputStream().write("-ERR unknown command\r\n".getBytes(US_ASCII));
              client.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException _) {
              // The client closed the connection.
            }
          });
      URI address = URI.create("http://127.0.0.1:" + listener.getLocalPort());
      assertThatThrownBy(() -> new VerdigrisClient(address, null).subscribe(QUERY))
          .isInstanceOf(ClientException.class)
          .hasMessage(
              "cannot communicate with "
                  + address
                  + ": the server did not send a valid HTTP response");
    }
  }

  @Test
  void failsImmediatelyWhenQueryIsRejected() {
    node.rejects(400, "{\"error\":\"no such table: apps\"}");
    assertThatThrownBy(() -> take(1))
        .isInstanceOf(ClientException.class)
        .hasMessage("no such table: apps");
  }

  @Test
  void failsAfterThirdConsecutiveStreamError() {
    String broken = "{\"columns\":[\"name\"]}\n{\"error\":\"integer overflow\"}\n";
    node.sendsAndFinishes(broken, ID).sendsAndFinishes(broken, ID).sendsAndFinishes(broken, ID);
    assertThatThrownBy(() -> take(9))
        .isInstanceOf(ClientException.class)
        .hasMessage("integer overflow");
    assertThat(node.requests).hasSize(3);
  }

  @Test
  void retriesBusyNode() {
    node.sendsThenDisconnects(ROWS, ID)
        .rejects(503, "max concurrency limit reached")
        .sendsAndStaysOpen(insert(8), ID);
    assertThat(take(4)).isEqualTo(concat(INITIAL_EVENTS, inserted(8)));
  }

  @Test
  void skipRowsDeliversOnlyChangesAndResumes() {
    node.sendsThenDisconnects(insert(4) + insert(5), ID).sendsAndStaysOpen(insert(6), ID);
    try (Subscription subscription = subscribe(StreamOptions.DEFAULT.skippingRows())) {
      assertThat(take(subscription, 4))
          .containsExactly(new Start(List.of()), inserted(4), inserted(5), inserted(6));
    }
    assertThat(node.requests.get(1)).contains("skip_rows=true&from=5");
  }

  @Test
  void newSubscriptionResumesFromSavedPosition() {
    node.sendsAndStaysOpen(ROWS + insert(8), ID).sendsAndStaysOpen(insert(9), ID);
    Position saved;
    try (Subscription subscription = subscribe(StreamOptions.DEFAULT)) {
      take(subscription, 2);
      assertThat(subscription.position())
          .as("position before the initial rows are complete")
          .isNull();
      take(subscription, 2);
      saved = subscription.position();
    }
    assertThat(saved).isEqualTo(new Position(node.uri(), "a", 8));
    try (Subscription next = subscribe(StreamOptions.DEFAULT.from(saved))) {
      assertThat(take(next, 1)).containsExactly(inserted(9));
    }
  }

  @Test
  void reconnectsAfterMissedHeartbeats() {
    node.sendsAndStaysOpen(ROWS, ID, "verdigris-heartbeat: 0.3").sendsAndStaysOpen(insert(8), ID);
    assertThat(take(4)).isEqualTo(concat(INITIAL_EVENTS, inserted(8)));
  }

  @Test
  void idleStreamDoesNotCountTowardFailover() throws IOException {
    String shortHeartbeat = "verdigris-heartbeat: 0.05";
    node.sendsThenDisconnects(ROWS, ID);
    for (int i = 0; i <= ReconnectingStream.ATTEMPTS_PER_NODE; i++) {
      node.sendsAndStaysOpen("", ID, shortHeartbeat);
    }
    node.sendsAndStaysOpen(insert(8), ID);
    try (var other = new ScriptedNode();
        Subscription subscription =
            new VerdigrisClient(List.of(node.uri(), other.uri()), null)
                .subscribe(QUERY, StreamOptions.DEFAULT.patience(Duration.ofMillis(50)))) {
      assertThat(take(subscription, 4)).isEqualTo(concat(INITIAL_EVENTS, inserted(8)));
    }
  }

  @Test
  void reportsReconnectionWithoutWaitingForChange() {
    node.sendsThenDisconnects(ROWS, ID).sendsAndStaysOpen("", ID);
    var notifications = new ArrayList<String>();
    var resumed = new CompletableFuture<Boolean>();
    StreamOptions options =
        StreamOptions.DEFAULT
            .interruptions(reason -> notifications.add("broken"))
            .resumptions(() -> {
              notifications.add("resumed");
              resumed.complete(true);
            });
    try (Subscription subscription = subscribe(options)) {
      Thread reader = Thread.ofPlatform().start(() -> subscription.forEach(event -> {}));
      assertThat(resumed.orTimeout(60, TimeUnit.SECONDS).join()).isTrue();
      assertThat(notifications).containsExactly("broken", "resumed");
      reader.interrupt();
    }
  }

  @Test
  void failsWhenReconnectTimeoutExpires() {
    node.sendsThenDisconnects(ROWS, ID).rejects(503, "").rejects(503, "").rejects(503, "");
    var interruptions = new ArrayList<String>();
    StreamOptions options =
        StreamOptions.DEFAULT.patience(Duration.ZERO).interruptions(interruptions::add);
    try (Subscription subscription = subscribe(options)) {
      assertThatThrownBy(() -> take(subscription, 4))
          .isInstanceOf(ClientException.class)
          .hasMessageContaining("last error: HTTP status 503");
    }
    assertThat(interruptions)
        .hasSizeGreaterThan(1)
        .allSatisfy(reason -> assertThat(reason).startsWith(node.uri().toString()));
  }

  @Test
  void closeEndsIterationInAnotherThread() throws Exception {
    node.sendsAndStaysOpen(ROWS, ID);
    var eventCount = new CompletableFuture<Integer>();
    Subscription subscription = subscribe(StreamOptions.DEFAULT);
    var complete = new CompletableFuture<Boolean>();
    Thread.ofPlatform()
        .start(() -> {
          int events = 0;
          for (LiveEvent event : subscription) {
            events++;
            if (event instanceof Complete) {
              complete.complete(true);
            }
          }
          eventCount.complete(events);
        });
    complete.get(60, TimeUnit.SECONDS);
    subscription.close();
    assertThat(eventCount.get(60, TimeUnit.SECONDS)).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void interruptEndsIteration(boolean isVirtual) throws InterruptedException {
    node.sendsAndStaysOpen(ROWS, ID);
    try (Subscription subscription = subscribe(StreamOptions.DEFAULT)) {
      var complete = new CompletableFuture<Boolean>();
      Thread.Builder kind = isVirtual ? Thread.ofVirtual() : Thread.ofPlatform();
      Thread reader =
          kind.start(() -> {
            for (LiveEvent event : subscription) {
              if (event instanceof Complete) {
                complete.complete(true);
              }
            }
          });
      complete.join();
      reader.interrupt();
      assertThat(reader.join(Duration.ofSeconds(60))).isTrue();
    }
  }
}
