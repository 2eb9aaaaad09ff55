package dev.verdigris.live;

import dev.verdigris.live.QueryCompiler.Compiled;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sql.lexer.Lexer;
import dev.verdigris.sql.lexer.TokenKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Spares the compilation of a query that differs from an earlier one only in its routing values.
/// Confined to one thread, and valid for one schema.
///
/// The cache knows nothing about planning, and learns by comparison. If two queries differ only in
/// some literals and have the same plan and columns, the plan does not contain those literals. If
/// each of them also equals one routing value in both queries, it may vary from then on.
final class CompiledQueryCache {
  /// At this number of entries, the cache is cleared.
  private static final int ENTRIES_MAX = 32;

  /// Longer queries are not cached.
  private static final int SQL_CHARS_MAX = 4_096;

  /// Integers with more digits may be too large for a routing value.
  private static final int INTEGER_DIGITS_MAX = 15;

  /// A query's text, divided at its strings and small integers.
  ///
  /// @param pattern the text around the literals, and the kind of each
  private record Text(List<Object> pattern, List<SqlValue> literals) {}

  /// @param routingIndexes for each literal that may vary, the index of its routing value
  private record Entry(
      List<SqlValue> literals, Compiled compiled, Map<Integer, Integer> routingIndexes) {}

  private final Map<List<Object>, Entry> entries = new HashMap<>();

  /// Returns what compiling `sql` would return, or null if that is not known.
  @Nullable Compiled find(String sql) {
    if (sql.length() > SQL_CHARS_MAX) {
      return null;
    }
    Text text = split(sql);
    Entry entry = entries.get(text.pattern());
    if (entry == null) {
      return null;
    }
    Compiled known = entry.compiled();
    var routingValues = new ArrayList<>(known.routingValues());
    for (int i = 0; i < text.literals().size(); i++) {
      SqlValue literal = text.literals().get(i);
      Integer index = entry.routingIndexes().get(i);
      if (index != null) {
        routingValues.set(index, literal);
      } else if (!literal.equals(entry.literals().get(i))) {
        return null;
      }
    }
    return new Compiled(known.columns(), known.plan(), routingValues, known.schemaVersion());
  }

  void add(String sql, Compiled compiled) {
    if (sql.length() > SQL_CHARS_MAX || compiled.routingValues().isEmpty()) {
      return;
    }
    Text text = split(sql);
    Entry earlier = entries.get(text.pattern());
    if (earlier == null && entries.size() >= ENTRIES_MAX) {
      entries.clear();
    }
    Map<Integer, Integer> routingIndexes =
        earlier == null ? Map.of() : learn(earlier, text.literals(), compiled);
    entries.put(text.pattern(), new Entry(text.literals(), compiled, routingIndexes));
  }

  void clear() {
    entries.clear();
  }

  /// Returns the literals that may vary, or none if any difference between the queries is unexplained.
  private static Map<Integer, Integer> learn(
      Entry earlier, List<SqlValue> literals, Compiled compiled) {
    Compiled known = earlier.compiled();
    if (!known.plan().equals(compiled.plan())
        || !Arrays.equals(known.columns(), compiled.columns())) {
      return Map.of();
    }
    List<List<SqlValue>> literalPairs = pairs(earlier.literals(), literals);
    List<List<SqlValue>> routingPairs = pairs(known.routingValues(), compiled.routingValues());
    var routingIndexes = new HashMap<>(earlier.routingIndexes());
    for (int i = 0; i < literalPairs.size(); i++) {
      List<SqlValue> pair = literalPairs.get(i);
      if (differs(pair)) {
        if (!occursOnce(pair, literalPairs) || !occursOnce(pair, routingPairs)) {
          return Map.of();
        }
        routingIndexes.put(i, routingPairs.indexOf(pair));
      }
    }
    boolean isExplained =
        routingPairs.stream().filter(CompiledQueryCache::differs).allMatch(literalPairs::contains);
    return isExplained ? routingIndexes : Map.of();
  }

  private static List<List<SqlValue>> pairs(List<SqlValue> first, List<SqlValue> second) {
    var pairs = new ArrayList<List<SqlValue>>();
    for (int i = 0; i < first.size(); i++) {
      pairs.add(List.of(first.get(i), second.get(i)));
    }
    return pairs;
  }

  private static boolean differs(List<SqlValue> pair) {
    return !pair.getFirst().equals(pair.getLast());
  }

  private static boolean occursOnce(List<SqlValue> pair, List<List<SqlValue>> pairs) {
    return pairs.contains(pair) && pairs.indexOf(pair) == pairs.lastIndexOf(pair);
  }

  private static Text split(String sql) {
    var pattern = new ArrayList<Object>();
    var literals = new ArrayList<SqlValue>();
    var lexer = new Lexer(sql);
    int copied = 0;
    for (TokenKind kind = lexer.read(); kind != TokenKind.EOF; kind = lexer.read()) {
      SqlValue value =
          kind == TokenKind.TEXT || kind == TokenKind.INTEGER
              ? valueOf(kind, sql.substring(lexer.start(), lexer.end()))
              : null;
      if (value != null) {
        pattern.add(sql.substring(copied, lexer.start()));
        pattern.add(kind);
        literals.add(value);
        copied = lexer.end();
      }
    }
    pattern.add(sql.substring(copied));
    return new Text(pattern, literals);
  }

  /// Returns null for an integer that is large, or has another spelling than its usual one. Equal
  /// values then have equal text, which may be the name of a column.
  private static @Nullable SqlValue valueOf(TokenKind kind, String token) {
    if (kind == TokenKind.TEXT) {
      return SqlValue.of(token.substring(1, token.length() - 1).replace("''", "'"));
    }
    boolean isPlain =
        token.length() <= INTEGER_DIGITS_MAX && (token.length() == 1 || token.charAt(0) != '0');
    for (int i = 0; isPlain && i < token.length(); i++) {
      isPlain = Lexer.isDigit(token.charAt(i));
    }
    return isPlain ? SqlValue.of(Long.parseLong(token)) : null;
  }
}
