package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.sql.typesystem.CallSpec;
import dev.verdigris.postgres.sql.typesystem.FunctionCatalog;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.sqlite.AggregateFunction;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.sqlite.ValueType;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The functions and operators of the `postgres` dialect. The translator selects an overload from
/// the [#catalog], and the SQL functions of [CallSpec] run it.
///
/// An instance serves one connection.
public final class TypedFunctions {
  /// The number of distinct calls that a connection caches. At the limit, the cache is cleared.
  private static final int CACHED_CALLS_MAX = 4_096;

  /// The number of calls that are found without decoding their text. The oldest is replaced.
  private static final int RECENT_CALLS_MAX = 8;

  private final FunctionMemory memory;
  private final Map<String, Call> calls = new HashMap<>();

  /// A statement repeats the same few calls for each row. Both arrays have the same order.
  private final byte[][] recentTexts = new byte[RECENT_CALLS_MAX][0];

  private final Call[] recentCalls = new Call[RECENT_CALLS_MAX];
  private int oldestRecent;

  /// @param takesIntegers whether all arguments have an integer type
  private record Call(
      CallSpec spec,
      ZoneId zone,
      FunctionTable.Implementation implementation,
      boolean takesIntegers) {
    /// Returns the operands if all are declared and stored as integers, and otherwise null. Such
    /// operands need neither decoding nor a memory reservation.
    @Nullable Operands integerOperands(Arguments arguments) {
      if (!takesIntegers) {
        return null;
      }
      var values = new ArrayList<@Nullable Object>(arguments.count() - 1);
      for (int i = 1; i < arguments.count(); i++) {
        if (arguments.type(i) != ValueType.INTEGER) {
          return null;
        }
        values.add(arguments.longAt(i));
      }
      return new Operands(spec, zone, values);
    }

    Operands operands(Arguments arguments) {
      var values = new ArrayList<@Nullable Object>(arguments.count() - 1);
      for (int i = 1; i < arguments.count(); i++) {
        values.add(TypedValues.decode(TypedValues.read(arguments, i), spec.arguments().get(i - 1)));
      }
      return new Operands(spec, zone, values);
    }

    void put(Supplier<@Nullable Object> computation, FunctionResult result) {
      try {
        Object value = computation.get();
        if (value instanceof Long number && spec.result().isInteger()) {
          result.setLong(TypedValues.requireInRange(number, spec.result()));
        } else {
          Casts.put(TypedValues.encode(value, spec.result()), result);
        }
      } catch (ArithmeticException | DateTimeException _) {
        throw TypedValues.outOfRange(spec.result());
      }
    }
  }

  /// Loaded on first use, because creating hundreds of lambdas would delay the node's start.
  private static final class Loaded {
    static final FunctionTable TABLE = createTable();
  }

  private TypedFunctions(FunctionMemory memory) {
    this.memory = memory;
  }

  private static FunctionTable createTable() {
    var table = new FunctionTable();
    Conversions.addTo(table);
    Comparisons.addTo(table);
    Arithmetic.addTo(table);
    TypedStrings.addTo(table);
    TemporalArithmetic.addTo(table);
    TemporalFields.addTo(table);
    TypedArrays.addTo(table);
    JsonOperators.addTo(table);
    JsonBuilders.addTo(table);
    Aggregates.addTo(table);
    IndexKeys.addTo(table);
    return table;
  }

  public static FunctionCatalog catalog() {
    return name -> Loaded.TABLE.overloads(name);
  }

  static void register(Connection connection, FunctionMemory memory) {
    var functions = new TypedFunctions(memory);
    connection.createFunction(
        CallSpec.SCALAR,
        -1,
        EnumSet.of(FunctionFlag.DETERMINISTIC, FunctionFlag.DIRECTONLY),
        functions::scalar);
    connection.createAggregate(
        CallSpec.AGGREGATE, first -> new Group(functions.call(first), memory, false, false));
    connection.createAggregate(
        CallSpec.DISTINCT_AGGREGATE,
        first -> new Group(functions.call(first), memory, true, false));
    connection.createAggregate(
        CallSpec.WINDOW_AGGREGATE, first -> new Group(functions.call(first), memory, false, true));
    for (SqlType type : CallSpec.COLLATED_TYPES) {
      connection.createCollation(CallSpec.collation(type), ValueOrder.collation(type));
    }
  }

  private Call call(Arguments arguments) {
    byte[] text = arguments.textUtf8At(0);
    if (text == null || text.length == 0) {
      throw new IllegalArgumentException("invalid function call: the first argument is empty");
    }
    for (int i = 0; i < RECENT_CALLS_MAX; i++) {
      if (Arrays.equals(recentTexts[i], text)) {
        return recentCalls[i];
      }
    }
    Call call = resolve(new String(text, StandardCharsets.UTF_8));
    recentTexts[oldestRecent] = text;
    recentCalls[oldestRecent] = call;
    oldestRecent = (oldestRecent + 1) % RECENT_CALLS_MAX;
    return call;
  }

  private Call resolve(String text) {
    Call call = calls.get(text);
    if (call == null) {
      CallSpec spec = CallSpec.parse(text);
      call =
          new Call(
              spec,
              TimeZones.ofSetting(spec.timeZone()),
              Loaded.TABLE.implementation(spec),
              spec.arguments().stream().allMatch(SqlType::isInteger));
      if (calls.size() == CACHED_CALLS_MAX) {
        calls.clear();
      }
      calls.put(text, call);
    }
    return call;
  }

  private void scalar(Arguments arguments, FunctionResult result) {
    Call call = call(arguments);
    if (!(call.implementation instanceof FunctionTable.Scalar(boolean isStrict, var body))) {
      throw new IllegalArgumentException(call.spec.name() + " is not a scalar function");
    }
    Operands integers = call.integerOperands(arguments);
    if (integers != null) {
      call.put(() -> body.apply(integers), result);
      return;
    }
    long bytes = memory.reserveForCall(call.spec.name(), arguments);
    try {
      Operands operands = call.operands(arguments);
      if (!isStrict || !operands.hasNull()) {
        call.put(() -> body.apply(operands), result);
      }
    } finally {
      memory.release(bytes);
    }
  }

  /// The state of an aggregate. When rows leave a window frame, it folds the others again, because
  /// subtraction would give other scales and rounding errors.
  private static final class Group implements AggregateFunction.State {
    private final Call call;
    private final FunctionTable.Aggregate aggregate;
    private final @Nullable Set<Operands> seen;
    private final @Nullable Deque<Operands> frame;
    private FunctionTable.Accumulator accumulator;
    private boolean isOutdated;
    private final FunctionMemory memory;
    private long rowBytes; // of `seen` and `frame`
    private long reservedBytes;

    Group(Call call, FunctionMemory memory, boolean isDistinct, boolean isWindow) {
      if (!(call.implementation instanceof FunctionTable.Aggregate implementation)) {
        throw new IllegalArgumentException(call.spec.name() + " is not an aggregate function");
      }
      this.call = call;
      this.memory = memory;
      this.aggregate = implementation;
      this.accumulator = implementation.accumulators().get();
      this.seen = isDistinct ? new TreeSet<>(Group::compare) : null;
      this.frame = isWindow ? new ArrayDeque<>() : null;
    }

    private static int compare(Operands left, Operands right) {
      int order = 0;
      for (int i = 0; order == 0 && i < left.count(); i++) {
        order = ValueOrder.compare(left.nullable(i), right.nullable(i), left.type(i));
      }
      return order;
    }

    @Override
    public void add(Arguments arguments) {
      if (aggregate.isStrict() && arguments.isNull(1)) {
        return;
      }
      long bytes = memory.reserveForCall(call.spec.name(), arguments);
      try {
        addRow(arguments);
      } finally {
        memory.release(bytes);
      }
      long retained = rowBytes + accumulator.retainedBytes();
      if (retained > reservedBytes) {
        memory.reserve(call.spec.name(), retained - reservedBytes);
        reservedBytes = retained;
      }
    }

    private void addRow(Arguments arguments) {
      Operands row = call.operands(arguments);
      if (seen != null && !seen.add(row)) {
        return;
      }
      if (frame != null) {
        frame.addLast(row);
      }
      if (seen != null || frame != null) {
        rowBytes += FunctionMemory.decodedBytes(arguments, 1);
      }
      if (!isOutdated) {
        accumulator.add(row);
      }
    }

    @Override
    public void remove(Arguments arguments) {
      if (frame != null && !(aggregate.isStrict() && arguments.isNull(1))) {
        frame.removeFirst();
        rowBytes -= FunctionMemory.decodedBytes(arguments, 1);
        isOutdated = true;
      }
    }

    @Override
    public void value(FunctionResult result) {
      if (isOutdated && frame != null) {
        accumulator = aggregate.accumulators().get();
        frame.forEach(accumulator::add);
        isOutdated = false;
      }
      call.put(accumulator::value, result);
    }

    @Override
    public void close() {
      memory.release(reservedBytes);
    }
  }
}
