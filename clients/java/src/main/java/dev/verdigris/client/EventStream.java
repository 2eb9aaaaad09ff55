package dev.verdigris.client;

import dev.verdigris.jsontree.JsonTree;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;

/// A streaming response that contains one line of JSON per event and lasts until either side closes
/// it.
///
/// Only one thread may read it, but any thread may call [#close]. Interrupting the reading thread
/// closes the stream.
final class EventStream implements AutoCloseable {
  /// The heartbeat interval that the client requests from the node.
  static final Duration HEARTBEAT = Duration.ofSeconds(10);

  static final Duration SESSION_HEARTBEAT = Duration.ofSeconds(5);

  /// The connection is considered dead after this many missed heartbeats.
  private static final int HEARTBEATS_MISSED_MAX = 3;

  private static final int HEADER_TIMEOUT_MILLIS = 120_000;
  private static final String HEARTBEAT_HEADER = "verdigris-heartbeat";

  private final URI node;
  private final @Nullable String bearerToken;
  private final @Nullable SSLSocketFactory tls;
  private final Duration heartbeat;
  private volatile @Nullable Connection connection;
  private volatile boolean closed;
  private volatile Runnable onClose = () -> {};
  private @Nullable Response response;
  private @Nullable JsonParser events;

  /// The live query of this stream; null until the first change ID is known. This field and
  /// `cursor` are guarded by `this`.
  private SharedStreams.@Nullable Query query;

  private volatile SharedStream.@Nullable Cursor cursor;

  EventStream(
      URI node, @Nullable String bearerToken, @Nullable SSLSocketFactory tls, Duration heartbeat) {
    this.heartbeat = heartbeat;
    this.tls = tls;
    this.node = node;
    this.bearerToken = bearerToken;
  }

  URI node() {
    return node;
  }

  /// Closes the previous connection, if any, sends a request and reads the response headers.
  ///
  /// @param parameters additional query parameters, each preceded by `&`
  /// @throws ClientException if the node rejects the request
  void post(String path, String parameters, byte[] content) throws IOException {
    closeConnection();
    var next = new Connection(Endpoint.of(node, tls, false));
    connection = next; // lets `close` abort the connection attempt
    if (closed) {
      throw new IOException("the stream is closed");
    }
    next.open(HEADER_TIMEOUT_MILLIS);
    String target = path + "?heartbeat=" + heartbeat.toSeconds() + parameters;
    Response head =
        next.post(new Request(target, bearerToken, content, HEADER_TIMEOUT_MILLIS, true));
    if (head.status() != HttpURLConnection.HTTP_OK) {
      throw VerdigrisClient.errorResponse(head.status(), head.body());
    }
    response = head;
    events = null;
    next.startStreaming(readTimeoutMillis(head.header(HEARTBEAT_HEADER)));
  }

  /// Returns the read timeout for a heartbeat interval. Returns 0 (no limit) if the node does not
  /// send heartbeats, as with Corrosion.
  private static int readTimeoutMillis(@Nullable String seconds) throws IOException {
    try {
      return seconds == null
          ? 0
          : (int) (Double.parseDouble(seconds) * 1_000 * HEARTBEATS_MISSED_MAX);
    } catch (NumberFormatException malformed) {
      throw new IOException(
          "invalid heartbeat interval in the response: \"" + seconds + "\"", malformed);
    }
  }

  /// Returns the value of a response header, or null if it is absent.
  @Nullable String header(String name) {
    return response == null ? null : response.header(name);
  }

  /// Switches to a shared stream if many subscribers in this process have the same query.
  ///
  /// @param id the query ID that the node assigned
  /// @param lastChangeId the ID of the last change that was consumed
  void share(String id, long lastChangeId) {
    if (cursor != null) {
      return;
    }
    synchronized (this) {
      if (closed) {
        return;
      }
      boolean isCounted = query != null;
      var key = new SharedStreams.Query(node, bearerToken, id);
      query = key;
      cursor = SharedStreams.GLOBAL.join(key, lastChangeId, isCounted, this::transferConnection);
      if (cursor != null) {
        closeConnection();
      }
    }
  }

  /// Returns whether other subscribers receive the same event objects.
  boolean isShared() {
    return cursor != null;
  }

  private EventStream transferConnection() {
    var recipient = new EventStream(node, bearerToken, tls, heartbeat);
    recipient.connection = connection;
    recipient.response = response;
    recipient.events = events;
    connection = null;
    return recipient;
  }

  /// Waits for the next event.
  ///
  /// @return the event, or null if the node ended the response normally
  @Nullable StreamEvent next() throws IOException {
    SharedStream.Cursor shared = cursor;
    if (shared != null) {
      return shared.next();
    }
    try {
      if (events == null) {
        // Creating the parser reads the first bytes, so this call blocks until they arrive.
        events = Json.smallBufferParser(Objects.requireNonNull(response).body());
      }
      return events.nextToken() == null ? null : StreamEvent.fromJson(JsonTree.read(events));
    } catch (JacksonException parseError) {
      throw new IOException(parseError.getOriginalMessage(), parseError);
    }
  }

  /// Sets an idempotent action that runs when the stream is closed, or now if it already is.
  void onClose(Runnable action) {
    onClose = action;
    if (closed) {
      action.run();
    }
  }

  @Override
  public void close() {
    closed = true;
    onClose.run();
    closeConnection();
    synchronized (this) {
      SharedStreams.Query key = query;
      if (key != null) {
        query = null;
        SharedStream.Cursor shared = cursor;
        if (shared != null) {
          shared.leave();
        }
        SharedStreams.GLOBAL.leave(key, shared == null);
      }
    }
  }

  private void closeConnection() {
    Connection open = connection;
    if (open != null) {
      open.close();
    }
  }
}
