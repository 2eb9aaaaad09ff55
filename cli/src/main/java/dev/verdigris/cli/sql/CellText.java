package dev.verdigris.cli.sql;

import dev.verdigris.json.RealText;
import java.math.BigDecimal;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Shows SQL values as `query` prints them: NULL as nothing, TEXT as it is, a BLOB as `x'00ff'`, a
/// REAL as the shortest decimal that reads back as the same number, never with an exponent and
/// never with a fraction of zero; an infinite one as `9e999`, which SQL reads back.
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
