package dev.verdigris.client;

import dev.verdigris.jsontree.JsonTree;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;

/// An answer that goes on until somebody ends it: a line of JSON per event.
///
/// For one thread; [#close] for any. An interruption of the thread that waits ends it.
final class EventStream implements AutoCloseable {
  /// How often the node is asked to show that it lives.
  static final Duration HEARTBEAT = Duration.ofSeconds(10);

  /// A connection is taken for dead when so many heartbeats that were promised have not come.
  private static final int HEARTBEATS_MISSED_MAX = 3;

  private static final int HEAD_MILLIS_MAX = 120_000;
  private static final String HEARTBEAT_HEADER = "verdigris-heartbeat";

  private final URI node;
  private final @Nullable String bearerToken;
  private volatile @Nullable Connection connection;
  private volatile boolean closed;
  private @Nullable Response answer;
  private @Nullable JsonParser events;

  /// The live query that this follows; null before the first change is known. Guarded by this, as
  /// is the place.
  private SharedStreams.@Nullable Query query;

  private volatile SharedStream.@Nullable Place place;

  EventStream(URI node, @Nullable String bearerToken) {
    this.node = node;
    this.bearerToken = bearerToken;
  }

  URI node() {
    return node;
  }

  /// Sends a request, in place of the one before if there was one, and reads the head of its
  /// answer.
  ///
  /// @param parameters further ones of the query string, each with `&` before it
  /// @throws ClientException if the node refuses
  void post(String path, String parameters, byte[] content) throws IOException {
    cut();
    var next = new Connection(Endpoint.of(node, false));
    connection = next; // from now on `close` reaches it
    if (closed) {
      throw new IOException("closed");
    }
    next.open(HEAD_MILLIS_MAX);
    String target = path + "?heartbeat=" + HEARTBEAT.toSeconds() + parameters;
    Response head = next.post(new Request(target, bearerToken, content, HEAD_MILLIS_MAX, true));
    if (head.status() != HttpURLConnection.HTTP_OK) {
      throw VerdigrisClient.refusal(head.status(), head.body());
    }
    answer = head;
    events = null;
    next.follow(silenceMillisMax(head.header(HEARTBEAT_HEADER)));
  }

  /// 0, which means no limit, of a node that promises no heartbeats, as those of Corrosion.
  private static int silenceMillisMax(@Nullable String seconds) throws IOException {
    try {
      return seconds == null
          ? 0
          : (int) (Double.parseDouble(seconds) * 1_000 * HEARTBEATS_MISSED_MAX);
    } catch (NumberFormatException malformed) {
      throw new IOException("a heartbeat every \"" + seconds + "\" seconds", malformed);
    }
  }

  /// A header of the answer.
  @Nullable String header(String name) {
    return answer == null ? null : answer.header(name);
  }

  /// Goes on with others in this process that follow the same query, if there are many.
  ///
  /// @param id of the query, as the node gave it
  /// @param reached the last change that was taken
  void share(String id, long reached) {
    if (place != null) {
      return;
    }
    synchronized (this) {
      if (closed) {
        return;
      }
      boolean isCounted = query != null;
      var followed = new SharedStreams.Query(node, bearerToken, id);
      query = followed;
      place = SharedStreams.OF_PROCESS.join(followed, reached, isCounted, this::givenAway);
      if (place != null) {
        cut();
      }
    }
  }

  /// Whether others take the same events.
  boolean isShared() {
    return place != null;
  }

  private EventStream givenAway() {
    var given = new EventStream(node, bearerToken);
    given.connection = connection;
    given.answer = answer;
    given.events = events;
    connection = null;
    return given;
  }

  /// Waits for the next event.
  ///
  /// @return null if the node has ended the answer in order
  @Nullable Map<?, ?> next() throws IOException {
    SharedStream.Place shared = place;
    if (shared != null) {
      return shared.next();
    }
    try {
      if (events == null) {
        // Looks at the first bytes, and so waits for them.
        events = Json.patientParser(Objects.requireNonNull(answer).body());
      }
      return events.nextToken() == null ? null : Json.asMap(JsonTree.read(events));
    } catch (JacksonException broken) {
      throw new IOException(broken.getOriginalMessage(), broken);
    }
  }

  @Override
  public void close() {
    closed = true;
    cut();
    synchronized (this) {
      SharedStreams.Query followed = query;
      if (followed != null) {
        query = null;
        SharedStream.Place shared = place;
        if (shared != null) {
          shared.leave();
        }
        SharedStreams.OF_PROCESS.leave(followed, shared == null);
      }
    }
  }

  private void cut() {
    Connection open = connection;
    if (open != null) {
      open.close();
    }
  }
}
