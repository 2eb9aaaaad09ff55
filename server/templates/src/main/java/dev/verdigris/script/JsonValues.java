package dev.verdigris.script;

import dev.verdigris.json.JsonTrees;
import java.util.ArrayList;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// Implements `parse_json`. It builds its own tree, to count each value against the script's memory limit.
final class JsonValues {
  private static final JsonFactory JSON = new JsonFactory();

  private JsonValues() {}

  /// @throws ScriptException if the text is not exactly one JSON value
  static Value parse(Invocation call, String text) {
    try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), text)) {
      if (json.nextToken() == null) {
        throw call.failure("parse_json: the string is empty");
      }
      Value value = read(call, json);
      if (json.nextToken() != null) {
        throw call.failure("parse_json: the string continues after the JSON value");
      }
      return value;
    } catch (JacksonException invalid) {
      throw call.failure("parse_json: " + JsonTrees.reasonOf(invalid));
    }
  }

  private static Value read(Invocation call, JsonParser json) {
    call.allocate(HeapMeter.VALUE_BYTES);
    return switch (json.currentToken()) {
      case START_OBJECT -> {
        var fields = new TreeMap<String, Value>();
        while (json.nextToken() != JsonToken.END_OBJECT) {
          String name = json.currentName();
          json.nextToken();
          fields.put(name, read(call, json));
        }
        yield new Value.ObjectMap(fields);
      }
      case START_ARRAY -> {
        var items = new ArrayList<Value>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
          items.add(read(call, json));
        }
        yield new Value.Array(items);
      }
      case VALUE_STRING -> new Value.Text(json.getString());
      case VALUE_NUMBER_INT ->
          json.getNumberType() == JsonParser.NumberType.BIG_INTEGER
              ? new Value.Real(json.getDoubleValue())
              : new Value.Int(json.getLongValue());
      case VALUE_NUMBER_FLOAT -> new Value.Real(json.getDoubleValue());
      case VALUE_TRUE -> new Value.Bool(true);
      case VALUE_FALSE -> new Value.Bool(false);
      default -> Value.Unit.UNIT;
    };
  }
}
