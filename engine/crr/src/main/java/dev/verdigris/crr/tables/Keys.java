package dev.verdigris.crr.tables;

import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import java.util.List;

/// Unpacks keys that the engine packed itself, which are therefore well-formed.
public final class Keys {
  private Keys() {}

  public static List<SqlValue> values(PackedKey key) {
    try {
      return key.unpack();
    } catch (MalformedMessageException e) {
      throw new InvariantViolationError(
          "a key in the version log must be well-formed: " + e.getMessage());
    }
  }
}
