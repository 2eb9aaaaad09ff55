package dev.verdigris.client;

import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Options for a [Subscription] or for [TableUpdates]. Start with [#DEFAULT]; the methods that set
/// an option return a modified copy.
///
/// @param skipRows whether to skip the initial rows and deliver only changes
/// @param from the position to resume from, or null to start with the initial rows. If the node
///     cannot resume there, the subscription restarts with a [LiveEvent.Start]
/// @param patience how long to keep reconnecting before the stream fails with a [ClientException]
/// @param interruptions called on the reading thread with the reason when the connection is lost.
///     The data received so far may be stale until the stream reconnects
/// @param resumptions called on the reading thread when the stream has reconnected, before any
///     missed events are delivered
public record StreamOptions(
    boolean skipRows,
    @Nullable Position from,
    Duration patience,
    Consumer<String> interruptions,
    Runnable resumptions) {
  /// Delivers the initial rows and reconnects indefinitely.
  public static final StreamOptions DEFAULT =
      new StreamOptions(false, null, Duration.ofDays(36_500), reason -> {});

  /// Creates options without a listener for reconnections.
  public StreamOptions(
      boolean skipRows,
      @Nullable Position from,
      Duration patience,
      Consumer<String> interruptions) {
    this(skipRows, from, patience, interruptions, () -> {});
  }

  public StreamOptions skippingRows() {
    return new StreamOptions(true, from, patience, interruptions, resumptions);
  }

  public StreamOptions from(@Nullable Position position) {
    return new StreamOptions(skipRows, position, patience, interruptions, resumptions);
  }

  public StreamOptions patience(Duration limit) {
    return new StreamOptions(skipRows, from, limit, interruptions, resumptions);
  }

  public StreamOptions interruptions(Consumer<String> listener) {
    return new StreamOptions(skipRows, from, patience, listener, resumptions);
  }

  public StreamOptions resumptions(Runnable listener) {
    return new StreamOptions(skipRows, from, patience, interruptions, listener);
  }
}
