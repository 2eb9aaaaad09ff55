package dev.verdigris.postgres;

import dev.verdigris.postgres.wire.Incoming;
import dev.verdigris.postgres.wire.ProtocolViolation;
import java.util.BitSet;

/// Which values of a row are in binary and which are text.
///
/// @param codes as many as the client has sent
/// @param binary those that are
record Formats(int codes, BitSet binary) {
  static final Formats TEXT = new Formats(0, new BitSet());

  static Formats read(Incoming in) {
    int codes = in.int16();
    if (codes == 0) {
      return TEXT;
    }
    var binary = new BitSet();
    for (int i = 0; i < codes; i++) {
      int code = in.int16();
      if (code != 0 && code != 1) {
        throw new ProtocolViolation("unsupported format code: " + code);
      }
      binary.set(i, code == 1);
    }
    return new Formats(codes, binary);
  }

  /// None stands for text, one for all.
  boolean isBinary(int value) {
    return codes == 1 ? binary.get(0) : binary.get(value);
  }

  /// Whether they can be those of as many values.
  boolean fit(int values) {
    return codes <= 1 || codes == values;
  }
}
