package dev.verdigris.script;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Executes one run of a script.
///
/// Values are not shared between variables. [#evaluate] therefore copies an array or map that it
/// reads from a variable. [#evaluateInPlace] returns the original, for callers that only read it or
/// intend to modify it.
final class Interpreter {
  /// The maximum call depth.
  private static final int CALLS_MAX = 64;

  /// The number of steps between checks for thread interruption.
  private static final long STEPS_PER_CHECK = 1 << 14;

  /// The number of characters that count as one step.
  private static final int CHARS_PER_STEP = 64;

  private final Map<String, Value.Function> functions;
  private final Functions others;
  private final Limits limits;
  private final Consumer<String> printed;
  private final StringBuilder out = new StringBuilder();
  private long steps;
  private int calls;

  Interpreter(
      Map<String, Value.Function> functions,
      Functions others,
      Limits limits,
      Consumer<String> printed) {
    this.functions = functions;
    this.others = others;
    this.limits = limits;
    this.printed = printed;
  }

  /// @return the rendered output
  String run(Node script) {
    try {
      evaluate(script, new Scope(null));
    } catch (Jump jump) {
      if (jump.kind != Jump.Kind.RETURN) {
        throw jump.outsideOfLoop();
      }
    } catch (StackOverflowError _) {
      throw ScriptException.atLimit(script.at(), "values or calls are nested too deeply");
    }
    return out.toString();
  }

  Limits limits() {
    return limits;
  }

  void print(String line) {
    printed.accept(line);
  }

  void requireItems(int items, Position at) {
    if (items > limits.items()) {
      throw ScriptException.atLimit(at, "an array has more than " + limits.items() + " items");
    }
  }

  Value evaluate(Node node, Scope scope) {
    Value value = look(node, scope);
    return node instanceof Node.Variable
            || node instanceof Node.Index
            || node instanceof Node.Property
        ? copy(value)
        : value;
  }

  private Value look(Node node, Scope scope) {
    step(1, node.at());
    return switch (node) {
      case Node.Write(Position at, String text) -> write(text, at);
      case Node.Output(Position at, Node value) -> write(Printing.plain(look(value, scope)), at);
      case Node.Literal literal -> literal.value();
      case Node.Interpolated(Position at, var parts) -> {
        var text = new StringBuilder();
        for (Node part : parts) {
          text.append(Printing.plain(look(part, scope)));
        }
        yield fitting(new Value.Text(text.toString()), at);
      }
      case Node.ArrayOf(_, var items) -> new Value.Array(evaluateAll(items, scope));
      case Node.MapOf(_, var keys, var values) -> {
        var fields = new TreeMap<String, Value>();
        for (int i = 0; i < keys.size(); i++) {
          fields.put(keys.get(i), evaluate(values.get(i), scope));
        }
        yield new Value.ObjectMap(fields);
      }
      case Node.Closure(_, var parameters, Node body) ->
          new Value.Function("closure", parameters, body, scope);
      case Node.Variable _, Node.Property _, Node.Index _ -> place(node, scope).value();
      case Node.Call call -> call(call, scope);
      case Node.Unary(Position at, String operator, Node operand) ->
          Operators.unary(operator, content(operand, scope), at);
      case Node.Binary binary -> binary(binary, scope);
      case Node.Let(_, String name, Node value, boolean isConstant) -> {
        scope.declare(name, evaluate(value, scope), isConstant);
        yield Value.Unit.UNIT;
      }
      case Node.Assign assign -> assign(assign, scope);
      case Node.Block(_, var statements) -> {
        var inner = new Scope(scope);
        Value last = Value.Unit.UNIT;
        for (Node statement : statements) {
          last = evaluate(statement, inner);
        }
        yield last;
      }
      case Node.If(_, Node condition, Node then, Node otherwise) ->
          evaluate(holds(condition, scope) ? then : otherwise, scope);
      case Node.Loop loop -> loop(loop, scope);
      case Node.For loop -> loopOver(loop, scope);
      case Node.Switch(_, Node subject, var cases) -> choose(content(subject, scope), cases, scope);
      case Node.Break(Position at, Node value) ->
          throw new Jump(Jump.Kind.BREAK, evaluate(value, scope), at);
      case Node.Continue(Position at) -> throw new Jump(Jump.Kind.CONTINUE, Value.Unit.UNIT, at);
      case Node.Return(Position at, Node value) ->
          throw new Jump(Jump.Kind.RETURN, evaluate(value, scope), at);
      case Node.Throw(Position at, Node value) ->
          throw ScriptException.of(at, evaluate(value, scope));
      case Node.Try attempt -> attempt(attempt, scope);
    };
  }

  /// Evaluates an operand, unwrapping a cell to its value.
  private Value content(Node node, Scope scope) {
    Value value = look(node, scope);
    return value instanceof Value.Cell(_, Value content) ? content : value;
  }

  private boolean holds(Node condition, Scope scope) {
    return Operators.truth(content(condition, scope), condition.at());
  }

  private List<Value> evaluateAll(List<Node> nodes, Scope scope) {
    var values = new ArrayList<Value>(nodes.size());
    for (Node node : nodes) {
      values.add(evaluate(node, scope));
    }
    return values;
  }

  private Value write(String text, Position at) {
    if (out.length() + text.length() > limits.outputChars()) {
      throw ScriptException.atLimit(
          at, "more than " + limits.outputChars() + " characters were written");
    }
    out.append(text);
    return Value.Unit.UNIT;
  }

  private Value binary(Node.Binary node, Scope scope) {
    String operator = node.operator();
    if (operator.equals("&&") || operator.equals("||")) {
      boolean left = holds(node.left(), scope);
      return new Value.Bool(left == operator.equals("||") ? left : holds(node.right(), scope));
    }
    if (operator.equals("??")) {
      Value left = evaluate(node.left(), scope);
      return left == Value.Unit.UNIT ? evaluate(node.right(), scope) : left;
    }
    return fresh(
        Operators.binary(
            operator, content(node.left(), scope), content(node.right(), scope), node.at()),
        node.at());
  }

  private Value assign(Node.Assign node, Scope scope) {
    Value value = evaluate(node.value(), scope);
    Place place = place(node.target(), scope);
    if (place.isConstant()) {
      throw new ScriptException(node.at(), "a constant cannot be changed");
    }
    String operator = node.operator();
    if ("+".equals(operator) && place.value() instanceof Value.Array(var items)) {
      items.addAll(value instanceof Value.Array(var more) ? more : List.of(value));
      requireItems(items.size(), node.at());
    } else {
      place.put(
          operator == null
              ? value
              : fresh(Operators.binary(operator, place.value(), value, node.at()), node.at()));
    }
    return Value.Unit.UNIT;
  }

  /// Resolves an expression to the location of its value, so that the value can be modified there.
  private Place place(Node node, Scope scope) {
    return switch (node) {
      case Node.Variable(Position at, String name) -> {
        Scope.Variable variable = scope.find(name);
        if (variable != null) {
          yield variable;
        }
        Value.Function function = named(name);
        if (function == null) {
          throw new ScriptException(at, "undefined variable " + name);
        }
        yield new Place.Nowhere(function);
      }
      case Node.Index(Position at, Node target, Node index, boolean isSafe) -> {
        Place whole = place(target, scope);
        yield isSafe && whole.value() == Value.Unit.UNIT
            ? whole
            : new Part(whole, content(index, scope), at);
      }
      case Node.Property(Position at, Node target, String name, boolean isSafe) -> {
        Place whole = place(target, scope);
        boolean hasParts =
            whole.value() instanceof Value.ObjectMap || whole.value() instanceof Value.Row;
        yield isSafe && whole.value() == Value.Unit.UNIT
            ? whole
            : hasParts
                ? new Part(whole, new Value.Text(name), at)
                : new Place.Nowhere(invoke(at, name, whole, List.of(whole.value())));
      }
      case Node other -> new Place.Nowhere(look(other, scope));
    };
  }

  private Value call(Node.Call node, Scope scope) {
    Node target = node.target();
    if (target == null) {
      Scope.Variable variable = scope.find(node.name());
      Value.Function own =
          variable != null && variable.value() instanceof Value.Function closure
              ? closure
              : functions.get(Parser.key(node.name(), node.arguments().size()));
      if (own != null) {
        return call(node.at(), own, evaluateAll(node.arguments(), scope));
      }
      if (node.arguments().isEmpty()) {
        return invoke(node.at(), node.name(), new Place.Nowhere(Value.Unit.UNIT), List.of());
      }
    }
    Place first = place(target == null ? node.arguments().getFirst() : target, scope);
    if (node.isSafe() && first.value() == Value.Unit.UNIT) {
      return Value.Unit.UNIT;
    }
    List<Value> rest =
        evaluateAll(
            target == null
                ? node.arguments().subList(1, node.arguments().size())
                : node.arguments(),
            scope);
    Value.Function method = target == null ? null : method(first.value(), node.name(), rest.size());
    if (method != null) {
      return callOn(first, method, rest, node.at());
    }
    var all = new ArrayList<Value>(rest.size() + 1);
    all.add(first.value());
    all.addAll(rest);
    return invoke(node.at(), node.name(), first, all);
  }

  /// Returns the script function that `value.name(...)` calls, or null if there is none.
  private Value.@Nullable Function method(Value value, String name, int arguments) {
    if (value instanceof Value.Function function && name.equals("call")) {
      return function;
    }
    if (value instanceof Value.ObjectMap(var fields)
        && fields.get(name) instanceof Value.Function function) {
      return function;
    }
    return functions.get(Parser.key(name, arguments));
  }

  /// Calls a function with `this` bound to the receiver.
  Value callOn(Place first, Value.Function method, List<Value> arguments, Position at) {
    var scope = new Scope(method.captured());
    Value before = first.value();
    scope.declare("this", before, first.isConstant());
    Value result =
        call(
            at,
            new Value.Function(method.name(), method.parameters(), method.body(), scope),
            arguments);
    Scope.Variable self = scope.find("this");
    if (self != null && self.value() != before) {
      first.put(self.value());
    }
    return result;
  }

  /// Returns the function with this name that has the fewest parameters, or null if there is none.
  Value.@Nullable Function named(String name) {
    return functions.values().stream()
        .filter(known -> known.name().equals(name))
        .min(Comparator.comparingInt(known -> known.parameters().size()))
        .orElse(null);
  }

  private Value invoke(Position at, String name, Place first, List<Value> arguments) {
    var call = new Invocation(at, name, first, arguments, this);
    Value result = others.call(call);
    if (result == null) {
      result = Builtins.call(call);
    }
    if (result == null) {
      throw call.unknown();
    }
    fitting(first.value(), at);
    return fresh(result, at);
  }

  /// Calls a script function. Arguments beyond its parameter count are ignored.
  Value call(Position at, Value.Function function, List<Value> arguments) {
    if (arguments.size() < function.parameters().size()) {
      throw new ScriptException(
          at,
          function.name()
              + " expects "
              + function.parameters().size()
              + " arguments, not "
              + arguments.size());
    }
    var scope = new Scope(function.captured());
    for (int i = 0; i < function.parameters().size(); i++) {
      scope.declare(function.parameters().get(i), arguments.get(i), false);
    }
    if (calls == CALLS_MAX) {
      throw ScriptException.atLimit(at, "more than " + CALLS_MAX + " nested calls");
    }
    calls++;
    try {
      return evaluate(function.body(), scope);
    } catch (Jump jump) {
      if (jump.kind != Jump.Kind.RETURN) {
        throw jump.outsideOfLoop();
      }
      return jump.value;
    } finally {
      calls--;
    }
  }

  private Value loop(Node.Loop loop, Scope scope) {
    boolean goesOn = !loop.isAsked() || holds(loop.condition(), scope) == loop.goesOnIf();
    while (goesOn) {
      try {
        look(loop.body(), scope);
      } catch (Jump jump) {
        if (jump.endsLoop()) {
          return jump.value;
        }
      }
      goesOn = holds(loop.condition(), scope) == loop.goesOnIf();
    }
    return Value.Unit.UNIT;
  }

  private Value loopOver(Node.For loop, Scope scope) {
    Iterator<Value> items = items(evaluate(loop.items(), scope), loop.items().at());
    for (long turn = 0; items.hasNext(); turn++) {
      var inner = new Scope(scope);
      inner.declare(loop.name(), items.next(), false);
      if (loop.counter() != null) {
        inner.declare(loop.counter(), new Value.Int(turn), false);
      }
      try {
        look(loop.body(), inner);
      } catch (Jump jump) {
        if (jump.endsLoop()) {
          return jump.value;
        }
      }
    }
    return Value.Unit.UNIT;
  }

  private static Iterator<Value> items(Value value, Position at) {
    return switch (value) {
      case Value.Array(var items) -> items.iterator();
      case Value.Span(long from, long end) ->
          LongStream.range(from, end).<Value>mapToObj(Value.Int::new).iterator();
      case Value.Text(String text) -> TextFunctions.characters(text).iterator();
      case Value.Table(var columns, var rows) ->
          rows.stream().<Value>map(values -> new Value.Row(columns, values)).iterator();
      case Value.Row(var columns, var values) -> {
        var cells = new ArrayList<Value>(columns.size());
        for (int i = 0; i < columns.size(); i++) {
          cells.add(new Value.Cell(columns.get(i), values.get(i)));
        }
        yield cells.iterator();
      }
      case Value other ->
          throw new ScriptException(at, "'for' cannot iterate over " + other.type());
    };
  }

  private Value choose(Value subject, List<Node.Case> cases, Scope scope) {
    for (Node.Case one : cases) {
      boolean fits = one.choices().isEmpty();
      for (Node choice : one.choices()) {
        Value value = look(choice, scope);
        fits |=
            value instanceof Value.Span(long from, long end)
                ? subject instanceof Value.Int(long number) && number >= from && number < end
                : Operators.isEqual(subject, value);
      }
      if (fits && (one.condition() == null || holds(one.condition(), scope))) {
        return evaluate(one.value(), scope);
      }
    }
    return Value.Unit.UNIT;
  }

  private Value attempt(Node.Try node, Scope scope) {
    int callsBefore = calls;
    try {
      return evaluate(node.body(), scope);
    } catch (ScriptException failure) {
      if (failure.isFinal()) {
        throw failure;
      }
      calls = callsBefore;
      var inner = new Scope(scope);
      if (node.name() != null) {
        inner.declare(node.name(), failure.thrown(), false);
      }
      return evaluate(node.handler(), inner);
    }
  }

  /// Checks the size limits and returns a deep copy that shares no mutable state with its inputs.
  private Value fresh(Value value, Position at) {
    return copy(fitting(value, at));
  }

  private Value fitting(Value value, Position at) {
    switch (value) {
      case Value.Text(String text) -> {
        if (text.length() > limits.textChars()) {
          throw ScriptException.atLimit(
              at, "a string has more than " + limits.textChars() + " characters");
        }
        step(text.length() / CHARS_PER_STEP, at);
      }
      case Value.Array(var items) -> requireItems(items.size(), at);
      case Value.ObjectMap(var fields) -> requireItems(fields.size(), at);
      case Value _ -> {}
    }
    return value;
  }

  Value copy(Value value) {
    return switch (value) {
      case Value.Array(var items) -> {
        steps += items.size();
        var copies = new ArrayList<Value>(items.size());
        items.forEach(item -> copies.add(copy(item)));
        yield new Value.Array(copies);
      }
      case Value.ObjectMap(var fields) -> {
        steps += fields.size();
        var copies = new TreeMap<>(fields);
        copies.replaceAll((_, field) -> copy(field));
        yield new Value.ObjectMap(copies);
      }
      case Value _ -> value;
    };
  }

  private void step(long count, Position at) {
    long before = steps;
    steps += count;
    if (steps > limits.operations()) {
      throw ScriptException.atLimit(
          at, "the template did not finish within " + limits.operations() + " steps");
    }
    if (before / STEPS_PER_CHECK != steps / STEPS_PER_CHECK
        && Thread.currentThread().isInterrupted()) {
      throw ScriptException.atLimit(at, "interrupted");
    }
  }

  /// Unwinds the stack for `break`, `continue` or `return`.
  private static final class Jump extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Kind kind;
    private final transient Value value;
    private final transient Position at;

    enum Kind {
      BREAK,
      CONTINUE,
      RETURN
    }

    Jump(Kind kind, Value value, Position at) {
      super(null, null, false, false);
      this.kind = kind;
      this.value = value;
      this.at = at;
    }

    /// Returns true for `break` and false for `continue`, and rethrows a `return`. Called by loops.
    boolean endsLoop() {
      if (kind == Kind.RETURN) {
        throw this;
      }
      return kind == Kind.BREAK;
    }

    ScriptException outsideOfLoop() {
      return new ScriptException(at, "'break' or 'continue' outside a loop");
    }
  }
}
