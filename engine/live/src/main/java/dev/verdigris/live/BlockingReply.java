package dev.verdigris.live;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What another thread answers, waited for by one.
final class BlockingReply<R extends @Nullable Object> {
  /// How often whoever waits looks whether anybody is left to answer.
  private static final int LOOK_MILLIS = 100;

  private final CountDownLatch done = new CountDownLatch(1);
  private @Nullable R value;
  private @Nullable Throwable thrown;

  /// Nobody will answer: live queries end.
  static final class Ended extends RuntimeException {
    private static final long serialVersionUID = 1;

    Ended() {
      super("live queries have ended", null, false, false);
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

  /// Waits, and throws what the work threw. An interrupt does not end the wait; it is kept.
  ///
  /// @param abandoned whether nobody will answer any more
  /// @throws Ended if so
  @SuppressWarnings("NullAway") // null is a value if R allows it
  R get(BooleanSupplier abandoned) {
    boolean interrupted = false;
    try {
      while (true) {
        boolean last = abandoned.getAsBoolean();
        try {
          if (done.await(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
            break;
          }
          if (last) {
            throw new Ended();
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
