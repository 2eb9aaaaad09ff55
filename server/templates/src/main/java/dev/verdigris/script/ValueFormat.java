package dev.verdigris.script;

import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.stream.Collectors;

/// Formats values as Rhai does.
final class ValueFormat {
  /// Rhai uses an exponent for numbers whose magnitude is outside these bounds, which it defines
  /// with `float` precision.
  private static final double FIXED_NOTATION_MAX = 1e13f;

  private static final double FIXED_NOTATION_MIN = 1e-13f;

  /// The bounds inside arrays and maps, where Rust's debug format applies.
  private static final double DEBUG_FIXED_NOTATION_MAX = Math.nextDown(1e16);

  private static final double DEBUG_FIXED_NOTATION_MIN = 1e-4;

  private ValueFormat() {}

  /// Formats a value as `<%= %>` outputs it.
  static String plain(Value value) {
    return switch (value) {
      case Value.Unit _ -> "";
      case Value.Text(String text) -> text;
      case Value.Char letter -> letter.text();
      case Value.Cell(_, Value content) -> plain(content);
      case Value.Real(double number, boolean isPlain) ->
          isPlain ? decimal(number) : withPoint(number, FIXED_NOTATION_MIN, FIXED_NOTATION_MAX);
      case Value.Bool _,
          Value.Int _,
          Value.Blob _,
          Value.Array _,
          Value.ObjectMap _,
          Value.Range _,
          Value.Function _,
          Value.Table _,
          Value.Row _ ->
          debug(value);
    };
  }

  /// Formats a value as it appears inside an array or map.
  static String debug(Value value) {
    return switch (value) {
      case Value.Unit _ -> "()";
      case Value.Bool(boolean truth) -> Boolean.toString(truth);
      case Value.Int(long number) -> Long.toString(number);
      case Value.Real(double number, boolean isPlain) ->
          isPlain
              ? decimal(number)
              : withPoint(number, DEBUG_FIXED_NOTATION_MIN, DEBUG_FIXED_NOTATION_MAX);
      case Value.Text(String text) -> quoted(text, '"');
      case Value.Char letter -> quoted(letter.text(), '\'');
      case Value.Blob(byte[] bytes) -> HexFormat.of().formatHex(bytes);
      case Value.Array(var items) ->
          items.stream().map(ValueFormat::debug).collect(Collectors.joining(", ", "[", "]"));
      case Value.ObjectMap(var fields) ->
          fields.entrySet().stream()
              .map(field -> quoted(field.getKey(), '"') + ": " + debug(field.getValue()))
              .collect(Collectors.joining(", ", "#{", "}"));
      case Value.Range(long from, long end, boolean isInclusive) ->
          isInclusive ? from + "..=" + (end - 1) : from + ".." + end;
      case Value.Function function -> "Fn(" + function.name() + ")";
      case Value.Row(_, var values) -> debug(new Value.Array(values));
      case Value.Cell(_, Value content) -> debug(content);
      case Value.Table(_, var rows) -> rows.size() + " rows";
    };
  }

  private static String quoted(String text, char quote) {
    var quoted = new StringBuilder().append(quote);
    text.codePoints()
        .forEach(c -> {
          switch (c) {
            case '\n' -> quoted.append("\\n");
            case '\r' -> quoted.append("\\r");
            case '\t' -> quoted.append("\\t");
            case '\0' -> quoted.append("\\0");
            case '\\' -> quoted.append("\\\\");
            default -> {
              if (c == quote) {
                quoted.append('\\').append(quote);
              } else if (Character.isISOControl(c)) {
                quoted.append("\\u{").append(Integer.toHexString(c)).append('}');
              } else {
                quoted.appendCodePoint(c);
              }
            }
          }
        });
    return quoted.append(quote).toString();
  }

  /// Formats a float with a decimal point or an exponent, to distinguish it from an integer.
  ///
  /// @param least magnitudes below this bound or above `greatest` use an exponent
  static String withPoint(double number, double least, double greatest) {
    if (!Double.isFinite(number)) {
      return decimal(number);
    }
    double size = Math.abs(number);
    if (size > greatest || size != 0 && size < least) {
      return withExponent(number);
    }
    String text = decimal(number);
    return text.indexOf('.') < 0 ? text + ".0" : text;
  }

  /// Returns the shortest decimal that identifies the number, without an exponent.
  static String decimal(double number) {
    if (Double.isNaN(number)) {
      return "NaN";
    }
    if (Double.isInfinite(number)) {
      return number > 0 ? "inf" : "-inf";
    }
    if (number == 0) {
      return "0"; // never "-0"
    }
    return new BigDecimal(Double.toString(number)).stripTrailingZeros().toPlainString();
  }

  /// Formats a number in scientific notation, such as `1.5e300`.
  private static String withExponent(double number) {
    BigDecimal exact = new BigDecimal(Double.toString(number)).stripTrailingZeros();
    String digits = exact.unscaledValue().abs().toString();
    int exponent = digits.length() - 1 - exact.scale();
    return (number < 0 ? "-" : "")
        + digits.charAt(0)
        + (digits.length() > 1 ? "." + digits.substring(1) : "")
        + "e"
        + exponent;
  }
}
