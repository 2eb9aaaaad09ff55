package dev.verdigris.store.writer;

import dev.verdigris.store.Deadline;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.concurrent.BlockingResult;
import dev.verdigris.store.concurrent.WrappedCheckedException;
import dev.verdigris.store.connection.Connections;
import dev.verdigris.store.replica.ReplicaCore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A writer job with a deadline, whose caller waits for the result.
final class BlockingJob<T extends @Nullable Object> implements Writer.ExclusiveJob {
  private final Deadline deadline;
  private final Function<ReplicaCore, T> work;
  private final DiskMonitor disk;
  private final BlockingResult<T> result = new BlockingResult<>();

  BlockingJob(Deadline deadline, Function<ReplicaCore, T> work, DiskMonitor disk) {
    this.deadline = deadline;
    this.work = work;
    this.disk = disk;
  }

  @Override
  public void run(ReplicaCore replica) {
    if (!result.tryStart()) {
      return;
    }
    try {
      result.complete(
          Connections.runUntil(deadline, replica.connection(), () -> work.apply(replica)));
    } catch (Throwable e) {
      disk.suspectDiskFailure(e);
      result.fail(WrappedCheckedException.unwrap(e));
      if (Writer.isFatal(e)) {
        throw e;
      }
    }
  }

  @Override
  public void reject(StoreException reason) {
    result.fail(reason);
  }

  @Override
  public Deadline deadline() {
    return deadline;
  }

  /// See [BlockingResult#get].
  T await() {
    return result.get(deadline);
  }
}
