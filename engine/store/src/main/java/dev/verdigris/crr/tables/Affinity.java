package dev.verdigris.crr.tables;

import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.util.Locale;

/// What SQLite makes of a value when it stores it in a column: it follows from the column's type.
public enum Affinity {
  /// Keeps everything as it is.
  NONE {
    @Override
    public boolean alters(SqlValue value) {
      return false;
    }
  },

  /// Makes texts of numbers.
  TEXT {
    @Override
    public boolean alters(SqlValue value) {
      return value instanceof SqlValue.Int || value instanceof SqlValue.Real;
    }
  },

  /// Makes numbers of texts that are one, and integers of whole numbers. INTEGER is the same.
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

  /// Makes floating-point numbers of integers, and of texts that are numbers.
  REAL {
    @Override
    public boolean alters(SqlValue value) {
      return switch (value) {
        case SqlValue.Int _ -> true;
        case SqlValue.Real(var real) -> real == 0 && 1 / real < 0; // the sign of zero goes
        case SqlValue.Text(var utf8) -> isNumber(utf8);
        case SqlValue.Null _, SqlValue.Blob _ -> false;
      };
    }
  };

  /// Whether a column of this kind holds something else after the value was stored in it.
  public abstract boolean alters(SqlValue value);

  /// What a column of this kind holds after the value was stored in it.
  public SqlValue stored(EngineSql sql, SqlValue value) {
    if (!alters(value)) {
      return value;
    }
    boolean isWhole = this == NUMERIC && value instanceof SqlValue.Real;
    Statement cast = sql.get("SELECT CAST(?1 AS " + (isWhole ? "INTEGER" : name()) + ")");
    try {
      SqlValues.bind(cast, 1, value).step();
      SqlValue stored = SqlValues.read(cast, 0);
      return stored instanceof SqlValue.Real(var real) && real == 0 ? SqlValue.of(0.0) : stored;
    } finally {
      cast.reset();
    }
  }

  /// Whether it alters every integer; else it alters none.
  public boolean altersIntegers() {
    return this == TEXT || this == REAL;
  }

  /// Whether it alters some texts.
  public boolean altersTexts() {
    return this == NUMERIC || this == REAL;
  }

  /// What tells it of a value in SQL; see [dev.verdigris.crr.ShadowValueRestorer].
  public String function() {
    return Names.FUNCTION_PREFIX + "altered_by_" + name().toLowerCase(Locale.ROOT);
  }

  /// By the rules of SQLite (datatype3.html, 3.1).
  ///
  /// @param type as declared; empty if there is none
  /// @param strict whether the table is STRICT, where ANY means what it says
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

  /// Whether there is nothing in a text but the parts of a number, in their order, and spaces
  /// around it. To SQLite a NUL ends it.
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
