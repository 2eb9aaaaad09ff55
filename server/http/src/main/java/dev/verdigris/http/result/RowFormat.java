package dev.verdigris.http.result;

import dev.verdigris.http.message.QueryString;
import dev.verdigris.json.JsonBytes;

/// How a client wants rows to be encoded.
///
/// @param hasNames whether a row is an object by column name, instead of an array
/// @param isLossless whether the values that plain JSON cannot carry are tagged objects
public record RowFormat(boolean hasNames, boolean isLossless) {
  /// The highest integer that a parser which uses doubles can distinguish from its neighbors.
  private static final long SAFE_INTEGER_MAX = (1L << 53) - 1;

  /// @throws dev.verdigris.http.message.HttpStatusException with 400 for an unknown format
  public static RowFormat of(QueryString query) {
    return new RowFormat(
        query.choice("rows", "arrays", "objects"), query.choice("values", "plain", "lossless"));
  }

  /// Returns whether rows need no conversion.
  public boolean isDefault() {
    return !hasNames && !isLossless;
  }

  /// Returns a buffer for values that will be converted to this format.
  JsonBytes newBuffer() {
    return isLossless ? new JsonBytes().markInfinities() : new JsonBytes();
  }

  public JsonBytes appendInteger(JsonBytes json, long value) {
    return isLossless && (value > SAFE_INTEGER_MAX || value < -SAFE_INTEGER_MAX)
        ? json.raw("{\"$int\":\"").number(value).raw("\"}")
        : json.number(value);
  }
}
