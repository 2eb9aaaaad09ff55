package dev.verdigris.live;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A stream of a live query: the rows if they are wanted, then changes, from memory or from disk.
final class QueryStream extends Channel.Place {
  private final LiveQuery query;
  private final WorkerPool<StoredResults> readers;
  private @Nullable Start start;
  private @Nullable ResultStreamBuffer rows;
  private final ReentrantLock taking = new ReentrantLock();
  private volatile boolean ended;

  QueryStream(LiveQuery query, WorkerPool<StoredResults> readers, Start start) {
    this.query = query;
    this.readers = readers;
    this.start = start;
  }

  /// Waits until changes are told, or never will be.
  void awaitBegin(BooleanSupplier ended) {
    var begun = new BlockingReply<Boolean>();
    if (!query.channel().hasBegun(this, () -> begun.complete(true))) {
      begun.get(ended);
    }
  }

  @Override
  public byte @Nullable [] next(Runnable wake) {
    byte[] lines;
    taking.lock();
    try {
      lines = ended ? null : take(wake);
    } finally {
      taking.unlock();
    }
    if (ended) {
      letGo();
    }
    return lines;
  }

  @Override
  public byte @Nullable [] nextAtHand(Runnable wake) {
    if (!taking.tryLock()) {
      return WAIT;
    }
    try {
      return ended || start != null || rows != null ? WAIT : query.channel().takeAtHand(this, wake);
    } finally {
      taking.unlock();
    }
  }

  private byte @Nullable [] take(Runnable wake) {
    try {
      if (start != null) {
        if (!query.channel().hasBegun(this, wake)) {
          return null;
        }
        begin(start);
        start = null;
      }
      byte[] lines = nextRows();
      return lines == null ? nextChanges(wake) : lines;
    } catch (StoredResults.Gone | ResultStreamBuffer.NoRoom | Unknown failure) {
      close();
      return Lines.error(String.valueOf(failure.getMessage()));
    } catch (BlockingReply.Ended _) {
      close();
      return null;
    }
  }

  /// The client has a change that was never told here: it has followed the query at another node,
  /// or this one has begun to count anew.
  private static final class Unknown extends RuntimeException {
    private static final long serialVersionUID = 1;

    Unknown(long change, long last) {
      super(
          "change "
              + change
              + " was not told by this subscription, whose last one is "
              + last
              + ": subscribe again without `from`",
          null,
          false,
          false);
    }
  }

  private void begin(Start from) {
    Channel channel = query.channel();
    switch (from) {
      case Start.Rows _ -> {
        if (!channel.isEnded()) {
          ResultStreamBuffer found = readers.call(results -> results.rows(query));
          rows = found;
          channel.moveTo(this, found.lastChange(), true);
        }
      }
      case Start.Changes _ -> {}
      case Start.After(long change) -> {
        if (change > query.lastChange() && !channel.isEnded()) {
          throw new Unknown(change, query.lastChange());
        }
        if (change != channel.lastChange()) { // what is kept may not be told yet
          channel.moveTo(this, change, false);
        }
      }
    }
  }

  private byte @Nullable [] nextRows() {
    if (rows == null) {
      return null;
    }
    byte[] lines = rows.next();
    if (lines == null) {
      rows.close();
      rows = null;
    }
    return lines;
  }

  private byte @Nullable [] nextChanges(Runnable wake) {
    while (true) {
      switch (query.channel().take(this, wake)) {
        case Channel.Taken.Lines(var lines) -> {
          return lines;
        }
        case Channel.Taken.Nothing() -> {
          return null;
        }
        case Channel.Taken.End(var line) -> {
          close();
          return line;
        }
        case Channel.Taken.NotHere(long after) -> {
          StoredResults.Changes found =
              readers.call(results -> results.changes(query.number(), after));
          query.channel().moveTo(this, found.last(), found.isAll());
          if (found.lines().length > 0) {
            return found.lines();
          }
          if (after < query.channel().lastChange()) {
            throw new StoredResults.Gone(query.lastChange() + 1);
          }
        }
      }
    }
  }

  @Override
  public boolean isEnded() {
    return ended;
  }

  @Override
  public void close() {
    ended = true;
    query.channel().remove(this);
    letGo();
  }

  /// Gives back what it has of the disk, unless a thread is in [#next], which does so at its end.
  private void letGo() {
    if (taking.tryLock()) {
      try {
        if (rows != null && taking.getHoldCount() == 1) {
          rows.close();
          rows = null;
        }
      } finally {
        taking.unlock();
      }
    }
  }
}
