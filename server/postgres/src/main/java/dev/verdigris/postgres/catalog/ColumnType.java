package dev.verdigris.postgres.catalog;

import dev.verdigris.postgres.types.PgType;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The PostgreSQL type that is reported for a column.
///
/// @param modifier the length or precision in PostgreSQL's encoding, or -1 if none is declared
/// @param userType the name of an enum or of an array's enum elements; null for a built-in type
record ColumnType(long oid, int modifier, @Nullable ObjectName userType, boolean isArray) {
  private static final int NO_MODIFIER = -1;

  /// The offset that PostgreSQL adds to length and precision modifiers (`VARHDRSZ`).
  static final int HEADER = 4;

  private static final Pattern MODIFIERS =
      Pattern.compile("\\(\\s*(\\d{1,5})\\s*(?:,\\s*(\\d{1,5})\\s*)?\\)");

  static ColumnType of(PgType type) {
    return new ColumnType(type.oid(), NO_MODIFIER, null, type.elementType() != null);
  }

  /// @param declaration the declared type in SQLite; empty if there is none
  static ColumnType of(String declaration) {
    PgType type = PgType.ofDeclared(declaration);
    PgType element = Objects.requireNonNullElse(type.elementType(), type);
    Matcher found = MODIFIERS.matcher(declaration);
    if (!found.find()) {
      return of(type);
    }
    int first = Integer.parseInt(found.group(1));
    int second = found.group(2) == null ? 0 : Integer.parseInt(found.group(2));
    int modifier =
        switch (element.name()) {
          case "bpchar", "varchar" -> first + HEADER;
          case "numeric" -> (first << 16 | second) + HEADER;
          case "time", "timetz", "timestamp", "timestamptz" -> first;
          default -> NO_MODIFIER;
        };
    return new ColumnType(type.oid(), modifier, null, element != type);
  }

  /// Returns the type in which values are stored and sent.
  PgType wireType() {
    PgType text = isArray ? PgType.TEXT.arrayType() : PgType.TEXT;
    return Objects.requireNonNull(userType == null ? PgType.ofOid((int) oid) : text);
  }

  boolean is(PgType type) {
    return oid == type.oid();
  }

  /// Returns the name that follows `::` in a constant of this type.
  String castName(Style style) {
    if (userType != null) {
      return style.name(userType) + (isArray ? "[]" : "");
    }
    return is(PgType.BPCHAR) ? "bpchar" : Types.format(oid, NO_MODIFIER);
  }
}
