package dev.verdigris.script;

/// The location of an element in an array, map, row, string or query result.
///
/// @param index an integer, or the name of a field or column
record ElementLocation(Location container, Value index, Position at) implements Location {
  @Override
  public Value value() {
    return switch (container.value()) {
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
      case Value.Text(String text) when index instanceof Value.Range range -> {
        int start = rangeStart(text, range);
        yield new Value.Text(text.substring(start, Math.max(start, rangeEnd(text, range))));
      }
      case Value.Text(String text) -> new Value.Char(text.codePointAt(offset(text)));
      case Value.Blob(byte[] bytes) -> new Value.Int(bytes[position(bytes.length)] & 0xff);
      case Value other -> throw new ScriptException(at, other.type() + " cannot be indexed");
    };
  }

  @Override
  public void put(Value changed) {
    switch (container.value()) {
      case Value.Array(var items) -> items.set(position(items.size()), changed);
      case Value.ObjectMap(var fields) -> fields.put(name(), changed);
      case Value.Text(String text) when index instanceof Value.Range range ->
          container.put(
              new Value.Text(
                  text.substring(0, rangeStart(text, range))
                      + ValueFormat.plain(changed)
                      + text.substring(rangeEnd(text, range))));
      case Value.Text(String text) -> {
        int offset = offset(text);
        int end = offset + Character.charCount(text.codePointAt(offset));
        container.put(
            new Value.Text(
                text.substring(0, offset) + ValueFormat.plain(changed) + text.substring(end)));
      }
      case Value other ->
          throw new ScriptException(at, "elements of " + other.type() + " cannot be changed");
    }
  }

  @Override
  public boolean isConstant() {
    return container.isConstant();
  }

  private static int rangeStart(String text, Value.Range range) {
    return clampedOffset(text, range.from(), range.from() < 0);
  }

  private static int rangeEnd(String text, Value.Range range) {
    return clampedOffset(text, range.end(), range.end() < (range.isInclusive() ? 1 : 0));
  }

  private static int clampedOffset(String text, long bound, boolean isFromEnd) {
    int size = text.codePointCount(0, text.length());
    return text.offsetByCodePoints(0, Math.clamp(isFromEnd ? bound + size : bound, 0, size));
  }

  private int offset(String text) {
    return text.offsetByCodePoints(0, position(text.codePointCount(0, text.length())));
  }

  /// Returns the index as a position. A negative index counts from the end.
  private int position(int size) {
    if (!(index instanceof Value.Int(long number))) {
      throw new ScriptException(at, "the index must be an integer, not " + index.type());
    }
    long position = number < 0 ? number + size : number;
    if (position < 0 || position >= size) {
      throw new ScriptException(at, "index " + number + " is out of bounds for length " + size);
    }
    return (int) position;
  }

  private String name() {
    if (!(index instanceof Value.Text(String name))) {
      throw new ScriptException(at, "the index must be a string, not " + index.type());
    }
    return name;
  }
}
