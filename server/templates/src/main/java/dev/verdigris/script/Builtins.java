package dev.verdigris.script;

import java.util.ArrayList;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Dispatches calls to built-in functions. Functions for all values, numbers and query results are
/// defined here. Those for strings, arrays and maps have their own classes.
final class Builtins {
  /// The array functions that also work on the rows of a query result.
  private static final Set<String> ROW_FUNCTIONS =
      Set.of("map", "filter", "find", "some", "all", "reduce", "for_each");

  private Builtins() {}

  /// @return the result, or null if no function matches the name and arguments
  static @Nullable Value call(Invocation call) {
    Value generic = callGeneric(call);
    if (generic != null || call.arguments().isEmpty()) {
      return generic;
    }
    return switch (call.value(0)) {
      case Value.Text _, Value.Char _ -> TextFunctions.call(call);
      case Value.Array(var items) -> ArrayFunctions.call(call, items);
      case Value.ObjectMap(var fields) -> MapFunctions.call(call, fields);
      case Value.Int(long number) -> callOnInteger(call, number);
      case Value.Real(double number, _) -> callOnFloat(call, number);
      case Value.Table table -> callOnTable(call, table);
      case Value.Blob(byte[] bytes) when call.signature().equals("len/1") ->
          new Value.Int(bytes.length);
      case Value.Cell cell ->
          switch (call.signature()) {
            case "name/1" -> new Value.Text(cell.column());
            case "value/1" -> cell.content();
            default -> null;
          };
      case Value.Range range when call.signature().equals("contains/2") ->
          Operators.binary("in", call.value(1), range, call.at());
      case Value.Unit _, Value.Bool _, Value.Blob _, Value.Range _, Value.Function _, Value.Row _ ->
          null;
    };
  }

  private static @Nullable Value callGeneric(Invocation call) {
    return switch (call.signature()) {
      case "to_string/1" -> new Value.Text(ValueFormat.plain(call.value(0)));
      case "to_debug/1" -> new Value.Text(ValueFormat.debug(call.value(0)));
      case "type_of/1" -> new Value.Text(call.value(0).type());
      case "Fn/1" -> call.functionNamed(call.text(0));
      case "set/3" -> call.value(0) instanceof Value.ObjectMap ? null : call.setElement();
      case "is_null/1" -> new Value.Bool(call.value(0) == Value.Unit.UNIT);
      case "to_json/1" ->
          new Value.Text(JsonText.of(call.value(0), false, false, call.textCharsMax()));
      case "to_json/2" ->
          new Value.Text(
              JsonText.of(
                  call.value(0),
                  isSet(call, "pretty"),
                  isSet(call, "row_values_as_array"),
                  call.textCharsMax()));
      case "print/1" -> {
        call.print(ValueFormat.plain(call.value(0)));
        yield Value.Unit.UNIT;
      }
      case "debug/1" -> {
        call.print(ValueFormat.debug(call.value(0)));
        yield Value.Unit.UNIT;
      }
      case "range/2", "range/3" -> range(call);
      case "min/2" -> minOrMax(call, -1);
      case "max/2" -> minOrMax(call, 1);
      default -> null;
    };
  }

  /// @param sign 1 for the maximum, -1 for the minimum. If an integer and a float are compared, the
  ///     result is a float
  private static Value minOrMax(Invocation call, int sign) {
    Value left = call.value(0);
    Value right = call.value(1);
    Value chosen = call.compare(left, right) * sign >= 0 ? left : right;
    boolean isMixed = left instanceof Value.Real || right instanceof Value.Real;
    return isMixed && chosen instanceof Value.Int(long number) ? new Value.Real(number) : chosen;
  }

  /// Returns whether an option is `true`. A missing option or any other value counts as false.
  private static boolean isSet(Invocation call, String option) {
    return call.value(1) instanceof Value.ObjectMap(var options)
        && new Value.Bool(true).equals(options.get(option));
  }

  /// Rejects unknown options, because a misspelled one would leave formulas unescaped.
  private static boolean csvEscapesFormulas(Invocation call) {
    if (!(call.value(1) instanceof Value.ObjectMap(var options))
        || !Set.of("escape_formulas").containsAll(options.keySet())
        || !options.values().stream().allMatch(Value.Bool.class::isInstance)) {
      throw call.failure(
          "to_csv expects #{escape_formulas: true}, not " + ValueFormat.debug(call.value(1)));
    }
    return isSet(call, "escape_formulas");
  }

  private static Value range(Invocation call) {
    long from = call.integer(0);
    long end = call.integer(1);
    if (call.arguments().size() == 2) {
      return new Value.Range(from, end, false);
    }
    long step = call.integer(2);
    if (step == 0) {
      throw call.failure("the step of a range must not be 0");
    }
    var numbers = new ArrayList<Value>();
    for (long i = from; step > 0 ? i < end : i > end; i += step) {
      call.allocate(HeapMeter.VALUE_BYTES);
      numbers.add(new Value.Int(i));
      call.requireItems(numbers.size());
      if (step > 0 ? i > Long.MAX_VALUE - step : i < Long.MIN_VALUE - step) {
        break;
      }
    }
    return new Value.Array(numbers);
  }

  private static @Nullable Value callOnInteger(Invocation call, long number) {
    return switch (call.signature()) {
      case "abs/1" ->
          new Value.Int(Operators.checkedInteger(call.at(), () -> Math.absExact(number)));
      case "sign/1" -> new Value.Int(Long.signum(number));
      case "to_int/1", "floor/1", "ceiling/1", "round/1" -> call.value(0);
      case "to_float/1" -> new Value.Real(number);
      case "to_hex/1" -> new Value.Text(Long.toHexString(number));
      case "to_octal/1" -> new Value.Text(Long.toOctalString(number));
      case "to_binary/1" -> new Value.Text(Long.toBinaryString(number));
      case "is_odd/1" -> new Value.Bool((number & 1) == 1);
      case "is_even/1" -> new Value.Bool((number & 1) == 0);
      case "is_zero/1" -> new Value.Bool(number == 0);
      case "sqrt/1" -> new Value.Real(Math.sqrt((double) number));
      default -> null;
    };
  }

  private static @Nullable Value callOnFloat(Invocation call, double number) {
    return switch (call.signature()) {
      case "abs/1" -> new Value.Real(Math.abs(number));
      case "sign/1" -> new Value.Int((long) Math.signum(number));
      case "to_int/1" -> {
        if (Double.isNaN(number) || Math.abs(number) >= 0x1p63) {
          throw call.failure(ValueFormat.decimal(number) + " is out of range for a 64-bit integer");
        }
        yield new Value.Int((long) number);
      }
      case "to_float/1" -> new Value.Real(number);
      case "floor/1" -> new Value.Real(Math.floor(number));
      case "ceiling/1" -> new Value.Real(Math.ceil(number));
      // Rounds halves away from zero, unlike `Math.round`.
      case "round/1" -> new Value.Real(Math.copySign(Math.floor(Math.abs(number) + 0.5), number));
      case "sqrt/1" -> new Value.Real(Math.sqrt(number));
      case "is_zero/1" -> new Value.Bool(number == 0);
      default -> null;
    };
  }

  private static @Nullable Value callOnTable(Invocation call, Value.Table table) {
    return switch (call.signature()) {
      case "to_csv/1" -> new Value.Text(CsvText.of(table, false));
      case "to_csv/2" -> new Value.Text(CsvText.of(table, csvEscapesFormulas(call)));
      case "len/1" -> new Value.Int(table.rows().size());
      case "is_empty/1" -> new Value.Bool(table.rows().isEmpty());
      case "columns/1" -> Value.Array.of(table.columns().stream().map(Value.Text::new).toList());
      case String _ when ROW_FUNCTIONS.contains(call.name()) ->
          ArrayFunctions.call(
              call,
              table.rows().stream()
                  .map(values -> (Value) new Value.Row(table.columns(), values))
                  .toList());
      default -> null;
    };
  }
}
