package dev.verdigris.cli.load;

import java.math.BigDecimal;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads the numbers of one column, and determines their decimal mark.
///
/// A number such as `1,5` or `1,234.5` is valid with only one mark, which the column must then use
/// throughout. An ambiguous number such as `1.234` follows its own column only, because `1.1` in another one may be an item number. Without such evidence it is an error, unless the format implies a point and no column contradicts that.
final class NumberReader {
  /// What is known about the input as a whole.
  ///
  /// @param specified the value of `--decimal`
  /// @param seen the marks that the numeric columns use
  record Context(
      @Nullable DecimalMark specified,
      boolean impliesPoint,
      boolean isJson,
      Set<DecimalMark> seen) {
    Context(@Nullable DecimalMark specified, boolean impliesPoint, boolean isJson) {
      this(specified, impliesPoint, isJson, EnumSet.noneOf(DecimalMark.class));
    }

    /// Chooses the mark for an ambiguous number whose column offers no evidence.
    ///
    /// @param isInteger whether the column holds integers, in which case `1.000` is rarely 1
    DecimalMark resolve(String text, boolean isInteger) {
      if (!seen.contains(DecimalMark.COMMA) && impliesPoint && !isInteger && text.contains(".")) {
        return DecimalMark.POINT;
      }
      throw new LoadException(
          "%s is ambiguous; specify --decimal point for %s, or --decimal comma for %s"
              .formatted(
                  LoadException.quote(text),
                  DecimalMark.POINT.normalize(text),
                  DecimalMark.COMMA.normalize(text)));
    }
  }

  /// Integers with this many digits always fit in 64 bits.
  private static final int LONG_DIGITS = 18;

  /// Integers with this many digits are always exact as a double.
  static final int DOUBLE_DIGITS = 15;

  private final Context context;
  private @Nullable DecimalMark mark;

  /// @param known the column's mark, if an earlier pass has determined it
  NumberReader(Context context, @Nullable DecimalMark known) {
    this.context = context;
    this.mark = context.specified() == null ? known : context.specified();
  }

  /// Learns from a value ahead of reading it.
  void observe(String text) {
    if (mark == null) {
      boolean fitsPoint = DecimalMark.POINT.normalize(text) != null;
      if (fitsPoint != (DecimalMark.COMMA.normalize(text) != null)) {
        mark = fitsPoint ? DecimalMark.POINT : DecimalMark.COMMA;
        context.seen().add(mark);
      }
    }
  }

  /// Returns the number with a decimal point and without grouping, or null for other text.
  ///
  /// @throws LoadException if the number is ambiguous or has the wrong mark
  @Nullable String read(String text, boolean isInteger) {
    observe(text);
    if (mark != null) {
      String number = mark.normalize(text);
      if (number == null && DecimalMark.isNumber(text)) {
        throw new LoadException(
            "%s is not a number with a decimal %s, which %s; write all numbers in one way"
                .formatted(
                    LoadException.quote(text),
                    mark == DecimalMark.POINT ? "point" : "comma",
                    context.specified() == null ? "other rows use" : "--decimal specifies"));
      }
      return number;
    }
    String withPoint = DecimalMark.POINT.normalize(text);
    if (withPoint == null || withPoint.equals(DecimalMark.COMMA.normalize(text))) {
      return withPoint;
    }
    mark = context.resolve(text, isInteger);
    return mark.normalize(text);
  }

  /// Returns whether the text is an integer of up to 18 digits, written as SQLite would print it.
  static boolean isPlainInteger(String text) {
    int start = text.startsWith("-") ? 1 : 0;
    int digits = text.length() - start;
    if (digits == 0 || digits > LONG_DIGITS || text.charAt(start) == '0' && digits > 1) {
      return false;
    }
    for (int i = start; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < '0' || c > '9') {
        return false;
      }
    }
    return true;
  }

  // The following methods take a normalized number.

  static boolean hasLeadingZero(String number) {
    int start = number.startsWith("-") ? 1 : 0;
    return number.length() > start + 1
        && number.charAt(start) == '0'
        && Character.isDigit(number.charAt(start + 1));
  }

  static boolean hasExponent(String number) {
    return number.indexOf('e') >= 0 || number.indexOf('E') >= 0;
  }

  static boolean hasOnlyDigits(String number) {
    return number.indexOf('.') < 0 && !hasExponent(number);
  }

  /// Returns the value if it is an integer within 64 bits, and otherwise null.
  static @Nullable Long toLong(String number) {
    try {
      return new BigDecimal(number).longValueExact();
    } catch (ArithmeticException | NumberFormatException _) {
      return null;
    }
  }

  /// Returns whether a double would change the value of an integer.
  static boolean isRoundedInteger(String number) {
    if (number.length() <= DOUBLE_DIGITS || !hasOnlyDigits(number)) {
      return false;
    }
    double value = Double.parseDouble(number);
    var written = new BigDecimal(number);
    // The shortest digits that identify a double, as in 1 followed by 300 zeros, count as exact.
    return Double.isInfinite(value)
        || new BigDecimal(value).compareTo(written) != 0
            && BigDecimal.valueOf(value).compareTo(written) != 0;
  }
}
