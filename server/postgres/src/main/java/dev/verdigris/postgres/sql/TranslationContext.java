package dev.verdigris.postgres.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Everything besides its text that the translation of a statement depends on.
///
/// @param schema null if it is unknown, in which case fewer types are inferred
/// @param timeZone the session's `TimeZone` setting
/// @param parameterTypes the type names that the client declared, starting with `$1`; an empty
///     string for a type that must be inferred
/// @param functions the functions and operators of the `postgres` dialect
/// @param hasIsoIntervals whether the session's `IntervalStyle` is `iso_8601`
public record TranslationContext(
    @Nullable Schema schema,
    Dialect dialect,
    String timeZone,
    List<String> parameterTypes,
    FunctionCatalog functions,
    boolean hasIsoIntervals) {
  public TranslationContext {
    parameterTypes = List.copyOf(parameterTypes);
  }

  /// Returns a context for the `sqlite` dialect.
  public static TranslationContext sqlite(@Nullable Schema schema) {
    return new TranslationContext(schema, Dialect.SQLITE, "UTC", List.of(), _ -> List.of(), false);
  }

  TranslationContext withParameterTypes(List<String> types) {
    return new TranslationContext(schema, dialect, timeZone, types, functions, hasIsoIntervals);
  }

  TranslationContext withSchema(Schema other) {
    return new TranslationContext(
        other, dialect, timeZone, parameterTypes, functions, hasIsoIntervals);
  }
}
