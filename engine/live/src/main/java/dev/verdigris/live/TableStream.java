package dev.verdigris.live;

import org.jspecify.annotations.Nullable;

/// A stream of what is written to a table. It has no past: who is too slow has to begin anew.
final class TableStream extends Channel.Place {
  private final Channel channel;
  private volatile boolean ended;

  TableStream(Channel channel) {
    this.channel = channel;
  }

  @Override
  public byte @Nullable [] next(Runnable wake) {
    if (ended) {
      return null;
    }
    return switch (channel.take(this, wake)) {
      case Channel.Taken.Lines(var lines) -> lines;
      case Channel.Taken.Nothing() -> null;
      case Channel.Taken.End(var line) -> {
        close();
        yield line;
      }
      case Channel.Taken.NotHere _ -> {
        close();
        yield Lines.error("updates were lost, as too many were waiting: read the table" + " again");
      }
    };
  }

  @Override
  public byte @Nullable [] nextAtHand(Runnable wake) {
    return channel.takeAtHand(this, wake);
  }

  @Override
  public boolean isEnded() {
    return ended;
  }

  @Override
  public void close() {
    ended = true;
    channel.remove(this);
  }
}
