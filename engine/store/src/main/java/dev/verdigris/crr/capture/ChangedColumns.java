package dev.verdigris.crr.capture;

import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.sqlite.Arguments;
import java.util.Arrays;

/// Which columns an update changed: words of [TableSql#MASK_BITS] bits, as triggers tell it.
final class ChangedColumns {
  private long[] words = new long[1];

  /// Takes in the arguments from `from` on.
  ///
  /// @return whether any column is among them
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
    int word = column / TableSql.MASK_BITS;
    return word < words.length && (words[word] >>> column % TableSql.MASK_BITS & 1) != 0;
  }

  long[] copy() {
    return words.clone();
  }

  void set(long[] copied) {
    if (!is(copied)) {
      words = copied.clone();
    }
  }

  boolean is(long[] copied) {
    return Arrays.equals(words, copied);
  }
}
