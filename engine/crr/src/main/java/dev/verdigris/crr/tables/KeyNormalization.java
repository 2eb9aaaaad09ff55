package dev.verdigris.crr.tables;

import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// Normalizes the values of a key column according to its collation.
///
/// A collation makes several strings equal, and the table has one row for all of them. The
/// normalized key, which is the same on every node, identifies that row in clocks, in version logs
/// and on the wire. The original key text is replicated as an ordinary cell under the key column's
/// name.
public enum KeyNormalization {
  /// Leaves the value unchanged: under BINARY, only identical values are equal.
  EXACT {
    @Override
    public byte[] normalize(byte[] text) {
      return text;
    }
  },

  /// Converts ASCII letters to lowercase. As in SQLite's NOCASE, only the length matters after a
  /// NUL.
  NOCASE {
    @Override
    public byte[] normalize(byte[] text) {
      var normalized = new byte[text.length];
      for (int i = 0; i < text.length && text[i] != 0; i++) {
        boolean isUppercase = text[i] >= 'A' && text[i] <= 'Z';
        normalized[i] = isUppercase ? (byte) (text[i] + 'a' - 'A') : text[i];
      }
      return normalized;
    }
  },

  /// Removes trailing spaces.
  RTRIM {
    @Override
    public byte[] normalize(byte[] text) {
      int length = text.length;
      while (length > 0 && text[length - 1] == ' ') {
        length--;
      }
      return Arrays.copyOf(text, length);
    }
  };

  /// Normalizes UTF-8 text. Two strings have the same result if and only if they are equal under
  /// the collation. Values other than text need no normalization.
  public abstract byte[] normalize(byte[] text);

  /// Returns the normalization for one of SQLite's built-in collations.
  public static KeyNormalization forCollation(String collation) {
    return collation.equalsIgnoreCase("BINARY")
        ? EXACT
        : valueOf(collation.toUpperCase(Locale.ROOT));
  }

  /// Returns the name of the SQL function that normalizes a value; see
  /// [dev.verdigris.crr.versions.ViewFunctions].
  public String function() {
    return Names.FUNCTION_PREFIX + name().toLowerCase(Locale.ROOT);
  }

  /// Returns an SQL expression for the normalized value of a column.
  ///
  /// @param exact the expression to use as it is if no normalization is needed
  public String normalize(String exact) {
    return this == EXACT ? exact : function() + "(" + exact + ")";
  }

  /// Normalizes each value of a key with the corresponding element of `normalizations`, and packs
  /// them.
  public static PackedKey pack(List<KeyNormalization> normalizations, List<SqlValue> key) {
    var values = new ArrayList<>(key);
    for (int i = 0; i < values.size(); i++) {
      if (values.get(i) instanceof SqlValue.Text(var utf8)) {
        values.set(i, new SqlValue.Text(normalizations.get(i).normalize(utf8)));
      }
    }
    return PackedKey.pack(values);
  }
}
