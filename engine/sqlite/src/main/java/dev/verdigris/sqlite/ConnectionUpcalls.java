package dev.verdigris.sqlite;

import java.lang.foreign.MemorySegment;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// What SQLite calls for the authorizer, the stop condition and the commits of one connection.
final class ConnectionUpcalls implements Callee {
  private static final Pool<ConnectionUpcalls> POOL = new Pool<>(ConnectionUpcalls::new);

  private final MemorySegment authorizeStub;
  private final MemorySegment progressStub;
  private final MemorySegment committedStub;
  private UpcallFailures failures = new UpcallFailures();
  private @Nullable Authorizer authorizer;
  private @Nullable BooleanSupplier stop;
  private boolean isSteady;
  private @Nullable IntConsumer afterCommit;

  private ConnectionUpcalls() {
    authorizeStub =
        Upcalls.stub(
            (_, action, first, second, database, within) ->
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
    stop = null;
    afterCommit = null;
    failures = new UpcallFailures();
    POOL.giveBack(this);
  }

  MemorySegment authorizer(@Nullable Authorizer newAuthorizer) {
    authorizer = newAuthorizer;
    return newAuthorizer == null ? MemorySegment.NULL : authorizeStub;
  }

  MemorySegment stopWhen(@Nullable BooleanSupplier newStop) {
    stop = newStop;
    return newStop == null ? MemorySegment.NULL : progressStub;
  }

  MemorySegment afterCommit(IntConsumer newAfterCommit) {
    afterCommit = newAfterCommit;
    return committedStub;
  }

  /// Whether [#stopWhen] is not asked.
  void steady(boolean wanted) {
    isSteady = wanted;
  }

  /// `int (void*, int, const char*, const char*, const char*, const char*)`.
  private int authorize(int action, long first, long second, long database, long within) {
    failures.enter();
    try {
      Authorizer judge = authorizer;
      if (judge == null) {
        return Authorizer.Verdict.ALLOW.code;
      }
      return judge.judge(
              Authorizer.Action.of(action),
              Native.string(first),
              Native.string(second),
              Native.string(database),
              Native.string(within))
          .code;
    } catch (Throwable t) {
      failures.note(t);
      return Authorizer.Verdict.DENY.code;
    } finally {
      failures.leave();
    }
  }

  /// `int (void*)`; anything but zero interrupts.
  private int progress() {
    if (isSteady) {
      return 0;
    }
    failures.enter();
    try {
      BooleanSupplier condition = stop;
      return condition != null && condition.getAsBoolean() ? 1 : 0;
    } catch (Throwable t) {
      failures.note(t);
      return 1;
    } finally {
      failures.leave();
    }
  }

  /// `int (void*, sqlite3*, const char*, int)`. The commit is done: it must not fail any more.
  private int committed(int frames) {
    failures.enter();
    try {
      IntConsumer told = afterCommit;
      if (told != null) {
        told.accept(frames);
      }
    } catch (Throwable t) {
      failures.note(t);
    } finally {
      failures.leave();
    }
    return ResultCode.OK;
  }
}
