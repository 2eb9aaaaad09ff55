package dev.verdigris.templates;

import dev.verdigris.client.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Rewrites `:name`, `@name` and `$name` in SQL as numbered parameters, the only kind that the
/// client sends.
final class NamedParameters {
  /// Matches the tokens that cannot contain a parameter (strings, quoted identifiers and comments),
  /// or a parameter in group 1.
  private static final Pattern TOKEN =
      Pattern.compile(
          """
          '(?:[^']|'')*+'|"(?:[^"]|"")*+"|`(?:[^`]|``)*+`|\\[[^]]*+]|--[^\\n]*+\
          |/\\*(?:[^*]|\\*(?!/))*+\\*/|([:@$][\\p{L}\\p{N}_$]+)\
          """);

  private NamedParameters() {}

  /// @param values the values by name, with or without the prefix character; a name without a value
  ///     binds NULL
  static Statement bind(String sql, Map<String, @Nullable Object> values) {
    var names = new ArrayList<String>();
    String numbered =
        TOKEN
            .matcher(sql)
            .replaceAll(token -> {
              String name = token.group(1);
              if (name == null) {
                return Matcher.quoteReplacement(token.group());
              }
              if (!names.contains(name)) {
                names.add(name);
              }
              return "?" + (names.indexOf(name) + 1);
            });
    List<@Nullable Object> parameters = new ArrayList<>();
    for (String name : names) {
      parameters.add(values.containsKey(name) ? values.get(name) : values.get(name.substring(1)));
    }
    return new Statement(numbered, parameters);
  }
}
