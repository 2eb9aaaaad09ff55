package dev.verdigris.discovery.consulapi.json;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.verdigris.discovery.consulapi.json.FilterLexer.Kind;
import dev.verdigris.discovery.consulapi.json.FilterLexer.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;

/// Compiles an expression of Consul's filter language to a predicate.
///
/// ```
/// or         = and {"or" and}
/// and        = unary {"and" unary}
/// unary      = "not" unary | "(" or ")" | comparison
/// comparison = value ["not"] "in" selector
///            | selector ("==" | "!=" | ["not"] "contains" | ["not"] "matches") value
///            | selector "is" ["not"] "empty"
/// ```
public final class Filter<T> {
  static final int LENGTH_MAX = 4096;

  /// The limit on nested parentheses and `not`.
  static final int DEPTH_MAX = 32;

  static final int PATTERN_LENGTH_MAX = 256;

  /// The limit on the compiled size of all regular expressions in a filter. Matching takes time in
  /// proportion to this size and to the length of the input.
  static final int PATTERN_INSTRUCTIONS_MAX = 1000;

  private static final java.util.regex.Pattern REPETITION =
      java.util.regex.Pattern.compile("(?s)(.)(?=\\{(?:\\d+,)?(\\d+),?})");

  private final JsonType<T> type;
  private final List<Token> tokens;
  private int next;
  private int patternInstructions;

  private Filter(JsonType<T> type, List<Token> tokens) {
    this.type = type;
    this.tokens = tokens;
  }

  /// Returns a thread-safe predicate that never throws.
  public static <T> Predicate<T> compile(String expression, JsonType<T> type)
      throws FilterException {
    if (expression.length() > LENGTH_MAX) {
      throw new FilterException(
          "it has " + expression.length() + " characters, and the limit is " + LENGTH_MAX);
    }
    var filter = new Filter<>(type, FilterLexer.tokenize(expression));
    Predicate<T> predicate = filter.or(0);
    if (filter.peek().kind() != Kind.END) {
      throw filter.expected("and, or, or the end of the filter");
    }
    return predicate;
  }

  private Predicate<T> or(int depth) throws FilterException {
    var terms = new ArrayList<Predicate<T>>();
    do {
      terms.add(and(depth));
    } while (accept("or"));
    return terms.size() == 1
        ? terms.getFirst()
        : value -> terms.stream().anyMatch(term -> term.test(value));
  }

  private Predicate<T> and(int depth) throws FilterException {
    var terms = new ArrayList<Predicate<T>>();
    do {
      terms.add(unary(depth));
    } while (accept("and"));
    return terms.size() == 1
        ? terms.getFirst()
        : value -> terms.stream().allMatch(term -> term.test(value));
  }

  private Predicate<T> unary(int depth) throws FilterException {
    if (depth > DEPTH_MAX) {
      throw new FilterException("it is nested more than " + DEPTH_MAX + " levels deep");
    }
    if (accept("not")) {
      return unary(depth + 1).negate();
    }
    if (accept("(")) {
      Predicate<T> inner = or(depth + 1);
      expect(")");
      return inner;
    }
    return type.compile(comparison(), 0);
  }

  private Comparison comparison() throws FilterException {
    if (isAt(1, "in") || (isAt(1, "not") && isAt(2, "in"))) {
      var contains = new Comparison.Contains(value());
      boolean isNegated = accept("not");
      expect("in");
      return new Comparison(selector(), contains, isNegated);
    }
    List<String> selector = selector();
    boolean isUnequal = accept("!=");
    if (isUnequal || accept("==")) {
      return new Comparison(selector, new Comparison.Equals(value()), isUnequal);
    }
    boolean isEmptiness = accept("is");
    boolean isNegated = accept("not");
    if (isEmptiness) {
      expect("empty");
      return new Comparison(selector, new Comparison.IsEmpty(), isNegated);
    }
    if (accept("contains")) {
      return new Comparison(selector, new Comparison.Contains(value()), isNegated);
    }
    if (accept("matches")) {
      return new Comparison(selector, new Comparison.Matches(pattern(value())), isNegated);
    }
    throw expected("==, !=, in, contains, matches or is empty");
  }

  private List<String> selector() throws FilterException {
    var segments = new ArrayList<>(names(0));
    while (accept("[")) {
      if (peek().kind() != Kind.STRING) {
        throw expected("a quoted key");
      }
      segments.add(value());
      expect("]");
      if (peek().kind() == Kind.WORD && peek().text().startsWith(".")) {
        segments.addAll(names(1));
      }
    }
    return List.copyOf(segments);
  }

  /// Reads the names in the next token, after its first `skipped` characters.
  private List<String> names(int skipped) throws FilterException {
    List<String> names = List.of(peek().text().substring(skipped).split("\\.", -1));
    if (peek().kind() != Kind.WORD || names.contains("")) {
      throw expected("a selector");
    }
    next++;
    return names;
  }

  private String value() throws FilterException {
    if (peek().kind() != Kind.WORD && peek().kind() != Kind.STRING) {
      throw expected("a value");
    }
    return tokens.get(next++).text();
  }

  private Pattern pattern(String source) throws FilterException {
    if (source.length() > PATTERN_LENGTH_MAX) {
      throw new FilterException(
          "a regular expression has "
              + source.length()
              + " characters, and the limit is "
              + PATTERN_LENGTH_MAX);
    }
    if (repetitionBound(source) <= PATTERN_INSTRUCTIONS_MAX) {
      try {
        Pattern pattern = Pattern.compile(source);
        patternInstructions += pattern.programSize();
        if (patternInstructions <= PATTERN_INSTRUCTIONS_MAX) {
          return pattern;
        }
      } catch (PatternSyntaxException invalid) {
        throw new FilterException(
            "the regular expression `" + source + "` is invalid: " + invalid.getDescription());
      }
    }
    throw new FilterException(
        "the regular expression `" + source + "` is too complex; use smaller repetition counts");
  }

  /// Returns an upper bound on how often compilation copies any part of a regular expression. RE2/J
  /// expands nested counts such as `(a{1000}){1000}` without a limit.
  private static double repetitionBound(String source) {
    double groups = 1;
    double atoms = 1;
    Matcher repetition = REPETITION.matcher(source);
    while (repetition.find()) {
      double count = Math.max(1, Double.parseDouble(repetition.group(2)));
      // An empty \Q\E lets a count apply to the repetition in front of it, as a group does.
      if (")E".contains(repetition.group(1))) {
        groups *= count;
      } else {
        atoms = Math.max(atoms, count);
      }
    }
    return groups * atoms;
  }

  private Token peek() {
    return tokens.get(next);
  }

  private boolean isAt(int distance, String text) {
    Token token = tokens.get(Math.min(next + distance, tokens.size() - 1));
    return token.kind() != Kind.STRING && token.text().equals(text);
  }

  private boolean accept(String text) {
    boolean found = isAt(0, text);
    if (found) {
      next++;
    }
    return found;
  }

  private void expect(String text) throws FilterException {
    if (!accept(text)) {
      throw expected(text);
    }
  }

  private FilterException expected(String what) {
    Token found = peek();
    return new FilterException(
        "expected "
            + what
            + " at position "
            + found.position()
            + ", but found "
            + (found.kind() == Kind.END ? "the end of the filter" : "\"" + found.text() + "\""));
  }
}
