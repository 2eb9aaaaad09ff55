package dev.verdigris.store.writer;

import dev.verdigris.store.Deadline;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.concurrent.BlockingResult;
import dev.verdigris.store.concurrent.Checked;
import dev.verdigris.store.connection.Connections;
import dev.verdigris.store.replica.ReplicaCore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A writer job with a deadline, whose caller waits for the result.
final class BlockingJob<T extends @Nullable Object> implements Writer.Alone {
  private final Deadline deadline;
  private final Function<ReplicaCore, T> work;
  private final DiskWatch disk;
  private final BlockingResult<T> result = new BlockingResult<>();

  BlockingJob(Deadline deadline, Function<ReplicaCore, T> work, DiskWatch disk) {
    this.deadline = deadline;
    this.work = work;
    this.disk = disk;
  }

  @Override
  public void run(ReplicaCore replica) {
    if (!result.begin()) {
      return;
    }
    try {
      result.complete(
          Connections.runUntil(deadline, replica.connection(), () -> work.apply(replica)));
    } catch (Throwable e) {
      disk.suspect(e);
      result.fail(Checked.unwrap(e));
      if (Writer.isFatal(e)) {
        throw e;
      }
    }
  }

  @Override
  public void refuse(StoreException reason) {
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
