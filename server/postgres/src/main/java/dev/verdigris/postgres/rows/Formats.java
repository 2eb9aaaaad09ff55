package dev.verdigris.postgres.rows;

import dev.verdigris.postgres.wire.MessageReader;
import dev.verdigris.postgres.wire.ProtocolViolationException;
import java.util.BitSet;

/// The format codes of a Bind message, which specify whether each value is binary or text.
///
/// @param codes the number of format codes that the client sent
/// @param binary the positions whose code is binary
public record Formats(int codes, BitSet binary) {
  public static final Formats TEXT = new Formats(0, new BitSet());

  public static Formats read(MessageReader in) {
    int codes = in.int16();
    if (codes == 0) {
      return TEXT;
    }
    var binary = new BitSet();
    for (int i = 0; i < codes; i++) {
      int code = in.int16();
      if (code != 0 && code != 1) {
        throw new ProtocolViolationException("unsupported format code: " + code);
      }
      binary.set(i, code == 1);
    }
    return new Formats(codes, binary);
  }

  /// With no codes, all values are text. A single code applies to all values.
  boolean isBinary(int value) {
    return codes == 1 ? binary.get(0) : binary.get(value);
  }

  /// Returns whether the number of codes is valid for this many values.
  boolean isValidFor(int values) {
    return codes <= 1 || codes == values;
  }
}
