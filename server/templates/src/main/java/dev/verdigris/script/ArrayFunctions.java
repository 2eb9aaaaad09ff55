package dev.verdigris.script;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Built-in functions for arrays. A callback receives the item, and also its index if it has a
/// second parameter. A callback without parameters accesses the item as `this`.
final class ArrayFunctions {
  private ArrayFunctions() {}

  static @Nullable Value call(Invocation call, List<Value> items) {
    return switch (call.signature()) {
      case "len/1" -> new Value.Int(items.size());
      case "is_empty/1" -> new Value.Bool(items.isEmpty());
      case "contains/2" -> new Value.Bool(indexOf(call, items) >= 0);
      case "index_of/2" -> new Value.Int(indexOf(call, items));
      case "join/1" -> join(call, items, "");
      case "join/2" -> join(call, items, call.text(1));
      case "extract/2", "extract/3" -> Value.Array.of(slice(call, items));
      case "map/2" -> {
        var results = new ArrayList<Value>(items.size());
        for (int i = 0; i < items.size(); i++) {
          results.add(call.copy(applyCallback(call, items, i)));
        }
        yield new Value.Array(results);
      }
      case "filter/2" -> {
        var kept = new ArrayList<Value>();
        for (int i = 0; i < items.size(); i++) {
          if (matches(call, items, i)) {
            kept.add(itemAfterCallback(call, items, i));
          }
        }
        yield new Value.Array(kept);
      }
      case "for_each/2" -> {
        for (int i = 0; i < items.size(); i++) { // the item is `this`, as in Rhai
          call.callOn(i, call.function(1), new Value.Int(i));
        }
        yield Value.Unit.UNIT;
      }
      case "some/2" -> new Value.Bool(firstIndexWhere(call, items, true) >= 0);
      case "all/2" -> new Value.Bool(firstIndexWhere(call, items, false) < 0);
      case "find/2" -> {
        int found = firstIndexWhere(call, items, true);
        yield found < 0 ? Value.Unit.UNIT : itemAfterCallback(call, items, found);
      }
      case "find_index/2" -> new Value.Int(firstIndexWhere(call, items, true));
      case "reduce/2" -> reduce(call, items, Value.Unit.UNIT);
      case "reduce/3" -> reduce(call, items, call.value(2));
      case "reduce_rev/2" -> reduce(call, items.reversed(), Value.Unit.UNIT);
      case "reduce_rev/3" -> reduce(call, items.reversed(), call.value(2));
      case "get/2" -> {
        long index = call.integer(1) < 0 ? call.integer(1) + items.size() : call.integer(1);
        yield index < 0 || index >= items.size() ? Value.Unit.UNIT : items.get((int) index);
      }
      default -> callMutating(call, items);
    };
  }

  private static @Nullable Value callMutating(Invocation call, List<Value> items) {
    switch (call.signature()) {
      case "push/2",
          "append/2",
          "insert/3",
          "pop/1",
          "shift/1",
          "remove/2",
          "clear/1",
          "truncate/2",
          "chop/2",
          "pad/3",
          "reverse/1",
          "sort/1",
          "sort/2",
          "dedup/1",
          "drain/2",
          "retain/2",
          "splice/3",
          "splice/4" ->
          call.requireMutable();
      default -> {
        return null;
      }
    }
    switch (call.signature()) {
      case "push/2" -> items.add(call.value(1));
      case "append/2" ->
          items.addAll(
              call.value(1) instanceof Value.Array(var more) ? more : List.of(call.value(1)));
      case "insert/3" -> items.add(call.position(1, items.size()), call.value(2));
      case "pop/1" -> {
        return items.isEmpty() ? Value.Unit.UNIT : items.removeLast();
      }
      case "shift/1" -> {
        return items.isEmpty() ? Value.Unit.UNIT : items.removeFirst();
      }
      case "remove/2" -> {
        long index = call.integer(1);
        return index < 0 || index >= items.size() ? Value.Unit.UNIT : items.remove((int) index);
      }
      case "clear/1" -> items.clear();
      case "truncate/2" -> items.subList(call.position(1, items.size()), items.size()).clear();
      case "chop/2" -> items.subList(0, items.size() - call.position(1, items.size())).clear();
      case "pad/3" -> {
        call.requireItems(Math.clamp(call.integer(1), 0, Integer.MAX_VALUE));
        while (items.size() < call.integer(1)) {
          items.add(call.copy(call.value(2)));
        }
      }
      case "drain/2" -> {
        return removeMatching(call, items, true);
      }
      case "retain/2" -> {
        return removeMatching(call, items, false);
      }
      case "reverse/1" -> Collections.reverse(items);
      case "sort/1" -> sort(call, items, call::compare);
      case "sort/2" ->
          sort(
              call,
              items,
              (left, right) ->
                  call.call(call.function(1), left, right) instanceof Value.Int(long order)
                      ? Long.signum(order)
                      : 0);
      case "dedup/1" -> {
        var kept = new ArrayList<Value>();
        for (Value item : items) {
          if (kept.isEmpty() || !Operators.isEqual(kept.getLast(), item)) {
            kept.add(item);
          }
        }
        items.clear();
        items.addAll(kept);
      }
      default -> { // splice
        List<Value> slice = slice(call, items);
        slice.clear();
        Value replacement = call.arguments().getLast();
        slice.addAll(replacement instanceof Value.Array(var more) ? more : List.of(replacement));
      }
    }
    return Value.Unit.UNIT;
  }

  /// Sorts a copy, because a callback can change the array through a variable that it captured.
  private static void sort(Invocation call, List<Value> items, Comparator<Value> order) {
    var sorted = new ArrayList<>(items);
    try {
      sorted.sort(order);
    } catch (IllegalArgumentException _) {
      throw call.failure("sort: the results of the comparisons contradict each other");
    }
    items.clear();
    items.addAll(sorted);
  }

  /// Returns the item for which the callback has just run, unless the callback has removed it.
  private static Value itemAfterCallback(Invocation call, List<Value> items, int index) {
    if (index >= items.size()) {
      throw call.failure(call.name() + ": the callback removed items from the array");
    }
    return items.get(index);
  }

  /// Removes and returns the items for which the callback returns `expected`.
  private static Value removeMatching(Invocation call, List<Value> items, boolean expected) {
    var removed = new ArrayList<Value>();
    var kept = new ArrayList<Value>();
    for (int i = 0; i < items.size(); i++) {
      (matches(call, items, i) == expected ? removed : kept).add(itemAfterCallback(call, items, i));
    }
    items.clear();
    items.addAll(kept);
    return new Value.Array(removed);
  }

  private static int indexOf(Invocation call, List<Value> items) {
    if (call.value(1) instanceof Value.Function) {
      return firstIndexWhere(call, items, true);
    }
    for (int i = 0; i < items.size(); i++) {
      if (Operators.isEqual(items.get(i), call.value(1))) {
        return i;
      }
    }
    return -1;
  }

  private static Value join(Invocation call, List<Value> items, String separator) {
    call.allocate((long) Character.BYTES * separator.length() * items.size());
    return new Value.Text(
        items.stream().map(ValueFormat::plain).collect(Collectors.joining(separator)));
  }

  /// Returns the sublist specified by a range, or by a start index and a length.
  private static List<Value> slice(Invocation call, List<Value> items) {
    int size = items.size();
    if (call.value(1) instanceof Value.Range(long from, long to, _)) {
      int begin = Math.clamp(from, 0, size);
      return items.subList(begin, Math.clamp(to, begin, size));
    }
    int begin = call.position(1, size);
    int length =
        call.arguments().size() == 2 ? size - begin : Math.clamp(call.integer(2), 0, size - begin);
    return items.subList(begin, begin + length);
  }

  private static Value applyCallback(Invocation call, List<Value> items, int index) {
    Value.Function function = call.function(1);
    return function.parameters().isEmpty()
        ? call.callOn(index, function)
        : call.call(function, items.get(index), new Value.Int(index));
  }

  private static boolean matches(Invocation call, List<Value> items, int index) {
    return call.isTrue(applyCallback(call, items, index));
  }

  private static int firstIndexWhere(Invocation call, List<Value> items, boolean expected) {
    for (int i = 0; i < items.size(); i++) {
      if (matches(call, items, i) == expected) {
        return i;
      }
    }
    return -1;
  }

  private static Value reduce(Invocation call, List<Value> items, Value initial) {
    Value result = initial;
    for (int i = 0; i < items.size(); i++) {
      result = call.call(call.function(1), result, items.get(i), new Value.Int(i));
    }
    return result;
  }
}
