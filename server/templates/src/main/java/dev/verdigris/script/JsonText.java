package dev.verdigris.script;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Formats values as JSON in the same layout as Corrosion's templates.
final class JsonText {
  /// Numbers whose magnitude is outside these bounds are written with an exponent.
  private static final double FIXED_NOTATION_MAX = Math.nextDown(1e16);

  private static final double FIXED_NOTATION_MIN = 1e-5;

  private static final String INDENT = "  ";

  private final StringBuilder out = new StringBuilder();
  private final boolean isPretty;
  private final boolean rowsAsArrays;
  private int depth;

  private JsonText(boolean isPretty, boolean rowsAsArrays) {
    this.isPretty = isPretty;
    this.rowsAsArrays = rowsAsArrays;
  }

  /// @param isPretty whether to put each value on its own line, indented by two spaces
  /// @param rowsAsArrays whether to write rows as arrays of values instead of objects
  static String of(Value value, boolean isPretty, boolean rowsAsArrays) {
    var text = new JsonText(isPretty, rowsAsArrays);
    text.write(value);
    return text.out.toString();
  }

  private void write(Value value) {
    switch (value) {
      case Value.Unit _ -> out.append("null");
      case Value.Bool(boolean truth) -> out.append(truth);
      case Value.Int(long number) -> out.append(number);
      case Value.Real(double number, _) -> out.append(number(number));
      case Value.Text(String text) -> string(text);
      case Value.Char letter -> string(letter.text());
      case Value.Blob(byte[] bytes) -> {
        var numbers = new ArrayList<Value>(bytes.length);
        for (byte one : bytes) {
          numbers.add(new Value.Int(one & 0xff));
        }
        array(numbers);
      }
      case Value.Array(var items) -> array(items);
      case Value.ObjectMap(var fields) -> object(fields);
      case Value.Row row when rowsAsArrays -> array(row.values());
      case Value.Row(var columns, var values) -> {
        var fields = new LinkedHashMap<String, Value>();
        for (int i = 0; i < columns.size(); i++) {
          fields.put(columns.get(i), values.get(i));
        }
        object(fields);
      }
      case Value.Table(var columns, var rows) ->
          array(rows.stream().map(values -> (Value) new Value.Row(columns, values)).toList());
      case Value.Cell(_, Value content) -> write(content);
      case Value.Range _, Value.Function _ -> string(ValueFormat.plain(value));
    }
  }

  private void array(List<Value> items) {
    out.append('[');
    depth++;
    for (Iterator<Value> rest = items.iterator(); rest.hasNext(); ) {
      newLine();
      write(rest.next());
      out.append(rest.hasNext() ? "," : "");
    }
    close(items.isEmpty(), ']');
  }

  private void object(Map<String, Value> fields) {
    out.append('{');
    depth++;
    for (var rest = fields.entrySet().iterator(); rest.hasNext(); ) {
      newLine();
      var field = rest.next();
      string(field.getKey());
      out.append(isPretty ? ": " : ":");
      write(field.getValue());
      out.append(rest.hasNext() ? "," : "");
    }
    close(fields.isEmpty(), '}');
  }

  private void close(boolean isEmpty, char bracket) {
    depth--;
    if (!isEmpty) {
      newLine();
    }
    out.append(bracket);
  }

  private void newLine() {
    if (isPretty) {
      out.append('\n').repeat(INDENT, depth);
    }
  }

  static String number(double number) {
    return Double.isFinite(number)
        ? ValueFormat.withPoint(number, FIXED_NOTATION_MIN, FIXED_NOTATION_MAX)
        : "null";
  }

  private void string(String text) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '"' -> out.append("\\\"");
        case '\\' -> out.append("\\\\");
        case '\b' -> out.append("\\b");
        case '\f' -> out.append("\\f");
        case '\n' -> out.append("\\n");
        case '\r' -> out.append("\\r");
        case '\t' -> out.append("\\t");
        default -> out.append(c < ' ' ? String.format("\\u%04x", (int) c) : c);
      }
    }
    out.append('"');
  }
}
