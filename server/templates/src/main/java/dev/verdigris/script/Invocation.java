package dev.verdigris.script;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/// A call to a built-in or host function. In a method call such as `text.len()`, the receiver is
/// the first argument.
public final class Invocation {
  private final Position at;
  private final String name;
  private final Location receiver;
  private final List<Value> arguments;
  private final Interpreter interpreter;

  Invocation(
      Position at, String name, Location receiver, List<Value> arguments, Interpreter interpreter) {
    this.at = at;
    this.name = name;
    this.receiver = receiver;
    this.arguments = arguments;
    this.interpreter = interpreter;
  }

  public String name() {
    return name;
  }

  public List<Value> arguments() {
    return arguments;
  }

  Position at() {
    return at;
  }

  /// Returns the name and argument count, such as `replace/3`.
  String signature() {
    return Parser.key(name, arguments.size());
  }

  Value value(int argument) {
    return arguments.get(argument);
  }

  /// Returns an argument that must be a string or a character.
  public String text(int argument) {
    return switch (value(argument)) {
      case Value.Text(String text) -> text;
      case Value.Char letter -> letter.text();
      case Value other -> throw wrongType(argument, "a string", other);
    };
  }

  long integer(int argument) {
    if (value(argument) instanceof Value.Int(long number)) {
      return number;
    }
    throw wrongType(argument, "an integer", value(argument));
  }

  /// Returns an argument as an index or count, clamped to `size`. A negative value counts from the
  /// end.
  int position(int argument, int size) {
    long number = integer(argument);
    return Math.clamp(number < 0 ? number + size : number, 0, size);
  }

  Value.Function function(int argument) {
    if (value(argument) instanceof Value.Function function) {
      return function;
    }
    throw wrongType(argument, "a function", value(argument));
  }

  /// Calls a script function. Arguments beyond its parameter count are ignored.
  Value call(Value.Function function, Value... values) {
    long mark = interpreter.heap().mark();
    Value result = interpreter.call(at, function, Arrays.stream(values).map(this::copy).toList());
    interpreter.heap().release(mark);
    return result;
  }

  /// Returns a deep copy, and accounts for its memory until the current statement ends.
  Value copy(Value value) {
    return interpreter.copy(value, at);
  }

  /// Accounts for memory that the function is about to allocate.
  void allocate(long bytes) {
    interpreter.heap().allocate(bytes, at);
  }

  /// Calls a script function with `this` bound to an item of the receiver, which the function may
  /// modify.
  Value callOn(int item, Value.Function function, Value... values) {
    long mark = interpreter.heap().mark();
    Value result =
        interpreter.callOn(
            new ElementLocation(receiver, new Value.Int(item), at), function, List.of(values), at);
    interpreter.heap().release(mark);
    return result;
  }

  /// Returns the script function with the given name.
  Value functionNamed(String functionName) {
    Value.Function function = interpreter.findFunction(functionName);
    if (function == null) {
      throw failure("undefined function " + functionName);
    }
    return function;
  }

  boolean isTrue(Value value) {
    return Operators.toBoolean(value, at);
  }

  int compare(Value left, Value right) {
    return Operators.compare(left, right, at);
  }

  /// Replaces the value of the receiver.
  Value replaceReceiver(Value changed) {
    requireMutable();
    receiver.put(changed);
    return changed;
  }

  /// Implements `receiver.set(index, value)`.
  Value setElement() {
    requireMutable();
    new ElementLocation(receiver, value(1), at).put(value(2));
    return Value.Unit.UNIT;
  }

  void requireMutable() {
    if (receiver.isConstant()) {
      throw failure("a constant cannot be changed");
    }
  }

  int textCharsMax() {
    return interpreter.limits().textChars();
  }

  /// @throws ScriptException if the count exceeds the array size limit
  void requireItems(int items) {
    interpreter.requireItems(items, at);
  }

  void print(String line) {
    interpreter.print(line);
  }

  /// Creates the exception to throw when the function fails.
  public ScriptException failure(String message) {
    return new ScriptException(at, message);
  }

  /// Like [#failure], but the script cannot catch the exception.
  public ScriptException limitExceeded(String message) {
    return ScriptException.limitExceeded(at, message);
  }

  ScriptException undefinedFunction() {
    return failure(
        "undefined function "
            + name
            + arguments.stream().map(Value::type).collect(Collectors.joining(", ", "(", ")")));
  }

  private ScriptException wrongType(int argument, String expected, Value found) {
    return failure(
        name + " expects " + expected + " as argument " + (argument + 1) + ", not " + found.type());
  }
}
