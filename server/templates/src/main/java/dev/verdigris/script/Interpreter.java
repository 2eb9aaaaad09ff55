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
  private static final int CALL_DEPTH_MAX = 64;

  /// The number of steps between checks for thread interruption.
  private static final long STEPS_PER_CHECK = 1 << 14;

  /// The number of characters that count as one step.
  private static final int CHARS_PER_STEP = 64;

  private final Map<String, Value.Function> functions;
  private final Functions hostFunctions;
  private final Limits limits;
  private final Consumer<String> printSink;
  private final StringBuilder out = new StringBuilder();
  private final HeapMeter heap;
  private final Scope outermost = new Scope(null);
  private final Scope globals = new Scope(null);
  private long steps;
  private int callDepth;

  Interpreter(
      Map<String, Value.Function> functions,
      Functions hostFunctions,
      Limits limits,
      MemoryAccount memory,
      Consumer<String> printSink) {
    this.heap = new HeapMeter(memory, out);
    this.functions = functions;
    this.hostFunctions = hostFunctions;
    this.limits = limits;
    this.printSink = printSink;
  }

  /// @return the rendered output
  String run(Node.Block script) {
    try {
      heap.enter(globals);
      block(script.statements(), outermost);
    } catch (Jump jump) {
      if (jump.kind != Jump.Kind.RETURN) {
        throw jump.outsideOfLoop();
      }
    } catch (StackOverflowError _) {
      throw ScriptException.limitExceeded(script.at(), "values or calls are nested too deeply");
    }
    return out.toString();
  }

  Limits limits() {
    return limits;
  }

  HeapMeter heap() {
    return heap;
  }

  void print(String line) {
    printSink.accept(line);
  }

  void requireItems(int items, Position at) {
    if (items > limits.items()) {
      throw ScriptException.limitExceeded(
          at, "an array has more than " + limits.items() + " items");
    }
  }

  Value evaluate(Node node, Scope scope) {
    Value value = evaluateInPlace(node, scope);
    return node instanceof Node.Variable
            || node instanceof Node.Global
            || node instanceof Node.Index
            || node instanceof Node.Property
        ? copy(value, node.at())
        : value;
  }

  private Value evaluateInPlace(Node node, Scope scope) {
    step(1, node.at());
    heap.allocate(
        node instanceof Node.Literal || node instanceof Node.Closure ? HeapMeter.VALUE_BYTES : 0,
        node.at());
    return switch (node) {
      case Node.Write(Position at, String text) -> write(text, at);
      case Node.Output(Position at, Node value) ->
          write(ValueFormat.plain(evaluateInPlace(value, scope)), at);
      case Node.Literal literal -> literal.value();
      case Node.Interpolated(Position at, var parts) -> {
        var text = new StringBuilder();
        for (Node part : parts) {
          String piece = ValueFormat.plain(evaluateInPlace(part, scope));
          heap.allocate((long) Character.BYTES * piece.length(), at);
          text.append(piece);
        }
        yield checkSize(new Value.Text(text.toString()), at);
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
      case Node.Variable _, Node.Global _, Node.Property _, Node.Index _ ->
          resolve(node, scope).value();
      case Node.Call call -> call(call, scope);
      case Node.Unary(Position at, String operator, Node operand) ->
          Operators.unary(operator, operand(operand, scope), at);
      case Node.Binary binary -> binary(binary, scope);
      case Node.Let(_, String name, Node value, boolean isConstant) -> {
        Value initial = evaluate(value, scope);
        scope.declare(name, initial, isConstant);
        if (isConstant && scope.equals(outermost)) {
          globals.declare(name, initial, true);
        }
        yield Value.Unit.UNIT;
      }
      case Node.Assign assign -> assign(assign, scope);
      case Node.Block(_, var statements) -> block(statements, new Scope(scope));
      case Node.If(_, Node condition, Node then, Node otherwise) ->
          evaluate(isTrue(condition, scope) ? then : otherwise, scope);
      case Node.Loop loop -> loop(loop, scope);
      case Node.For loop -> forLoop(loop, scope);
      case Node.Switch(_, Node subject, var cases) ->
          evaluateSwitch(operand(subject, scope), cases, scope);
      case Node.Break(Position at, Node value) ->
          throw new Jump(Jump.Kind.BREAK, evaluate(value, scope), at);
      case Node.Continue(Position at) -> throw new Jump(Jump.Kind.CONTINUE, Value.Unit.UNIT, at);
      case Node.Return(Position at, Node value) ->
          throw new Jump(Jump.Kind.RETURN, evaluate(value, scope), at);
      case Node.Throw(Position at, Node value) ->
          throw ScriptException.of(at, evaluate(value, scope));
      case Node.Try tryNode -> evaluateTry(tryNode, scope);
    };
  }

  private Value block(List<Node> statements, Scope scope) {
    heap.enter(scope);
    long mark = heap.mark();
    try {
      Value last = Value.Unit.UNIT;
      for (Node statement : statements) {
        heap.release(mark);
        last = evaluate(statement, scope);
      }
      return last;
    } finally {
      heap.leave();
    }
  }

  /// Evaluates an operand, unwrapping a cell to its value.
  private Value operand(Node node, Scope scope) {
    Value value = evaluateInPlace(node, scope);
    return value instanceof Value.Cell(_, Value content) ? content : value;
  }

  private boolean isTrue(Node condition, Scope scope) {
    return Operators.toBoolean(operand(condition, scope), condition.at());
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
      throw ScriptException.limitExceeded(
          at, "more than " + limits.outputChars() + " characters were written");
    }
    heap.write(text.length(), at);
    out.append(text);
    return Value.Unit.UNIT;
  }

  private Value binary(Node.Binary node, Scope scope) {
    String operator = node.operator();
    if (operator.equals("&&") || operator.equals("||")) {
      boolean left = isTrue(node.left(), scope);
      return new Value.Bool(left == operator.equals("||") ? left : isTrue(node.right(), scope));
    }
    if (operator.equals("??")) {
      Value left = evaluate(node.left(), scope);
      return left == Value.Unit.UNIT ? evaluate(node.right(), scope) : left;
    }
    return checkedCopy(
        Operators.binary(
            operator, operand(node.left(), scope), operand(node.right(), scope), node.at()),
        node.at());
  }

  private Value assign(Node.Assign node, Scope scope) {
    Value value = evaluate(node.value(), scope);
    Location location = resolve(node.target(), scope);
    if (location.isConstant()) {
      throw new ScriptException(node.at(), "a constant cannot be changed");
    }
    String operator = node.operator();
    if ("+".equals(operator) && location.value() instanceof Value.Array(var items)) {
      items.addAll(value instanceof Value.Array(var more) ? more : List.of(value));
      requireItems(items.size(), node.at());
    } else {
      location.put(
          operator == null
              ? value
              : checkedCopy(
                  Operators.binary(operator, location.value(), value, node.at()), node.at()));
    }
    return Value.Unit.UNIT;
  }

  /// Resolves an expression to the location of its value, so that the value can be modified there.
  private Location resolve(Node node, Scope scope) {
    return switch (node) {
      case Node.Variable(Position at, String name) -> {
        Scope.Variable variable = scope.find(name);
        if (variable != null) {
          yield variable;
        }
        Value.Function function = findFunction(name);
        if (function == null) {
          throw new ScriptException(at, "undefined variable " + name);
        }
        yield new Location.Temporary(function);
      }
      case Node.Global(Position at, String name) -> {
        Scope.Variable constant = globals.find(name);
        if (constant == null) {
          throw new ScriptException(
              at,
              "undefined constant global::" + name + "; declare it with 'const' outside any block");
        }
        yield constant;
      }
      case Node.Index(Position at, Node target, Node index, boolean isSafe) -> {
        Location container = resolve(target, scope);
        yield isSafe && container.value() == Value.Unit.UNIT
            ? container
            : new ElementLocation(container, operand(index, scope), at);
      }
      case Node.Property(Position at, Node target, String name, boolean isSafe) -> {
        Location container = resolve(target, scope);
        boolean hasFields =
            container.value() instanceof Value.ObjectMap || container.value() instanceof Value.Row;
        yield isSafe && container.value() == Value.Unit.UNIT
            ? container
            : hasFields
                ? new ElementLocation(container, new Value.Text(name), at)
                : new Location.Temporary(invoke(at, name, container, List.of(container.value())));
      }
      case Node other -> new Location.Temporary(evaluateInPlace(other, scope));
    };
  }

  private Value call(Node.Call node, Scope scope) {
    Node target = node.target();
    if (target == null) {
      Scope.Variable variable = scope.find(node.name());
      Value.Function scriptFunction =
          variable != null && variable.value() instanceof Value.Function closure
              ? closure
              : functions.get(Parser.key(node.name(), node.arguments().size()));
      if (scriptFunction != null) {
        return call(node.at(), scriptFunction, evaluateAll(node.arguments(), scope));
      }
      if (node.arguments().isEmpty()) {
        return invoke(node.at(), node.name(), new Location.Temporary(Value.Unit.UNIT), List.of());
      }
    }
    Location receiver = resolve(target == null ? node.arguments().getFirst() : target, scope);
    if (node.isSafe() && receiver.value() == Value.Unit.UNIT) {
      return Value.Unit.UNIT;
    }
    List<Value> rest =
        evaluateAll(
            target == null
                ? node.arguments().subList(1, node.arguments().size())
                : node.arguments(),
            scope);
    Value.Function method =
        target == null ? null : method(receiver.value(), node.name(), rest.size());
    if (method != null) {
      return callOn(receiver, method, rest, node.at());
    }
    var all = new ArrayList<Value>(rest.size() + 1);
    all.add(receiver.value());
    all.addAll(rest);
    return invoke(node.at(), node.name(), receiver, all);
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
  Value callOn(Location receiver, Value.Function method, List<Value> arguments, Position at) {
    var scope = new Scope(method.captured());
    Value before = receiver.value();
    scope.declare("this", before, receiver.isConstant());
    Value result =
        call(
            at,
            new Value.Function(method.name(), method.parameters(), method.body(), scope),
            arguments);
    Scope.Variable self = scope.find("this");
    if (self != null && self.value() != before) {
      receiver.put(self.value());
    }
    return result;
  }

  /// Returns the function with this name that has the fewest parameters, or null if there is none.
  Value.@Nullable Function findFunction(String name) {
    return functions.values().stream()
        .filter(candidate -> candidate.name().equals(name))
        .min(Comparator.comparingInt(candidate -> candidate.parameters().size()))
        .orElse(null);
  }

  private Value invoke(Position at, String name, Location receiver, List<Value> arguments) {
    var call = new Invocation(at, name, receiver, arguments, this);
    Value result = hostFunctions.call(call);
    if (result == null) {
      result = Builtins.call(call);
    }
    if (result == null) {
      throw call.undefinedFunction();
    }
    checkSize(receiver.value(), at);
    return checkedCopy(result, at);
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
    if (callDepth == CALL_DEPTH_MAX) {
      throw ScriptException.limitExceeded(at, "more than " + CALL_DEPTH_MAX + " nested calls");
    }
    callDepth++;
    try {
      return evaluate(function.body(), scope);
    } catch (Jump jump) {
      if (jump.kind != Jump.Kind.RETURN) {
        throw jump.outsideOfLoop();
      }
      return jump.value;
    } finally {
      callDepth--;
    }
  }

  private Value loop(Node.Loop loop, Scope scope) {
    boolean continues = !loop.testsFirst() || isTrue(loop.condition(), scope) == loop.continuesIf();
    long mark = heap.mark();
    while (continues) {
      heap.release(mark);
      try {
        evaluateInPlace(loop.body(), scope);
      } catch (Jump jump) {
        if (jump.endsLoop()) {
          return jump.value;
        }
      }
      continues = isTrue(loop.condition(), scope) == loop.continuesIf();
    }
    return Value.Unit.UNIT;
  }

  private Value forLoop(Node.For loop, Scope scope) {
    Iterator<Value> items = items(evaluate(loop.items(), scope), loop.items().at());
    long mark = heap.mark();
    for (long iteration = 0; items.hasNext(); iteration++) {
      heap.release(mark);
      var inner = new Scope(scope);
      inner.declare(loop.name(), items.next(), false);
      if (loop.counter() != null) {
        inner.declare(loop.counter(), new Value.Int(iteration), false);
      }
      try {
        evaluateInPlace(loop.body(), inner);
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
      case Value.Range(long from, long end, _) ->
          LongStream.range(from, end).<Value>mapToObj(Value.Int::new).iterator();
      case Value.Text(String text) -> text.codePoints().<Value>mapToObj(Value.Char::new).iterator();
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

  private Value evaluateSwitch(Value subject, List<Node.Case> cases, Scope scope) {
    for (Node.Case switchCase : cases) {
      boolean matches = switchCase.patterns().isEmpty();
      for (Node pattern : switchCase.patterns()) {
        Value value = evaluateInPlace(pattern, scope);
        matches |= matchesPattern(subject, value);
      }
      if (matches && (switchCase.condition() == null || isTrue(switchCase.condition(), scope))) {
        return evaluate(switchCase.value(), scope);
      }
    }
    return Value.Unit.UNIT;
  }

  /// Unlike `==`, a pattern compares floats exactly. A float from a query also matches an integer,
  /// because it prints as one.
  private static boolean matchesPattern(Value subject, Value pattern) {
    if (pattern instanceof Value.Range range) {
      return subject instanceof Value.Int(long number)
          ? number >= range.from() && number < range.end()
          : subject instanceof Value.Real(double real, _) && range.covers(real);
    }
    if (subject instanceof Value.Real(double number, boolean isFromDatabase)) {
      return pattern instanceof Value.Real(double real, _)
          ? number == real
          : isFromDatabase && Operators.isEqual(subject, pattern);
    }
    return Operators.isEqual(subject, pattern);
  }

  private Value evaluateTry(Node.Try node, Scope scope) {
    int depthBefore = callDepth;
    try {
      return evaluate(node.body(), scope);
    } catch (ScriptException failure) {
      if (failure.isUncatchable()) {
        throw failure;
      }
      callDepth = depthBefore;
      var inner = new Scope(scope);
      if (node.name() != null) {
        inner.declare(node.name(), failure.thrown(), false);
      }
      return evaluate(node.handler(), inner);
    }
  }

  /// Checks the size limits and returns a deep copy that shares no mutable state with its inputs.
  private Value checkedCopy(Value value, Position at) {
    return copy(checkSize(value, at), at);
  }

  private Value checkSize(Value value, Position at) {
    switch (value) {
      case Value.Text(String text) -> {
        if (text.length() > limits.textChars()) {
          throw ScriptException.limitExceeded(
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

  Value copy(Value value, Position at) {
    heap.allocate(HeapMeter.ownBytes(value), at);
    return switch (value) {
      case Value.Array(var items) -> {
        steps += items.size();
        var copies = new ArrayList<Value>(items.size());
        items.forEach(item -> copies.add(copy(item, at)));
        yield new Value.Array(copies);
      }
      case Value.ObjectMap(var fields) -> {
        steps += fields.size();
        var copies = new TreeMap<>(fields);
        copies.replaceAll((_, field) -> copy(field, at));
        yield new Value.ObjectMap(copies);
      }
      case Value _ -> value;
    };
  }

  private void step(long count, Position at) {
    long before = steps;
    steps += count;
    if (steps > limits.operations()) {
      throw ScriptException.limitExceeded(
          at, "the template did not finish within " + limits.operations() + " steps");
    }
    if (before / STEPS_PER_CHECK != steps / STEPS_PER_CHECK
        && Thread.currentThread().isInterrupted()) {
      throw ScriptException.limitExceeded(at, "interrupted");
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
