package dev.verdigris.sqlite;

import java.lang.foreign.MemorySegment;

/// The native callback for a [ScalarFunction]. It allocates nothing per call.
final class ScalarUpcall implements UpcallTarget {
  private static final ScalarFunction NONE =
      (_, _) -> {
        throw new IllegalStateException("SQL function called after its connection was closed");
      };
  private static final Pool<ScalarUpcall> POOL = new Pool<>(ScalarUpcall::new);

  final MemorySegment stub =
      Upcalls.stub((context, count, values, _, _, _) -> call(context, (int) count, values));
  private ScalarFunction function = NONE;
  private UpcallFailures failures = new UpcallFailures();
  private final Arguments arguments = new Arguments();
  private final FunctionResult result = new FunctionResult();

  private ScalarUpcall() {}

  static ScalarUpcall of(ScalarFunction function, UpcallFailures failures) {
    ScalarUpcall upcall = POOL.take();
    upcall.function = function;
    upcall.failures = failures;
    return upcall;
  }

  @Override
  public void release() {
    function = NONE;
    failures = new UpcallFailures();
    POOL.release(this);
  }

  /// `void (sqlite3_context*, int, sqlite3_value**)`.
  ///
  /// The function may run SQL that calls it recursively, so the views are restored on return.
  private long call(long context, int count, long values) {
    long outerContext = result.currentContext();
    int outerCount = arguments.currentCount();
    long outerValues = arguments.currentValues();
    failures.enter();
    try {
      result.pointAt(context);
      arguments.pointAt(count, values);
      function.call(arguments, result);
    } catch (Throwable t) {
      failures.record(t);
      result.pointAt(context);
      result.setFailure(t);
    } finally {
      failures.leave();
      arguments.pointAt(outerCount, outerValues);
      result.pointAt(outerContext);
    }
    return ResultCode.OK; // ignored by SQLite
  }
}
