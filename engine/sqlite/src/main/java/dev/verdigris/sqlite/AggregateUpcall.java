package dev.verdigris.sqlite;

import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The native callbacks for an [AggregateFunction]. The address of a group's aggregate context
/// identifies its state. SQLite finalizes every context, also if the statement fails.
final class AggregateUpcall implements UpcallTarget {
  private static final AggregateFunction NONE =
      _ -> {
        throw new IllegalStateException("SQL function called after its connection was closed");
      };
  private static final Pool<AggregateUpcall> POOL = new Pool<>(AggregateUpcall::new);

  private enum Callback {
    STEP,
    INVERSE,
    VALUE,
    FINAL
  }

  final MemorySegment step = stub(Callback.STEP);
  final MemorySegment inverse = stub(Callback.INVERSE);
  final MemorySegment value = stub(Callback.VALUE);
  final MemorySegment finish = stub(Callback.FINAL);

  private final Map<Long, AggregateFunction.State> states = new HashMap<>();
  private final Arguments arguments = new Arguments();
  private final FunctionResult result = new FunctionResult();
  private AggregateFunction function = NONE;
  private UpcallFailures failures = new UpcallFailures();

  private AggregateUpcall() {}

  static AggregateUpcall of(AggregateFunction function, UpcallFailures failures) {
    AggregateUpcall upcall = POOL.take();
    upcall.function = function;
    upcall.failures = failures;
    return upcall;
  }

  @Override
  public void release() {
    function = NONE;
    failures = new UpcallFailures();
    states.clear();
    POOL.release(this);
  }

  private MemorySegment stub(Callback callback) {
    return Upcalls.stub(
        (context, count, values, _, _, _) -> call(callback, context, (int) count, values));
  }

  /// @param count valid only for the callbacks that receive a row, like `values`
  private long call(Callback callback, long context, int count, long values) {
    failures.enter();
    result.pointAt(context);
    arguments.pointAt(count, values);
    try {
      long group = Native.aggregateContext(context, callback == Callback.STEP ? Long.BYTES : 0);
      AggregateFunction.State state =
          callback == Callback.FINAL ? states.remove(group) : states.get(group);
      if (callback == Callback.STEP) {
        start(group, state).add(arguments);
      } else if (state != null && callback == Callback.INVERSE) {
        state.remove(arguments);
      } else if (state != null && callback == Callback.VALUE) {
        state.value(result);
      } else if (state != null) {
        try {
          state.value(result);
        } finally {
          state.close();
        }
      }
    } catch (Throwable t) {
      failures.record(t);
      result.setFailure(t);
    } finally {
      failures.leave();
    }
    return ResultCode.OK; // ignored by SQLite
  }

  private AggregateFunction.State start(long group, AggregateFunction.@Nullable State existing) {
    if (existing != null) {
      return existing;
    }
    if (group == 0) {
      throw new IllegalStateException("SQLite cannot allocate the state of an aggregate");
    }
    AggregateFunction.State state = function.start(arguments);
    states.put(group, state);
    return state;
  }
}
