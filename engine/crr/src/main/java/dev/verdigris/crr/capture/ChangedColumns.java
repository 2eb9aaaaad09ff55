package dev.verdigris.crr.capture;

import dev.verdigris.crr.tables.TriggerSql;
import dev.verdigris.sqlite.Arguments;
import java.util.Arrays;

/// The set of columns that an update changed, as triggers pass it: words of [TriggerSql#MASK_BITS]
/// bits.
final class ChangedColumns {
  private long[] words = new long[1];

  /// Reads the masks from the arguments starting at `from`.
  ///
  /// @return whether any column changed
  boolean read(Arguments arguments, int from) {
    int count = arguments.count() - from;
    if (words.length != count) {
      words = new long[count];
    }
    long any = 0;
    for (int i = 0; i < count; i++) {
      words[i] = arguments.longAt(from + i);
      any |= words[i];
    }
    return any != 0;
  }

  boolean contains(int column) {
    int word = column / TriggerSql.MASK_BITS;
    return word < words.length && (words[word] >>> column % TriggerSql.MASK_BITS & 1) != 0;
  }

  long[] copy() {
    return words.clone();
  }

  void set(long[] copied) {
    if (!matches(copied)) {
      words = copied.clone();
    }
  }

  boolean matches(long[] copied) {
    return Arrays.equals(words, copied);
  }
}
