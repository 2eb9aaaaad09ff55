package dev.verdigris.postgres.sql.typesystem;

import java.util.List;

/// The functions and operators that the server implements for the `postgres` dialect.
@FunctionalInterface
public interface FunctionCatalog {
  /// Returns the overloads of a function or operator, or an empty list if there is none.
  ///
  /// @param name the lowercase function name, or the operator's symbol
  List<Signature> overloads(String name);
}
