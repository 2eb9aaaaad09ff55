package dev.verdigris.postgres.catalog;

import java.util.Collection;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Names as PostgreSQL's SQL needs them.
final class Identifiers {
  private static final Pattern PLAIN = Pattern.compile("[a-z_][a-z0-9_$]*");

  private Identifiers() {}

  /// With quotes if it would else be read as another name, or as no name.
  static String quoted(String name) {
    return PLAIN.matcher(name).matches() && !Keywords.isReserved(name)
        ? name
        : '"' + name.replace("\"", "\"\"") + '"';
  }

  static String list(Collection<String> names) {
    return names.stream().map(Identifiers::quoted).collect(Collectors.joining(", "));
  }
}
