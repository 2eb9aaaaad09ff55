package dev.verdigris.http.transport;

import dev.verdigris.http.message.ClientDisconnectedException;
import dev.verdigris.live.EventStream;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Sends a stream of events to one client until either side closes it.
///
/// Events that are in memory are sent by the connection's event loop or, if there are few and the
/// client has kept up, by the thread that publishes them. A virtual thread is started
/// only if sending would block, on the disk or on a slow client, and it ends when no events are
/// left. An idle client therefore costs only its connection and this object.
final class EventSender implements ActiveExchange, EventStream.Sender {
  /// The limit on bytes that were passed to the transport but not sent yet. At the limit, the
  /// sending thread waits and the stream keeps its position.
  static final int WINDOW_BYTES = 64 * 1024;

  /// The limit on polls in one event loop task, because the loop also serves other connections.
  private static final int POLLS_MAX = 4;

  /// How long a slow client may delay the shutdown to receive the end of its stream.
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

  private static final Logger LOG = System.getLogger(EventSender.class.getName());
  private static final byte[] EMPTY_LINE = {'\n'};
  private static final byte[] EMPTY_COMMENT = {':', '\n', '\n'};

  private enum State {
    /// No thread is sending.
    IDLE,
    /// A thread is sending events.
    SENDING,
    /// A thread is sending events and must poll again before it becomes idle.
    SIGNALED
  }

  private final EventStream events;
  private final ResponseStream output;
  private final @Nullable DirectChunkWriter directWriter;
  private final byte[] heartbeatBytes;
  private final Runnable release;
  private final boolean mayKeepConnection;
  private final BooleanSupplier isAuthorized;
  private final AtomicReference<State> state = new AtomicReference<>(State.IDLE);
  private volatile long heartbeatNanos;
  private volatile long lastSentNanos = System.nanoTime();
  private volatile boolean isComplete;

  /// When the server began to shut down, or null if it has not.
  private volatile @Nullable Long stoppingSinceNanos;

  /// Whether the last byte sent ended a line. Confined to the thread that is sending.
  private boolean isAtLineEnd = true;

  /// Events that were polled but are too large for the event loop to send. Confined to the thread
  /// that is sending.
  private byte @Nullable [] pendingLines;

  private @Nullable Runnable whenEnded;

  /// @param directWriter null if only the event loop can write to the connection
  /// @param heartbeat the longest time without output to the client; zero disables heartbeats
  /// @param isEventStream whether the response consists of Server-Sent Events
  /// @param release releases the stream's permit
  /// @param mayKeepConnection whether the response announced that the connection is persistent
  /// @param isAuthorized whether the client's credential is still valid; checked once per second
  EventSender(
      EventStream events,
      ResponseStream output,
      @Nullable DirectChunkWriter directWriter,
      Duration heartbeat,
      boolean isEventStream,
      Runnable release,
      boolean mayKeepConnection,
      BooleanSupplier isAuthorized) {
    this.events = events;
    this.output = output;
    this.directWriter = directWriter;
    this.heartbeatNanos = heartbeat.toNanos();
    this.heartbeatBytes = isEventStream ? EMPTY_COMMENT : EMPTY_LINE;
    this.release = release;
    this.mayKeepConnection = mayKeepConnection;
    this.isAuthorized = isAuthorized;
  }

  /// Starts sending. Must be called exactly once.
  ///
  /// @param ended called when the stream has ended
  void start(Runnable ended) {
    whenEnded = ended;
    run();
  }

  /// Enables heartbeats at the given interval, unless they are already more frequent. A
  /// disconnected client can only be detected by writing to it.
  void enableHeartbeat(Duration interval) {
    if (heartbeatNanos == 0 || heartbeatNanos > interval.toNanos()) {
      heartbeatNanos = interval.toNanos();
    }
  }

  /// Signals that events may be available or that the client disconnected. Does not block.
  @Override
  public void run() {
    if (state.getAndSet(State.SIGNALED) == State.IDLE) {
      sendOnEventLoop();
    }
  }

  private void sendOnEventLoop() {
    try {
      output.execute(this::sendWithoutBlocking);
    } catch (RejectedExecutionException _) {
      startThread();
    }
  }

  @Override
  public void sendNow() {
    if (state.getAndSet(State.SIGNALED) != State.IDLE) {
      return;
    }
    if (directWriter == null || !output.isFlushed()) {
      sendOnEventLoop(); // As a task even on the event loop, so that it follows queued writes.
      return;
    }
    try {
      sendWithoutBlocking();
    } catch (RuntimeException unexpected) { // Must not reach the publisher.
      LOG.log(Level.ERROR, "failed to send events to an HTTP client", unexpected);
      abort();
    }
  }

  private void startThread() {
    Thread.ofVirtual().name("http-events").start(this::sendOnThread);
  }

  private void sendWithoutBlocking() {
    boolean isDrained = false;
    try {
      do {
        state.set(State.SENDING);
        isDrained =
            false; // After an exception, the thread takes over and handles the same failure.
        isDrained = sendAvailable();
      } while (isDrained && !state.compareAndSet(State.SENDING, State.IDLE));
    } finally {
      if (!isDrained) {
        startThread();
      }
    }
  }

  /// Sends the events that are available without blocking.
  ///
  /// @return whether no events are left
  private boolean sendAvailable() {
    for (int poll = 0; poll < POLLS_MAX; poll++) {
      if (isStopping() || output.isDisconnected() || output.hasMoreUnsentThan(WINDOW_BYTES)) {
        return false;
      }
      byte[] lines = events.tryNext(this);
      if (lines == null) {
        sendHeartbeatIfDue();
        return true;
      } else if (lines == EventStream.WOULD_BLOCK) {
        return false;
      } else if (lines.length > WINDOW_BYTES) {
        pendingLines = lines;
        return false;
      }
      if (directWriter != null && lines.length > 0 && output.isFlushed()) {
        output.write(directWriter, lines);
        lastSentNanos = System.nanoTime();
        isAtLineEnd = lines[lines.length - 1] == '\n';
      } else {
        send(lines, 0, lines.length);
      }
    }
    return false;
  }

  private void sendOnThread() {
    boolean isOpen = false;
    try {
      do {
        state.set(State.SENDING);
        isOpen = false; // Remains false if an exception is thrown.
        isOpen = sendAll();
      } while (isOpen && !state.compareAndSet(State.SENDING, State.IDLE));
    } catch (ClientDisconnectedException disconnected) {
      LOG.log(Level.DEBUG, "HTTP client disconnected reason={0}", disconnected.getMessage());
    } catch (RuntimeException unexpected) {
      LOG.log(Level.ERROR, "failed to send events to an HTTP client", unexpected);
      output.abort();
    } finally {
      if (!isOpen) {
        end();
      }
    }
  }

  /// Sends all available events, blocking if necessary.
  ///
  /// @return whether the stream is still open
  /// @throws ClientDisconnectedException if the client disconnected
  private boolean sendAll() {
    while (true) {
      output.awaitWritten(WINDOW_BYTES); // Events use no memory here until they are polled.
      if (isStopping() && isAtLineEnd) {
        finish();
        return false;
      }
      byte[] lines = pendingLines == null ? events.next(this) : pendingLines;
      pendingLines = null;
      if (lines != null) {
        send(lines);
      }
      if (events.isEnded()) {
        if (lines == null) {
          output.abort(); // The client must be able to see that the stream is incomplete.
        } else {
          finish();
        }
        return false;
      }
      if (lines == null) {
        sendHeartbeatIfDue();
        if (output.isDisconnected()) {
          throw new ClientDisconnectedException("closed");
        }
        return true;
      }
    }
  }

  private void finish() {
    isComplete = true; // Set first, because the next request may arrive right after the write.
    output.write(LastHttpContent.EMPTY_LAST_CONTENT, 0);
    output.awaitWritten(0);
  }

  private void send(byte[] lines) {
    for (int offset = 0; offset < lines.length; offset += WINDOW_BYTES) {
      int length = Math.min(WINDOW_BYTES, lines.length - offset);
      output.awaitWritten(WINDOW_BYTES);
      send(lines, offset, length);
    }
  }

  private void send(byte[] lines, int from, int length) {
    output.write(new DefaultHttpContent(Unpooled.wrappedBuffer(lines, from, length)), length);
    isAtLineEnd = length == 0 ? isAtLineEnd : lines[from + length - 1] == '\n';
    lastSentNanos = System.nanoTime();
  }

  private void sendHeartbeatIfDue() {
    if (isHeartbeatDue()) {
      send(heartbeatBytes, 0, heartbeatBytes.length);
    }
  }

  private boolean isHeartbeatDue() {
    return heartbeatNanos > 0 && System.nanoTime() - lastSentNanos >= heartbeatNanos;
  }

  private void end() {
    events.close();
    release.run();
    if (whenEnded != null) {
      whenEnded.run();
    }
  }

  @Override
  public void tick() {
    Long stoppingSince = stoppingSinceNanos;
    boolean isOverdue =
        stoppingSince != null && System.nanoTime() - stoppingSince >= STOP_TIMEOUT.toNanos();
    if (isOverdue || !isAuthorized.getAsBoolean()) {
      abort();
    } else if (isHeartbeatDue()) {
      run();
    }
  }

  @Override
  public void onClientDisconnected() {
    output.onClientDisconnected();
    run();
  }

  @Override
  public void abort() {
    output.abort();
    run();
  }

  /// Ends the stream in the way after which Corrosion's clients resume: those for HTTP/1.1 after a
  /// complete body, and those for HTTP/2 after a reset. The latter are first told to leave the
  /// connection, or they would resume on it at once.
  @Override
  public void closeAfterResponse() {
    if (output.isHttp2()) {
      output.goAway();
      abort();
    } else {
      stoppingSinceNanos = System.nanoTime();
      run();
    }
  }

  private boolean isStopping() {
    return stoppingSinceNanos != null;
  }

  @Override
  public boolean keepsConnection() {
    return mayKeepConnection && isComplete && !isStopping() && !output.isDisconnected();
  }
}
