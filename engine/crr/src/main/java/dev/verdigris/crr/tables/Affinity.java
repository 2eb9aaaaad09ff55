package dev.verdigris.crr.tables;

import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.util.Locale;

/// A column's type affinity: the conversion that SQLite applies to a value stored in the column.
public enum Affinity {
  /// Stores every value unchanged.
  NONE {
    @Override
    public boolean alters(SqlValue value) {
      return false;
    }
  },

  /// Converts numbers to text.
  TEXT {
    @Override
    public boolean alters(SqlValue value) {
      return value instanceof SqlValue.Int || value instanceof SqlValue.Real;
    }
  },

  /// Converts numeric text to a number, and a REAL without a fraction to an integer. INTEGER
  /// affinity behaves the same way.
  NUMERIC {
    @Override
    public boolean alters(SqlValue value) {
      return switch (value) {
        case SqlValue.Real(var real) -> real == Math.rint(real) && Math.abs(real) < 0x1p63;
        case SqlValue.Text(var utf8) -> isNumber(utf8);
        case SqlValue.Null _, SqlValue.Int _, SqlValue.Blob _ -> false;
      };
    }
  },

  /// Converts integers and numeric text to floating-point numbers.
  REAL {
    @Override
    public boolean alters(SqlValue value) {
      return switch (value) {
        case SqlValue.Int _ -> true;
        case SqlValue.Real(var real) -> real == 0 && 1 / real < 0; // -0.0 loses its sign
        case SqlValue.Text(var utf8) -> isNumber(utf8);
        case SqlValue.Null _, SqlValue.Blob _ -> false;
      };
    }
  };

  /// Returns whether a column with this affinity converts the value when storing it.
  public abstract boolean alters(SqlValue value);

  /// Returns the value as a column with this affinity would store it.
  public SqlValue stored(EngineSql sql, SqlValue value) {
    if (!alters(value)) {
      return value;
    }
    boolean isIntegral = this == NUMERIC && value instanceof SqlValue.Real;
    Statement cast = sql.get("SELECT CAST(?1 AS " + (isIntegral ? "INTEGER" : name()) + ")");
    SqlValue stored = SqlValues.bind(cast, 1, value).rows().one(row -> SqlValues.read(row, 0));
    return stored instanceof SqlValue.Real(var real) && real == 0 ? SqlValue.of(0.0) : stored;
  }

  /// Returns whether this affinity converts every integer. Otherwise it converts none.
  public boolean altersIntegers() {
    return this == TEXT || this == REAL;
  }

  /// Returns whether this affinity converts some text values.
  public boolean altersTexts() {
    return this == NUMERIC || this == REAL;
  }

  /// Returns the name of the SQL function that evaluates [#alters]; see
  /// [dev.verdigris.crr.ShadowValueRestorer].
  public String function() {
    return Names.FUNCTION_PREFIX + "altered_by_" + name().toLowerCase(Locale.ROOT);
  }

  /// Derives the affinity of a declared type by SQLite's rules (datatype3.html, section 3.1).
  ///
  /// @param type the declared type, or an empty string if there is none
  /// @param strict whether the table is STRICT, in which case ANY has no affinity
  public static Affinity of(String type, boolean strict) {
    String upper = type.toUpperCase(Locale.ROOT);
    if (upper.contains("INT")) {
      return NUMERIC;
    } else if (upper.contains("CHAR") || upper.contains("CLOB") || upper.contains("TEXT")) {
      return TEXT;
    } else if (upper.contains("BLOB") || upper.isEmpty() || strict && upper.equals("ANY")) {
      return NONE;
    }
    return upper.contains("REAL") || upper.contains("FLOA") || upper.contains("DOUB")
        ? REAL
        : NUMERIC;
  }

  /// Returns whether the text is a numeric literal, optionally surrounded by whitespace. As in
  /// SQLite, a NUL ends the text.
  private static boolean isNumber(byte[] text) {
    int at = skipSpaces(text, 0);
    at += isOneOf(text, at, "+-") ? 1 : 0;
    int digits = at;
    at = skipDigits(text, at);
    digits = at - digits;
    if (isOneOf(text, at, ".")) {
      int fraction = at + 1;
      at = skipDigits(text, fraction);
      digits += at - fraction;
    }
    if (digits > 0 && isOneOf(text, at, "eE")) {
      at++;
      at += isOneOf(text, at, "+-") ? 1 : 0;
      int exponent = at;
      at = skipDigits(text, at);
      digits = at - exponent;
    }
    at = skipSpaces(text, at);
    return digits > 0 && (at == text.length || text[at] == 0);
  }

  private static boolean isOneOf(byte[] text, int at, String characters) {
    return at < text.length && characters.indexOf(text[at]) >= 0;
  }

  private static int skipDigits(byte[] text, int from) {
    int at = from;
    while (at < text.length && text[at] >= '0' && text[at] <= '9') {
      at++;
    }
    return at;
  }

  private static int skipSpaces(byte[] text, int from) {
    int at = from;
    while (at < text.length && (text[at] == ' ' || text[at] >= '\t' && text[at] <= '\r')) {
      at++;
    }
    return at;
  }
}
