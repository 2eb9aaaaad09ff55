package dev.verdigris.script;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;

/// Formats values as JSON in the same layout as Corrosion's templates.
final class JsonText {
  /// Numbers whose magnitude is outside these bounds are written with an exponent.
  private static final double FIXED_NOTATION_MAX = Math.nextDown(1e16);

  private static final double FIXED_NOTATION_MIN = 1e-5;

  private static final String INDENT = "  ";

  private final StringBuilder out = new StringBuilder();
  private final boolean isPretty;
  private final boolean rowsAsArrays;
  private final int charsMax;
  private int depth;

  private JsonText(boolean isPretty, boolean rowsAsArrays, int charsMax) {
    this.charsMax = charsMax;
    this.isPretty = isPretty;
    this.rowsAsArrays = rowsAsArrays;
  }

  /// @param isPretty whether to put each value on its own line, indented by two spaces
  /// @param rowsAsArrays whether to write rows as arrays of values instead of objects
  /// @param charsMax a result that is longer than this is incomplete, and the caller must reject it
  static String of(Value value, boolean isPretty, boolean rowsAsArrays, int charsMax) {
    var text = new JsonText(isPretty, rowsAsArrays, charsMax);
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
      case Value.Blob(byte[] bytes) ->
          array(
              IntStream.range(0, bytes.length)
                  .<Value>mapToObj(i -> new Value.Int(bytes[i] & 0xff))
                  .iterator());
      case Value.Array(var items) -> array(items.iterator());
      case Value.ObjectMap(var fields) -> object(fields);
      case Value.Row row when rowsAsArrays -> array(row.values().iterator());
      case Value.Row(var columns, var values) -> {
        var fields = new LinkedHashMap<String, Value>();
        for (int i = 0; i < columns.size(); i++) {
          fields.put(columns.get(i), values.get(i));
        }
        object(fields);
      }
      case Value.Table(var columns, var rows) ->
          array(rows.stream().map(values -> (Value) new Value.Row(columns, values)).iterator());
      case Value.Cell(_, Value content) -> write(content);
      case Value.Range _, Value.Function _ -> string(ValueFormat.plain(value));
    }
  }

  private void array(Iterator<Value> rest) {
    boolean isEmpty = !rest.hasNext();
    out.append('[');
    depth++;
    while (rest.hasNext() && out.length() <= charsMax) {
      newLine();
      write(rest.next());
      out.append(rest.hasNext() ? "," : "");
    }
    close(isEmpty, ']');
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
    for (int i = 0; i < text.length() && out.length() <= charsMax; i++) {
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
