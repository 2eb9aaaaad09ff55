package dev.verdigris.script;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/// The call of a function that is not the script's own. What stands before the point, as in
/// `text.len()`, is the first argument.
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

  /// The name and how many arguments there are: `replace/3`.
  String signature() {
    return Parser.key(name, arguments.size());
  }

  Value value(int argument) {
    return arguments.get(argument);
  }

  /// An argument that must be a text, or a character.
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
    throw wrong(argument, "a whole number", value(argument));
  }

  /// An argument that says how many, or where, within something that is `size` long. Below 0 it
  /// counts from the end.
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

  /// Calls a function of the script with as many of the arguments as it has parameters.
  Value call(Value.Function function, Value... values) {
    return script.call(at, function, Arrays.stream(values).map(script::copy).toList());
  }

  /// Calls a function of the script in which `this` is an item of the first argument, which it
  /// may change.
  Value callOn(int item, Value.Function function, Value... values) {
    return script.callOn(new Part(first, new Value.Int(item), at), function, List.of(values), at);
  }

  /// The function of the script that has this name.
  Value functionNamed(String wanted) {
    Value.Function function = script.named(wanted);
    if (function == null) {
      throw failure("there is no function " + wanted);
    }
    return function;
  }

  boolean isTrue(Value value) {
    return Operators.truth(value, at);
  }

  int compare(Value left, Value right) {
    return Operators.compare(left, right, at);
  }

  /// Puts a value in the place of the first argument.
  Value change(Value changed) {
    requireChangeable();
    first.put(changed);
    return changed;
  }

  /// Puts the third argument where the second says, within the first.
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

  /// @throws ScriptException if no array may have so many
  void requireItems(int items) {
    script.requireItems(items, at);
  }

  void print(String line) {
    script.print(line);
  }

  /// What to throw if the function cannot do what it should.
  public ScriptException failure(String message) {
    return new ScriptException(at, message);
  }

  /// As [#failure], but for what the script may not catch.
  public ScriptException atLimit(String message) {
    return ScriptException.atLimit(at, message);
  }

  ScriptException unknown() {
    return failure(
        "there is no function "
            + name
            + arguments.stream().map(Value::type).collect(Collectors.joining(", ", "(", ")")));
  }

  private ScriptException wrong(int argument, String wanted, Value found) {
    return failure(
        name + " wants " + wanted + " as argument " + (argument + 1) + ", not " + found.type());
  }
}
