package dev.verdigris.live;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.live.plan.RowOrder;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.sqlite.ValueType;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/// Encodes the place of a row in an ordered result as hexadecimal digits, which sort as the rows
/// do. The key is stored after the row's cells, separated by a zero byte, which JSON never contains.
///
/// Sources: sqlite.org/datatype3.html, section 4.1.
final class SortKeys {
  private static final int NUMBER = 0x10;
  private static final int TEXT = 0x20;
  private static final int BLOB = 0x30;

  private SortKeys() {}

  /// Appends the key of the current row, if the result is ordered.
  ///
  /// @param firstCell the column of the row's first cell
  /// @param position the number of earlier rows in a full evaluation
  static void append(JsonBytes out, RowOrder order, Statement row, int firstCell, long position) {
    switch (order) {
      case RowOrder.None _ -> {}
      case RowOrder.ByPosition _ -> hex(out.raw('\0'), position, Integer.BYTES);
      case RowOrder.ByValues(var terms, _) -> {
        out.raw('\0');
        terms.forEach(term -> value(out, term, row, firstCell + term.column()));
      }
    }
  }

  /// No encoded value is a prefix of another, so inverting the bits reverses the order.
  private static void value(JsonBytes out, RowOrder.Term term, Statement row, int column) {
    long invert = term.descending() ? -1 : 0;
    switch (row.columnType(column)) {
      case NULL -> hex(out, term.nullsFirst() ? 0 : 0xff, 1);
      case FLOAT -> number(out, row.columnDouble(column), 0, invert);
      case INTEGER -> {
        long exact = row.columnLong(column);
        double nearest = (double) exact;
        // 2⁶³ is the one such double that is no long. The subtraction wraps to the right result.
        number(out, nearest, exact - (nearest == 0x1p63 ? Long.MIN_VALUE : (long) nearest), invert);
      }
      case TEXT, BLOB -> {
        boolean isText = row.columnType(column) == ValueType.TEXT;
        hex(out, (isText ? TEXT : BLOB) ^ invert, 1);
        bytes(
            out,
            row.columnBytes(column),
            isText ? term.collation() : RowOrder.Collation.BINARY,
            invert);
      }
    }
  }

  /// @param remainder what rounding an integer to `nearest` has lost; between -512 and 512
  private static void number(JsonBytes out, double nearest, long remainder, long invert) {
    long bits = Double.doubleToLongBits(nearest + 0.0); // The sum turns -0.0 into 0.0.
    hex(out, NUMBER ^ invert, 1);
    hex(out, (bits < 0 ? ~bits : bits ^ Long.MIN_VALUE) ^ invert, Long.BYTES);
    hex(out, (remainder + 0x8000) ^ invert, Short.BYTES);
  }

  private static void bytes(
      JsonBytes out, MemorySegment bytes, RowOrder.Collation collation, long invert) {
    long length = bytes.byteSize();
    while (collation == RowOrder.Collation.RTRIM
        && length > 0
        && bytes.get(ValueLayout.JAVA_BYTE, length - 1) == ' ') {
      length--;
    }
    for (long i = 0; i < length; i++) {
      int next = bytes.get(ValueLayout.JAVA_BYTE, i);
      boolean isFolded = collation == RowOrder.Collation.NOCASE && next >= 'A' && next <= 'Z';
      hex(out, (isFolded ? next + 'a' - 'A' : next) ^ invert, 1);
      if (next == 0) {
        hex(out, 0xff ^ invert, 1); // Sorts after the terminator.
      }
    }
    hex(out, invert, 2);
  }

  private static void hex(JsonBytes out, long value, int bytes) {
    for (int shift = 8 * bytes - 4; shift >= 0; shift -= 4) {
      out.raw(Character.forDigit((int) (value >> shift) & 0xf, 16));
    }
  }

  /// Returns the length of stored cells without their key.
  static int cellsLength(byte[] stored) {
    int at = stored.length - 1;
    while (at > 0 && Character.digit(stored[at], 16) >= 0) {
      at--;
    }
    return at > 0 && stored[at] == 0 ? at : stored.length;
  }

  static boolean hasKey(byte[] stored) {
    return cellsLength(stored) < stored.length;
  }

  /// Returns whether two stored rows differ at most in their keys.
  static boolean haveEqualCells(byte[] one, byte[] other) {
    return Arrays.equals(one, 0, cellsLength(one), other, 0, cellsLength(other));
  }
}
