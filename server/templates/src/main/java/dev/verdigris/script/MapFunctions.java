package dev.verdigris.script;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Built-in functions for object maps.
final class MapFunctions {
  private MapFunctions() {}

  static @Nullable Value call(Invocation call, Map<String, Value> fields) {
    switch (call.signature()) {
      case "len/1" -> {
        return new Value.Int(fields.size());
      }
      case "is_empty/1" -> {
        return new Value.Bool(fields.isEmpty());
      }
      case "keys/1" -> {
        return Value.Array.of(fields.keySet().stream().map(Value.Text::new).toList());
      }
      case "values/1" -> {
        return Value.Array.of(fields.values().stream().toList());
      }
      case "contains/2" -> {
        return new Value.Bool(fields.containsKey(call.text(1)));
      }
      case "get/2" -> {
        return fields.getOrDefault(call.text(1), Value.Unit.UNIT);
      }
      case "remove/2" -> {
        call.requireMutable();
        Value removed = fields.remove(call.text(1));
        return removed == null ? Value.Unit.UNIT : removed;
      }
      case "set/3" -> {
        call.requireMutable();
        fields.put(call.text(1), call.value(2));
      }
      case "mixin/2" -> {
        call.requireMutable();
        if (call.value(1) instanceof Value.ObjectMap(var more)) {
          fields.putAll(more);
        }
      }
      case "clear/1" -> {
        call.requireMutable();
        fields.clear();
      }
      default -> {
        return null;
      }
    }
    return Value.Unit.UNIT;
  }
}
