package dev.verdigris.http;

import dev.verdigris.live.EventStream;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.live.Start;
import dev.verdigris.live.Subscription;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Resumes Server-Sent Events after the client's `Last-Event-ID`. If the changes since then are no
/// longer stored, the stream starts again with all rows, because an `EventSource` would only repeat
/// the same request.
final class ResumedEvents implements EventStream {
  private static final Pattern EVENT_ID =
      Pattern.compile("([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}):([0-9]{1,18})");

  private final EventStream fromStart;
  private volatile EventStream current;

  private ResumedEvents(EventStream resumed, EventStream fromStart) {
    this.current = resumed;
    this.fromStart = fromStart;
  }

  /// @param fromStart an unread subscription that starts with all rows
  /// @return `fromStart` if the event ID belongs to another live query
  static Subscription resume(
      LiveQueries live, Subscription fromStart, String lastEventId, boolean inBatches) {
    Matcher id = EVENT_ID.matcher(lastEventId);
    if (!id.matches()) {
      return fromStart;
    }
    // After a restart, the query may have given `fromStart` a newer ID. A client that resumes keeps
    // its own.
    UUID earlier = UUID.fromString(id.group(1));
    if (!live.isSameQuery(earlier, fromStart.id())) {
      return fromStart;
    }
    Start after = new Start.After(Long.parseLong(id.group(2)));
    Subscription resumed;
    try {
      resumed = live.subscribeExisting(earlier, inBatches ? new Start.InBatches(after) : after);
    } catch (RuntimeException failure) {
      fromStart.events().close();
      throw failure;
    }
    return resumed == null
        ? fromStart
        : new Subscription(
            earlier,
            resumed.hash(),
            new ResumedEvents(resumed.events(), fromStart.events()),
            resumed.columns());
  }

  @Override
  public byte @Nullable [] next(Runnable wake) {
    byte[] lines = current.next(wake);
    if (current == fromStart) {
      return lines;
    }
    if (lines != null
        && current.isEnded()
        && current.failure() == Failure.CHANGES_LOST
        && !fromStart.isEnded()) {
      current = fromStart;
      return current.next(wake);
    }
    fromStart.close();
    return lines;
  }

  @Override
  public byte @Nullable [] tryNext(Runnable wake) {
    return current.tryNext(wake);
  }

  @Override
  public boolean isEnded() {
    return current.isEnded();
  }

  @Override
  public Failure failure() {
    return current.failure();
  }

  @Override
  public void close() {
    current.close();
    fromStart.close();
  }
}
