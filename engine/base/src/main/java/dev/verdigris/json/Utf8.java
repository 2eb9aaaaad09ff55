package dev.verdigris.json;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// Validates UTF-8: no overlong forms, no surrogates and nothing above U+10FFFF.
///
/// Sources: Unicode 16, table 3-7.
final class Utf8 {
  private Utf8() {}

  /// Returns the offset of the first malformed sequence, or -1 if there is none.
  static long firstMalformed(MemorySegment text) {
    long end = text.byteSize();
    for (long i = 0; i < end; ) {
      int length = text.get(ValueLayout.JAVA_BYTE, i) >= 0 ? 1 : sequenceLength(text, i, end);
      if (length == 0) {
        return i;
      }
      i += length;
    }
    return -1;
  }

  /// Returns the length of the multi-byte sequence that starts at `at`, or 0 if it is malformed.
  static int sequenceLength(MemorySegment text, long at, long end) {
    int first = text.get(ValueLayout.JAVA_BYTE, at) & 0xff;
    int length =
        first >= 0xc2 && first <= 0xdf
            ? 2
            : (first & 0xf0) == 0xe0 ? 3 : first >= 0xf0 && first <= 0xf4 ? 4 : 0;
    if (length == 0 || at + length > end) {
      return 0;
    }
    int second = text.get(ValueLayout.JAVA_BYTE, at + 1) & 0xff;
    int lowest = first == 0xe0 ? 0xa0 : first == 0xf0 ? 0x90 : 0x80;
    int highest = first == 0xed ? 0x9f : first == 0xf4 ? 0x8f : 0xbf;
    if (second < lowest || second > highest) {
      return 0;
    }
    for (int i = 2; i < length; i++) {
      if ((text.get(ValueLayout.JAVA_BYTE, at + i) & 0xc0) != 0x80) {
        return 0;
      }
    }
    return length;
  }
}
