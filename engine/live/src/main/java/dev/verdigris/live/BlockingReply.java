package dev.verdigris.live;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A result that one thread produces and another thread waits for.
final class BlockingReply<R extends @Nullable Object> {
  /// How often a waiting thread checks whether the producer still exists.
  private static final int POLL_MILLIS = 100;

  private final CountDownLatch done = new CountDownLatch(1);
  private @Nullable R value;
  private @Nullable Throwable thrown;

  /// Thrown when no reply will arrive because live queries have stopped.
  static final class StoppedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    StoppedException() {
      super("live queries have stopped", null, false, false);
    }
  }

  void run(Supplier<R> work) {
    try {
      complete(work.get());
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  void complete(R result) {
    value = result;
    done.countDown();
  }

  void fail(Throwable failure) {
    thrown = failure;
    done.countDown();
  }

  /// Waits for the result and rethrows any failure. An interrupt does not end the wait, and the
  /// interrupt status is restored afterwards.
  ///
  /// @param abandoned whether the producer has stopped
  /// @throws StoppedException if the producer stopped without replying
  @SuppressWarnings("NullAway") // null is a valid result if R is nullable.
  R get(BooleanSupplier abandoned) {
    boolean interrupted = false;
    try {
      while (true) {
        boolean isLastAttempt = abandoned.getAsBoolean();
        try {
          if (done.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            break;
          }
          if (isLastAttempt) {
            throw new StoppedException();
          }
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    return switch (thrown) {
      case null -> value;
      case Error error -> throw error;
      case RuntimeException failure -> throw failure;
      default -> throw new IllegalStateException(thrown);
    };
  }
}
