package dev.verdigris.live;

import org.jspecify.annotations.Nullable;

/// The stream of one subscriber to a table's updates. No history is stored, so a subscriber that
/// falls too far behind must read the table again.
final class TableStream extends EventChannel.Cursor {
  private final EventChannel channel;
  private volatile boolean ended;

  TableStream(EventChannel channel) {
    this.channel = channel;
  }

  @Override
  public byte @Nullable [] next(Runnable wake) {
    if (ended) {
      return null;
    }
    return switch (channel.poll(this, wake)) {
      case EventChannel.PollResult.Lines(var lines) -> lines;
      case EventChannel.PollResult.Empty() -> null;
      case EventChannel.PollResult.End(var line) -> {
        close();
        yield line;
      }
      case EventChannel.PollResult.Evicted _ -> {
        close();
        yield EventJson.error(
            "updates were lost because the client read too slowly: read the table again");
      }
    };
  }

  @Override
  public byte @Nullable [] tryNext(Runnable wake) {
    return channel.pollInMemory(this, wake);
  }

  @Override
  public boolean isEnded() {
    return ended;
  }

  @Override
  public Failure failure() {
    return Failure.CHANGES_LOST;
  }

  @Override
  public void close() {
    ended = true;
    channel.remove(this);
  }
}
