package dev.verdigris.sqlite;

import java.lang.foreign.MemorySegment;

/// What SQLite calls for a [ScalarFunction]. Allocates nothing per call.
final class ScalarUpcall implements Callee {
  private static final ScalarFunction NONE =
      (_, _) -> {
        throw new IllegalStateException("a function of a closed connection");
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
    POOL.giveBack(this);
  }

  /// `void (sqlite3_context*, int, sqlite3_value**)`.
  ///
  /// The function may run SQL that calls it again, so the views are put back on return.
  private long call(long context, int count, long values) {
    long outerContext = result.viewed();
    int outerCount = arguments.viewedCount();
    long outerValues = arguments.viewedValues();
    failures.enter();
    try {
      result.view(context);
      arguments.view(count, values);
      function.call(arguments, result);
    } catch (Throwable t) {
      failures.note(t);
      result.view(context);
      result.setFailure(t);
    } finally {
      failures.leave();
      arguments.view(outerCount, outerValues);
      result.view(outerContext);
    }
    return ResultCode.OK; // which SQLite does not look at
  }
}
