package dev.verdigris.sqlite;

import java.lang.foreign.MemorySegment;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The authorizer, progress and commit callbacks of one connection.
final class ConnectionUpcalls implements UpcallTarget {
  private static final Pool<ConnectionUpcalls> POOL = new Pool<>(ConnectionUpcalls::new);

  private final MemorySegment authorizeStub;
  private final MemorySegment progressStub;
  private final MemorySegment committedStub;
  private UpcallFailures failures = new UpcallFailures();
  private @Nullable Authorizer authorizer;
  private @Nullable BooleanSupplier stopCondition;
  private boolean isUninterruptible;
  private @Nullable IntConsumer afterCommit;

  private ConnectionUpcalls() {
    authorizeStub =
        Upcalls.stub((_, action, first, second, database, within) ->
            authorize((int) action, first, second, database, within));
    progressStub = Upcalls.stub((_, _, _, _, _, _) -> progress());
    committedStub = Upcalls.stub((_, _, _, frames, _, _) -> committed((int) frames));
  }

  static ConnectionUpcalls of(UpcallFailures failures) {
    ConnectionUpcalls upcalls = POOL.take();
    upcalls.failures = failures;
    return upcalls;
  }

  @Override
  public void release() {
    authorizer = null;
    stopCondition = null;
    afterCommit = null;
    failures = new UpcallFailures();
    POOL.release(this);
  }

  MemorySegment authorizer(@Nullable Authorizer newAuthorizer) {
    authorizer = newAuthorizer;
    return newAuthorizer == null ? MemorySegment.NULL : authorizeStub;
  }

  MemorySegment stopWhen(@Nullable BooleanSupplier condition) {
    stopCondition = condition;
    return condition == null ? MemorySegment.NULL : progressStub;
  }

  MemorySegment afterCommit(IntConsumer newAfterCommit) {
    afterCommit = newAfterCommit;
    return committedStub;
  }

  /// Sets whether the [#stopWhen] condition is ignored.
  void setUninterruptible(boolean uninterruptible) {
    isUninterruptible = uninterruptible;
  }

  /// `int (void*, int, const char*, const char*, const char*, const char*)`.
  private int authorize(int action, long first, long second, long database, long within) {
    failures.enter();
    try {
      Authorizer current = authorizer;
      if (current == null) {
        return Authorizer.Verdict.ALLOW.code;
      }
      return current.authorize(
              Authorizer.Action.of(action),
              Native.string(first),
              Native.string(second),
              Native.string(database),
              Native.string(within))
          .code;
    } catch (Throwable t) {
      failures.record(t);
      return Authorizer.Verdict.DENY.code;
    } finally {
      failures.leave();
    }
  }

  /// `int (void*)`. A non-zero result interrupts the statement.
  private int progress() {
    if (isUninterruptible) {
      return 0;
    }
    failures.enter();
    try {
      BooleanSupplier condition = stopCondition;
      return condition != null && condition.getAsBoolean() ? 1 : 0;
    } catch (Throwable t) {
      failures.record(t);
      return 1;
    } finally {
      failures.leave();
    }
  }

  /// `int (void*, sqlite3*, const char*, int)`. The commit has completed, so this must not report
  /// an error.
  private int committed(int frames) {
    failures.enter();
    try {
      IntConsumer listener = afterCommit;
      if (listener != null) {
        listener.accept(frames);
      }
    } catch (Throwable t) {
      failures.record(t);
    } finally {
      failures.leave();
    }
    return ResultCode.OK;
  }
}
