package dev.verdigris.postgres.catalog;

import java.util.Arrays;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The ways in which PostgreSQL prints a definition. The caller of a function such as
/// `pg_get_expr` selects the pretty styles, which omit redundant parentheses. The session selects
/// the qualified styles by removing `public` from its `search_path`, as `pg_dump` does.
///
/// Because all sessions share the catalogs, they store each definition in every style.
enum Style {
  PLAIN,
  PRETTY,
  QUALIFIED,
  QUALIFIED_PRETTY;

  static Style of(boolean pretty, boolean qualified) {
    return qualified ? (pretty ? QUALIFIED_PRETTY : QUALIFIED) : pretty ? PRETTY : PLAIN;
  }

  /// Returns a definition in its stored form: a JSON array that is indexed by [#ordinal].
  static String all(Function<Style, String> definition) {
    return Arrays.stream(values())
        .map(definition.andThen(Style::jsonString))
        .collect(Collectors.joining(",", "[", "]"));
  }

  boolean isPretty() {
    return this == PRETTY || this == QUALIFIED_PRETTY;
  }

  boolean isQualified() {
    return this == QUALIFIED || this == QUALIFIED_PRETTY;
  }

  /// Returns a name with its schema, unless the schema is on the search path.
  String name(ObjectName name) {
    return name.isPublic() && !isQualified() ? Identifiers.quoted(name.name()) : name.qualified();
  }

  private static String jsonString(String text) {
    var json = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\' || c < ' ') {
        json.append("\\u%04x".formatted((int) c));
      } else {
        json.append(c);
      }
    }
    return json.append('"').toString();
  }
}
