package dev.verdigris.http;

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

/// Events on their way to one client, for as long as both sides want.
///
/// What is in memory is told by the thread that serves the connection anyway. Only where that
/// would have to wait, for the disk or for a client that is slow, there is a thread for as long as
/// there is something to tell. So an idle client costs its connection and this object.
final class EventFlow implements ActiveExchange, Runnable {
  /// Bytes handed to the transport that the client may not have taken yet. Then the thread waits,
  /// and the stream keeps its place.
  static final int WINDOW_BYTES = 64 * 1024;

  /// Looks for more in one go of the thread that serves the connection: it has others to serve.
  private static final int LOOKS_MAX = 4;

  private static final Logger LOG = System.getLogger(EventFlow.class.getName());
  private static final byte[] HEARTBEAT = {'\n'};

  private enum State {
    /// Nobody is at work.
    IDLE,
    /// Events are taken.
    TELLING,
    /// The same, and there may be more when none are found.
    WOKEN
  }

  private final EventStream events;
  private final ResponseStream outlet;
  private final Runnable release;
  private final boolean mayKeepConnection;
  private final BooleanSupplier isWelcome;
  private final AtomicReference<State> state = new AtomicReference<>(State.IDLE);
  private volatile long heartbeatNanos;
  private volatile long toldNanos = System.nanoTime();
  private volatile boolean isWhole;

  /// Taken from the stream and not told yet, as they are too many at once. Of who is at work.
  private byte @Nullable [] kept;

  private @Nullable Runnable whenEnded;

  /// @param heartbeat how long the client may hear nothing; zero if it does not mind
  /// @param release gives back what the stream takes of the limits
  /// @param mayKeepConnection whether the client was told that it can ask again on it
  /// @param isWelcome whether the client may still listen; looked at once a second
  EventFlow(
      EventStream events,
      ResponseStream outlet,
      Duration heartbeat,
      Runnable release,
      boolean mayKeepConnection,
      BooleanSupplier isWelcome) {
    this.events = events;
    this.outlet = outlet;
    this.heartbeatNanos = heartbeat.toNanos();
    this.release = release;
    this.mayKeepConnection = mayKeepConnection;
    this.isWelcome = isWelcome;
  }

  /// Begins. To be called once.
  ///
  /// @param ended called when all is over
  void start(Runnable ended) {
    whenEnded = ended;
    run();
  }

  /// Has the client hear something every so often from now on, unless it does anyway: if it is
  /// gone, that shows only when something is written.
  void probe(Duration pause) {
    if (heartbeatNanos == 0 || heartbeatNanos > pause.toNanos()) {
      heartbeatNanos = pause.toNanos();
    }
  }

  /// There may be something to tell, or the client is gone. Returns at once.
  @Override
  public void run() {
    if (state.getAndSet(State.WOKEN) == State.IDLE) {
      try {
        outlet.execute(this::tellAtHand);
      } catch (RejectedExecutionException _) {
        startThread();
      }
    }
  }

  private void startThread() {
    Thread.ofVirtual().name("http-events").start(this::tell);
  }

  private void tellAtHand() {
    boolean isAll = false;
    try {
      do {
        state.set(State.TELLING);
        isAll = false; // should it end with an error, which the thread then meets as well
        isAll = isAllAtHand();
      } while (isAll && !state.compareAndSet(State.TELLING, State.IDLE));
    } finally {
      if (!isAll) {
        startThread();
      }
    }
  }

  /// Tells what there is without waiting.
  ///
  /// @return whether that was all
  private boolean isAllAtHand() {
    for (int look = 0; look < LOOKS_MAX; look++) {
      if (outlet.isGone() || outlet.isBehind(WINDOW_BYTES)) {
        return false;
      }
      byte[] lines = events.nextAtHand(this);
      if (lines == null) {
        tellOfLife();
        return true;
      } else if (lines == EventStream.WAIT) {
        return false;
      } else if (lines.length > WINDOW_BYTES) {
        kept = lines;
        return false;
      }
      send(lines, 0, lines.length);
    }
    return false;
  }

  private void tell() {
    boolean goesOn = false;
    try {
      do {
        state.set(State.TELLING);
        goesOn = false; // should it end with an error
        goesOn = tellAll();
      } while (goesOn && !state.compareAndSet(State.TELLING, State.IDLE));
    } catch (ClientGone gone) {
      LOG.log(Level.DEBUG, "http client gone: {0}", gone.getMessage());
    } catch (RuntimeException unexpected) {
      LOG.log(Level.ERROR, "events cannot be told", unexpected);
      outlet.abort();
    } finally {
      if (!goesOn) {
        end();
      }
    }
  }

  /// Tells what there is.
  ///
  /// @return whether there will be more
  /// @throws ClientGone if nobody listens
  private boolean tellAll() {
    while (true) {
      outlet.awaitWritten(WINDOW_BYTES); // what is not asked for takes no memory
      byte[] lines = kept == null ? events.next(this) : kept;
      kept = null;
      if (lines != null) {
        send(lines);
      }
      if (events.isEnded()) {
        if (lines == null) {
          outlet.abort(); // the client must see that this is not the end of the story
        } else {
          isWhole = true; // and the client may ask again before we look next
          outlet.write(LastHttpContent.EMPTY_LAST_CONTENT, 0);
          outlet.awaitWritten(0);
        }
        return false;
      }
      if (lines == null) {
        tellOfLife();
        if (outlet.isGone()) {
          throw new ClientGone("closed");
        }
        return true;
      }
    }
  }

  private void send(byte[] lines) {
    for (int at = 0; at < lines.length; at += WINDOW_BYTES) {
      int length = Math.min(WINDOW_BYTES, lines.length - at);
      outlet.awaitWritten(WINDOW_BYTES);
      send(lines, at, length);
    }
  }

  private void send(byte[] lines, int from, int length) {
    outlet.write(new DefaultHttpContent(Unpooled.wrappedBuffer(lines, from, length)), length);
    toldNanos = System.nanoTime();
  }

  private void tellOfLife() {
    if (isSilent()) {
      send(HEARTBEAT, 0, HEARTBEAT.length);
    }
  }

  private boolean isSilent() {
    return heartbeatNanos > 0 && System.nanoTime() - toldNanos >= heartbeatNanos;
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
    if (!isWelcome.getAsBoolean()) {
      abort();
    } else if (isSilent()) {
      run();
    }
  }

  @Override
  public void clientGone() {
    outlet.clientGone();
    run();
  }

  @Override
  public void abort() {
    outlet.abort();
    run();
  }

  /// Events have no end to wait for. A client that sees its connection break comes back.
  @Override
  public void closeAfter() {
    abort();
  }

  @Override
  public boolean keepsConnection() {
    return mayKeepConnection && isWhole && !outlet.isGone();
  }
}
