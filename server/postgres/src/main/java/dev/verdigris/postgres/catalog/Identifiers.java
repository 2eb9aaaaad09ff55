package dev.verdigris.postgres.catalog;

import java.util.Collection;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Quotes identifiers by PostgreSQL's rules.
final class Identifiers {
  private static final Pattern PLAIN = Pattern.compile("[a-z_][a-z0-9_$]*");

  private Identifiers() {}

  /// Quotes the name if it would otherwise be case-folded, or not be parsed as an identifier.
  static String quoted(String name) {
    return PLAIN.matcher(name).matches() && !Keywords.isReserved(name)
        ? name
        : '"' + name.replace("\"", "\"\"") + '"';
  }

  static String list(Collection<String> names) {
    return names.stream().map(Identifiers::quoted).collect(Collectors.joining(", "));
  }
}
