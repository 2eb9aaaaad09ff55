package dev.verdigris.client;

import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// How a subscription, or the updates of a table, are followed.
///
/// @param skipRows only changes are wanted, not the rows there are
/// @param from where to go on; null to begin at the beginning. If the node cannot go on there, the
///     result begins anew
/// @param patience how long no node may answer until the stream ends with a [ClientException]
/// @param interruptions is told why a connection was lost, on the thread that reads; what is known
///     grows old until there is a connection again
/// @param resumptions is told when there is one, on the thread that reads; the events that were
///     missed come next, if there are any
public record StreamOptions(
    boolean skipRows,
    @Nullable Position from,
    Duration patience,
    Consumer<String> interruptions,
    Runnable resumptions) {
  /// All rows, and as long as it takes.
  public static final StreamOptions DEFAULT =
      new StreamOptions(false, null, Duration.ofDays(36_500), reason -> {});

  /// Without being told of resumptions.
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
