package dev.verdigris.sql.parser;

import dev.verdigris.sql.Name;
import dev.verdigris.sql.lexer.TokenKind;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The name of a table or index, with an optional schema.
///
/// SQLite has no schemas. The table `t` in a schema `s` that a PostgreSQL client has created is
/// stored under the name `s.t`.
///
/// @param schema a built-in schema or attached database; null if there is none
/// @param name the name in SQLite
/// @param unqualified the name without any schema
record QualifiedName(@Nullable Name schema, Name name, Name unqualified) {
  private static final Set<String> BUILT_IN_SCHEMAS =
      Set.of("public", "main", "temp", "pg_catalog", "pg_temp", "information_schema");

  static QualifiedName read(Tokens tokens) {
    Name first = tokens.name();
    if (!tokens.accept(TokenKind.DOT)) {
      return new QualifiedName(null, first, first);
    }
    Name second = tokens.nameOrLabel();
    return isUserSchema(tokens, first)
        ? new QualifiedName(null, Name.of(folded(first) + '.' + folded(second)), second)
        : new QualifiedName(first, second, second);
  }

  /// Returns whether a qualifier is a schema that a client has created, and if so marks the
  /// statement as one that SQLite cannot run as written.
  static boolean isUserSchema(Tokens tokens, Name schema) {
    boolean isUserSchema = tokens.isPostgres() && !BUILT_IN_SCHEMAS.contains(schema.folded());
    if (isUserSchema) {
      tokens.markPostgresOnly();
    }
    return isUserSchema;
  }

  private static String folded(Name name) {
    return name.quotes() == Name.Quotes.NONE ? name.folded() : name.text();
  }

  /// Returns the alias by which columns can be qualified, if the statement specifies none.
  @Nullable Name impliedAlias() {
    return name.equals(unqualified) ? null : unqualified;
  }

  /// Reads a table name where only PostgreSQL allows a schema, and returns the name in SQLite.
  static Name readUnqualifiable(Tokens tokens) {
    if (!tokens.isPostgres() || tokens.kind(1) != TokenKind.DOT) {
      return tokens.name();
    }
    tokens.markPostgresOnly();
    return read(tokens).name();
  }
}
