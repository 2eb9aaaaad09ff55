package dev.verdigris.store.concurrent;

import dev.verdigris.store.Deadline;
import dev.verdigris.store.StoreException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// The result of work on another thread, awaited by one caller. The work starts only if the caller
/// is still waiting.
public final class BlockingResult<T extends @Nullable Object> {
  /// How often the waiting caller checks its deadline.
  private static final int DEADLINE_CHECK_MILLIS = 100;

  private final AtomicBoolean claimed = new AtomicBoolean();
  private final CountDownLatch done = new CountDownLatch(1);
  private @Nullable T value;
  private @Nullable Throwable thrown;

  /// Claims the work before it starts. Returns false if the caller has stopped waiting.
  public boolean tryStart() {
    return claimed.compareAndSet(false, true);
  }

  public void complete(T result) {
    value = result;
    done.countDown();
  }

  public void fail(Throwable failure) {
    thrown = failure;
    done.countDown();
  }

  /// Waits for the result for a limited time, and then withdraws the work unless it has started.
  ///
  /// @return whether it was withdrawn, and so will never run
  public boolean withdrawAfter(Duration patience) {
    try {
      return !done.await(patience.toNanos(), TimeUnit.NANOSECONDS) && tryStart();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Waits for the result, and rethrows the work's exception unchanged. Work that has started is
  /// awaited to completion, which follows shortly after the deadline. An interrupt does not end the
  /// wait, because the work continues; the interrupt status is restored afterwards.
  ///
  /// @throws StoreException if the deadline passed before the work started; it will then never run
  @SuppressWarnings({"unchecked", "NullAway"}) // Null is a valid result if T is nullable.
  public <X extends Exception> T get(Deadline deadline) throws X {
    boolean interrupted = false;
    while (true) {
      try {
        if (!deadline.canPass()) {
          done.await();
          break;
        }
        if (done.await(DEADLINE_CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
          break;
        }
        if (deadline.hasPassed() && tryStart()) {
          thrown = deadline.expiredWhileWaiting("the database");
          break;
        }
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    Throwable failure = thrown;
    if (failure == null) {
      return value;
    }
    if (failure instanceof Error error) {
      throw error;
    }
    if (failure instanceof RuntimeException unchecked) {
      throw unchecked;
    }
    throw (X) failure; // Only the checked exception that the work declares remains.
  }
}
