package dev.verdigris.postgres.functions;

import static dev.verdigris.postgres.functions.Registrar.string;

import dev.verdigris.sqlite.Arguments;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Implements regular expressions, `SIMILAR TO` and `ILIKE` for one connection, with a cache of
/// compiled patterns.
///
/// Sources: postgresql.org/docs/current/functions-matching.html.
final class Patterns {
  private static final int CACHED_PATTERNS_MAX = 64;

  private record Key(String pattern, String flags) {}

  private record Compiled(Pattern pattern, MatchLength length) {}

  private final Map<Key, Compiled> patterns =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, Compiled> eldest) {
          return size() > CACHED_PATTERNS_MAX;
        }
      };

  private Patterns() {}

  static void add(Registrar functions) {
    var patterns = new Patterns();
    functions.strict("pg_matches", 2, 3, a -> patterns.matches(a, 2).any());
    functions.strict(
        "pg_similar", 2, 3, a -> patterns.isSimilar(string(a, 0), string(a, 1), escape(a)));
    functions.strict(
        "pg_ilike", 2, 3, a -> Like.matches(string(a, 0), string(a, 1), escape(a), true));
    functions.strict("pg_regexp_replace", 3, 4, patterns::replace);
    functions.strict("pg_regexp_match", 2, 3, a -> patterns.first(a, m -> Json.text(groups(m))));
    functions.strict("pg_regexp_matches", 2, 3, patterns::allGroups);
    functions.strict("pg_regexp_split", 2, 3, patterns::split);
    functions.strict("pg_regexp_count", 2, a -> count(patterns.matches(a, 2)));
    functions.strict("pg_regexp_substr", 2, a -> patterns.first(a, Matcher::group));
    functions.strict("pg_regexp_part", 2, a -> patterns.first(a, m -> groups(m).getFirst()));
  }

  private static String escape(Arguments arguments) {
    return arguments.count() > 2 ? string(arguments, 2) : "\\";
  }

  private boolean isSimilar(String text, String pattern, String escape) {
    Compiled compiled =
        patterns.computeIfAbsent(
            new Key(pattern, "similar" + escape),
            _ ->
                new Compiled(
                    Pattern.compile(PatternSyntax.ofSimilar(pattern, escape), Pattern.DOTALL),
                    MatchLength.FIRST));
    return compiled.pattern.matcher(new BudgetedCharSequence(text)).matches();
  }

  /// Returns a part of the first match, or null if there is no match.
  private @Nullable String first(Arguments arguments, Function<Matcher, @Nullable String> part) {
    Matcher matcher = matches(arguments, 2).next();
    return matcher == null ? null : part.apply(matcher);
  }

  private static int count(Matches matches) {
    int count = 0;
    while (matches.next() != null) {
      count++;
    }
    return count;
  }

  /// Finds the matches for the first two arguments, the string and the pattern.
  ///
  /// @param flagsIndex the index of the optional flags argument
  private Matches matches(Arguments arguments, int flagsIndex) {
    String flagLetters = arguments.count() > flagsIndex ? string(arguments, flagsIndex) : "";
    Compiled compiled =
        patterns.computeIfAbsent(
            new Key(string(arguments, 1), flagLetters),
            key ->
                new Compiled(
                    PatternSyntax.compile(key.pattern, key.flags),
                    key.flags.contains("q") ? MatchLength.FIRST : MatchLength.of(key.pattern)));
    return new Matches(compiled.pattern, compiled.length, string(arguments, 0));
  }

  /// Evaluates the operators `~`, `~*` and `~~`, and their negations.
  static boolean evaluate(String text, String operator, String pattern) {
    boolean negated = operator.startsWith("!");
    String symbol = negated ? operator.substring(1) : operator;
    boolean found =
        symbol.startsWith("~~")
            ? Like.matches(text, pattern, "\\", symbol.endsWith("*"))
            : PatternSyntax.compile(pattern, symbol.endsWith("*") ? "i" : "")
                .matcher(new BudgetedCharSequence(text))
                .find();
    return found != negated;
  }

  /// Returns the capture groups, or the entire match if the pattern has none.
  private static List<@Nullable String> groups(Matcher matcher) {
    var groups = new ArrayList<@Nullable String>();
    for (int i = 1; i <= matcher.groupCount(); i++) {
      groups.add(matcher.group(i));
    }
    if (groups.isEmpty()) {
      groups.add(matcher.group());
    }
    return groups;
  }

  private String allGroups(Arguments arguments) {
    boolean all = arguments.count() > 2 && string(arguments, 2).indexOf('g') >= 0;
    Matches matches = matches(arguments, 2);
    var found = new ArrayList<@Nullable Object>();
    for (Matcher matcher = matches.next(); matcher != null; matcher = all ? matches.next() : null) {
      found.add(groups(matcher));
    }
    return Json.text(found);
  }

  private String split(Arguments arguments) {
    String text = string(arguments, 0);
    Matches matches = matches(arguments, 2);
    var parts = new ArrayList<@Nullable Object>();
    int start = 0;
    for (Matcher matcher = matches.next(); matcher != null; matcher = matches.next()) {
      boolean empty = matcher.end() == matcher.start();
      if (!empty || matcher.start() > start && matcher.end() < text.length()) {
        parts.add(text.substring(start, matcher.start()));
        start = matcher.end();
      }
    }
    parts.add(text.substring(start));
    return Json.text(parts);
  }

  private String replace(Arguments arguments) {
    String source = string(arguments, 0);
    String replacement = string(arguments, 2);
    boolean all = arguments.count() > 3 && string(arguments, 3).indexOf('g') >= 0;
    Matches matches = matches(arguments, 3);
    var text = new StringBuilder();
    int copied = 0;
    for (Matcher matcher = matches.next(); matcher != null; matcher = all ? matches.next() : null) {
      text.append(source, copied, matcher.start());
      PatternSyntax.appendReplacement(replacement, matcher, text);
      copied = matcher.end();
      StringFunctions.requireSize(text.length(), arguments);
    }
    return text.append(source, copied, source.length()).toString();
  }
}
