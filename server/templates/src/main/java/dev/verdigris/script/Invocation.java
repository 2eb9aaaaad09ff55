package dev.verdigris.script;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/// A call to a built-in or host function. In a method call such as `text.len()`, the receiver is
/// the first argument.
public final class Invocation {
  private final Position at;
  private final String name;
  private final Place first;
  private final List<Value> arguments;
  private final Interpreter script;

  Invocation(Position at, String name, Place first, List<Value> arguments, Interpreter script) {
    this.at = at;
    this.name = name;
    this.first = first;
    this.arguments = arguments;
    this.script = script;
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
      case Value.Letter letter -> letter.text();
      case Value other -> throw wrong(argument, "a string", other);
    };
  }

  long integer(int argument) {
    if (value(argument) instanceof Value.Int(long number)) {
      return number;
    }
    throw wrong(argument, "an integer", value(argument));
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
    throw wrong(argument, "a function", value(argument));
  }

  /// Calls a script function. Arguments beyond its parameter count are ignored.
  Value call(Value.Function function, Value... values) {
    return script.call(at, function, Arrays.stream(values).map(script::copy).toList());
  }

  /// Calls a script function with `this` bound to an item of the receiver, which the function may
  /// modify.
  Value callOn(int item, Value.Function function, Value... values) {
    return script.callOn(new Part(first, new Value.Int(item), at), function, List.of(values), at);
  }

  /// Returns the script function with the given name.
  Value functionNamed(String wanted) {
    Value.Function function = script.named(wanted);
    if (function == null) {
      throw failure("undefined function " + wanted);
    }
    return function;
  }

  boolean isTrue(Value value) {
    return Operators.truth(value, at);
  }

  int compare(Value left, Value right) {
    return Operators.compare(left, right, at);
  }

  /// Replaces the value of the receiver.
  Value change(Value changed) {
    requireChangeable();
    first.put(changed);
    return changed;
  }

  /// Implements `receiver.set(index, value)`.
  Value setPart() {
    requireChangeable();
    new Part(first, value(1), at).put(value(2));
    return Value.Unit.UNIT;
  }

  void requireChangeable() {
    if (first.isConstant()) {
      throw failure("a constant cannot be changed");
    }
  }

  int textCharsMax() {
    return script.limits().textChars();
  }

  /// @throws ScriptException if the count exceeds the array size limit
  void requireItems(int items) {
    script.requireItems(items, at);
  }

  void print(String line) {
    script.print(line);
  }

  /// Creates the exception to throw when the function fails.
  public ScriptException failure(String message) {
    return new ScriptException(at, message);
  }

  /// Like [#failure], but the script cannot catch the exception.
  public ScriptException atLimit(String message) {
    return ScriptException.atLimit(at, message);
  }

  ScriptException unknown() {
    return failure(
        "undefined function "
            + name
            + arguments.stream().map(Value::type).collect(Collectors.joining(", ", "(", ")")));
  }

  private ScriptException wrong(int argument, String wanted, Value found) {
    return failure(
        name + " expects " + wanted + " as argument " + (argument + 1) + ", not " + found.type());
  }
}
