package dev.verdigris.live;

import dev.verdigris.json.JsonBytes;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The stream of one subscriber to a live query: the initial rows if requested, then changes from
/// memory or disk.
final class QueryStream extends EventChannel.Cursor {
  private final LiveQuery query;
  private final LiveThread live;
  private final WorkerPool<ResultReader> readers;
  private @Nullable Start start;
  private @Nullable ResultStreamBuffer rows;
  private final ReentrantLock readLock = new ReentrantLock();
  private volatile boolean ended;
  private final boolean marksBatches;
  private long lastMarked = EventChannel.NO_BATCH_END;

  /// The end of batch up to which changes are read from disk. The history does not record batches,
  /// so everything that the subscriber has missed becomes one.
  private long catchUpEnd = EventChannel.NO_BATCH_END;

  /// The failure of this stream alone, as opposed to that of its query.
  private @Nullable Failure failure;

  QueryStream(LiveQuery query, LiveThread live, WorkerPool<ResultReader> readers, Start start) {
    this.live = live;
    this.query = query;
    this.readers = readers;
    this.start = start;
    this.marksBatches = start instanceof Start.InBatches;
  }

  /// Blocks until the query starts publishing changes or ends.
  void awaitStart(BooleanSupplier ended) {
    var started = new BlockingReply<Boolean>();
    if (!query.channel().hasStarted(this, () -> started.complete(true))) {
      started.get(ended);
    }
  }

  @Override
  public byte @Nullable [] next(Runnable wake) {
    byte[] lines;
    readLock.lock();
    try {
      lines = ended ? null : read(wake);
    } finally {
      readLock.unlock();
    }
    if (ended) {
      releaseRows();
    }
    return lines;
  }

  @Override
  public byte @Nullable [] tryNext(Runnable wake) {
    if (!readLock.tryLock()) {
      return WOULD_BLOCK;
    }
    try {
      byte[] lines =
          ended || start != null || rows != null
              ? WOULD_BLOCK
              : query.channel().pollInMemory(this, wake);
      return lines == WOULD_BLOCK ? lines : withBatchEnd(lines);
    } finally {
      readLock.unlock();
    }
  }

  private byte @Nullable [] read(Runnable wake) {
    try {
      if (start != null) {
        if (!query.channel().hasStarted(this, wake)) {
          return null;
        }
        seek(start);
        start = null;
      }
      byte[] lines = nextRows();
      if (lines == null) {
        lines = withBatchEnd(null);
      }
      return lines == null ? withBatchEnd(nextChanges(wake)) : lines;
    } catch (ResultReader.ChangesExpiredException
        | ResultStreamBuffer.SpillLimitException
        | UnknownChangeException cause) {
      failure =
          cause instanceof ResultStreamBuffer.SpillLimitException
              ? Failure.UNAVAILABLE
              : Failure.CHANGES_LOST;
      close();
      return EventJson.error(String.valueOf(cause.getMessage()));
    } catch (BlockingReply.StoppedException _) {
      close();
      return null;
    }
  }

  /// Appends the marker if the subscriber has reached the end of a batch.
  private byte @Nullable [] withBatchEnd(byte @Nullable [] lines) {
    long end =
        marksBatches && !ended
            ? query.channel().batchEndAt(this, catchUpEnd)
            : EventChannel.NO_BATCH_END;
    if (end <= lastMarked) {
      if (marksBatches && lines != null && catchUpEnd <= lastMarked) {
        catchUpEnd = query.channel().lastBatchEnd(); // The rest may have to come from disk.
      }
      return lines;
    }
    lastMarked = end;
    JsonBytes json = lines == null ? new JsonBytes() : new JsonBytes().raw(lines);
    EventJson.endOfBatch(json, end);
    return json.toByteArray();
  }

  /// Thrown when a client resumes from a change that this node never published. The client was
  /// subscribed on another node, or this node's change IDs were reset.
  private static final class UnknownChangeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnknownChangeException(long change, long last) {
      super(
          "change "
              + change
              + " is unknown to this subscription, whose last change is "
              + last
              + ": subscribe again without `from`",
          null,
          false,
          false);
    }
  }

  private void seek(Start from) {
    EventChannel channel = query.channel();
    switch (from) {
      case Start.InBatches(var inner) -> seek(inner);
      case Start.Rows _ -> {
        if (!channel.isEnded()) {
          awaitCommitted(query.hasUnpublishedMoves() ? Long.MAX_VALUE : channel.lastChange());
          ResultStreamBuffer found = readRows();
          rows = found;
          channel.moveTo(this, found.lastChange(), true);
        }
      }
      case Start.Changes _ -> {}
      case Start.After(long change) -> {
        if (change > query.lastChange() && !channel.isEnded()) {
          throw new UnknownChangeException(change, query.lastChange());
        }
        if (change != channel.lastChange()) { // Stored changes may not have been published yet.
          channel.moveTo(this, change, false);
        }
      }
    }
  }

  private ResultStreamBuffer readRows() {
    while (true) {
      ResultStreamBuffer found =
          readers.<@Nullable ResultStreamBuffer>call(results -> results.rows(query));
      if (found != null) {
        return found;
      }
      live.call(_ -> true);
    }
  }

  /// Waits until a published change can be read from the results database.
  private void awaitCommitted(long change) {
    if (query.lastCommittedChange() < change) {
      live.call(_ -> true);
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
      switch (query.channel().poll(this, wake)) {
        case EventChannel.PollResult.Lines(var lines) -> {
          return lines;
        }
        case EventChannel.PollResult.Empty() -> {
          return null;
        }
        case EventChannel.PollResult.End(var line) -> {
          close();
          return line;
        }
        case EventChannel.PollResult.Evicted(long after) -> {
          catchUpEnd = catchUpEnd > after ? catchUpEnd : query.channel().lastBatchEnd();
          long until = marksBatches && catchUpEnd > after ? catchUpEnd : Long.MAX_VALUE;
          long published = query.channel().lastChange();
          awaitCommitted(Math.min(after + 1, published));
          ResultReader.Changes found =
              readers.call(results -> results.changes(query, after, until));
          query.channel().moveTo(this, found.last(), found.isLast());
          if (found.lines().length > 0) {
            return found.lines();
          }
          if (after < published) {
            throw new ResultReader.ChangesExpiredException(query.lastChange() + 1);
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
  public Failure failure() {
    return failure == null ? query.failure() : failure;
  }

  @Override
  public void close() {
    ended = true;
    query.channel().remove(this);
    releaseRows();
  }

  /// Releases the buffered rows and their spill file. If a thread is in [#next], that thread
  /// releases them when it returns.
  private void releaseRows() {
    if (readLock.tryLock()) {
      try {
        if (rows != null && readLock.getHoldCount() == 1) {
          rows.close();
          rows = null;
        }
      } finally {
        readLock.unlock();
      }
    }
  }
}
