package dev.verdigris.postgres.sql.translator;

import dev.verdigris.postgres.sql.command.Dialect;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.typesystem.FunctionCatalog;
import java.util.List;

/// Everything besides its text that the translation of a statement depends on.
///
/// @param timeZone the session's `TimeZone` setting
/// @param parameterTypes the type names that the client declared, starting with `$1`; an empty
///     string for a type that must be inferred
/// @param functions the functions and operators of the `postgres` dialect
/// @param hasIsoIntervals whether the session's `IntervalStyle` is `iso_8601`
public record TranslationContext(
    Schema schema,
    Dialect dialect,
    String timeZone,
    List<String> parameterTypes,
    FunctionCatalog functions,
    boolean hasIsoIntervals) {
  public TranslationContext {
    parameterTypes = List.copyOf(parameterTypes);
  }

  /// Returns a context for the `sqlite` dialect.
  public static TranslationContext sqlite(Schema schema) {
    return new TranslationContext(schema, Dialect.SQLITE, "UTC", List.of(), _ -> List.of(), false);
  }

  public boolean isPostgres() {
    return dialect == Dialect.POSTGRES;
  }

  public TranslationContext withParameterTypes(List<String> types) {
    return new TranslationContext(schema, dialect, timeZone, types, functions, hasIsoIntervals);
  }

  public TranslationContext withSchema(Schema other) {
    return new TranslationContext(
        other, dialect, timeZone, parameterTypes, functions, hasIsoIntervals);
  }
}
