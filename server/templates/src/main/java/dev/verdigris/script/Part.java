package dev.verdigris.script;

/// A part of an array, a map, a row, a text or a result.
///
/// @param index a number, or the name of a field or column
record Part(Place whole, Value index, Position at) implements Place {
  @Override
  public Value value() {
    return switch (whole.value()) {
      case Value.Array(var items) -> items.get(position(items.size()));
      case Value.ObjectMap(var fields) -> fields.getOrDefault(name(), Value.Unit.UNIT);
      case Value.Row(var columns, var values) -> {
        int column = columns.indexOf(name());
        if (column < 0) {
          throw new ScriptException(at, "no such column: " + name());
        }
        yield values.get(column);
      }
      case Value.Table(var columns, var rows) ->
          new Value.Row(columns, rows.get(position(rows.size())));
      case Value.Text(String text) -> new Value.Letter(text.codePointAt(offset(text)));
      case Value.Blob(byte[] bytes) -> new Value.Int(bytes[position(bytes.length)] & 0xff);
      case Value other -> throw new ScriptException(at, other.type() + " has no parts");
    };
  }

  @Override
  public void put(Value changed) {
    switch (whole.value()) {
      case Value.Array(var items) -> items.set(position(items.size()), changed);
      case Value.ObjectMap(var fields) -> fields.put(name(), changed);
      case Value.Text(String text) -> {
        int offset = offset(text);
        int end = offset + Character.charCount(text.codePointAt(offset));
        whole.put(
            new Value.Text(
                text.substring(0, offset) + Printing.plain(changed) + text.substring(end)));
      }
      case Value other ->
          throw new ScriptException(at, "parts of " + other.type() + " cannot be changed");
    }
  }

  @Override
  public boolean isConstant() {
    return whole.isConstant();
  }

  private int offset(String text) {
    return text.offsetByCodePoints(0, position(text.codePointCount(0, text.length())));
  }

  /// Below 0 it counts from the end.
  private int position(int size) {
    if (!(index instanceof Value.Int(long number))) {
      throw new ScriptException(at, "an index is a whole number, not " + index.type());
    }
    long position = number < 0 ? number + size : number;
    if (position < 0 || position >= size) {
      throw new ScriptException(at, "there is no item " + number + " among " + size);
    }
    return (int) position;
  }

  private String name() {
    if (!(index instanceof Value.Text(String name))) {
      throw new ScriptException(at, "the index is a name, not " + index.type());
    }
    return name;
  }
}
