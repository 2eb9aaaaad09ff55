package dev.verdigris.cli.sql;

import dev.verdigris.json.RealText;
import java.math.BigDecimal;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Formats SQL values for `query`. NULL is empty, TEXT is unchanged, and a BLOB is written as
/// `x'00ff'`. A REAL is the shortest decimal that round-trips, without an exponent or a zero
/// fraction. Infinity is `9e999`, which SQL parses as infinity.
public final class CellText {
  private CellText() {}

  public static void append(StringBuilder out, @Nullable Object value) {
    switch (value) {
      case null -> {}
      case Double real -> out.append(of(real));
      case byte[] blob -> out.append("x'").append(HexFormat.of().formatHex(blob)).append('\'');
      default -> out.append(value);
    }
  }

  public static String of(double real) {
    if (!Double.isFinite(real)) {
      return RealText.of(real);
    }
    if (real == 0) {
      return 1 / real < 0 ? "-0" : "0";
    }
    return new BigDecimal(Double.toString(real)).stripTrailingZeros().toPlainString();
  }
}
