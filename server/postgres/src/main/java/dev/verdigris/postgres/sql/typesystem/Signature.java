package dev.verdigris.postgres.sql.typesystem;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One overload of a function or operator.
///
/// @param parameters may include the polymorphic types [SqlType#ANY], [SqlType#ANY_ELEMENT] and
///     [SqlType#ANY_ARRAY]
/// @param isVariadic whether the last parameter accepts any number of arguments, including none
/// @param sqlFunction the SQL function that implements it; null if a [CallSpec] selects the implementation
public record Signature(
    String name,
    List<SqlType> parameters,
    boolean isVariadic,
    SqlType result,
    Form form,
    @Nullable String sqlFunction) {
  public Signature {
    parameters = List.copyOf(parameters);
  }

  /// How a function is called.
  public enum Form {
    SCALAR,
    AGGREGATE,
    /// Returns rows. Its implementation returns them as an array.
    SET
  }

  boolean accepts(int count) {
    return isVariadic ? count >= parameters.size() - 1 : count == parameters.size();
  }

  /// Returns the type of the parameter that receives the argument at `index`.
  SqlType parameter(int index) {
    return parameters.get(Math.min(index, parameters.size() - 1));
  }
}
