package dev.verdigris.http.statement;

import dev.verdigris.sql.lexer.Lexer;
import dev.verdigris.sql.lexer.Token;
import dev.verdigris.sql.lexer.TokenKind;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Finds the parameters of a statement whose value reaches a JSON function or operator unchanged:
/// directly, through an expression that selects one of its operands, or as a column of a subquery.
/// Columns are matched by name only.
final class JsonArguments {
  private static final Set<String> SELECTING_FUNCTIONS =
      Set.of("coalesce", "ifnull", "nullif", "iif", "if", "min", "max");

  private static final Set<TokenKind> ITEM_STARTS =
      EnumSet.of(
          TokenKind.LEFT_PAREN,
          TokenKind.COMMA,
          TokenKind.SELECT,
          TokenKind.DISTINCT,
          TokenKind.ALL);

  private static final Set<TokenKind> ITEM_ENDS =
      EnumSet.of(
          TokenKind.RIGHT_PAREN, TokenKind.COMMA, TokenKind.FROM, TokenKind.WHERE, TokenKind.UNION);

  private static final int NONE = -1;

  private final String sql;
  private final List<Token> tokens;

  /// For each token, the `(` or `CASE` that encloses it.
  private final int[] opener;

  /// For each `(` and `CASE`, the token that closes it, and the reverse.
  private final int[] partner;

  /// For each token, the index of its item in the enclosing comma-separated list.
  private final int[] item;

  private final Map<String, List<Integer>> nameUses = new HashMap<>();
  private final Map<String, Boolean> jsonColumns = new HashMap<>();

  private JsonArguments(String sql) {
    this.sql = sql;
    tokens = new Lexer(sql).tokens();
    opener = new int[tokens.size()];
    partner = new int[tokens.size()];
    item = new int[tokens.size()];
    var open = new ArrayDeque<Integer>();
    int position = 0;
    for (int i = 0; i < tokens.size(); i++) {
      TokenKind kind = kind(i);
      if (!open.isEmpty()
          && kind
              == (kind(open.getFirst()) == TokenKind.CASE
                  ? TokenKind.END
                  : TokenKind.RIGHT_PAREN)) {
        partner[i] = open.pop();
        partner[partner[i]] = i;
        position = item[partner[i]];
      }
      opener[i] = open.isEmpty() ? NONE : open.getFirst();
      item[i] = position;
      switch (kind) {
        case LEFT_PAREN, CASE -> {
          open.push(i);
          position = 0;
        }
        case SELECT -> position = 0;
        case COMMA -> position++;
        default -> {
          if (kind.isWord()) {
            nameUses.computeIfAbsent(name(i), _ -> new ArrayList<>()).add(i);
          }
        }
      }
    }
  }

  /// Returns the numbers of the parameters that `statement` uses as JSON.
  static BitSet of(Statement statement) {
    var found = new BitSet();
    String sql = statement.sql();
    if (!sql.contains("->") && !sql.toLowerCase(Locale.ROOT).contains("json")) {
      return found;
    }
    var analysis = new JsonArguments(sql);
    int highest = 0;
    for (int i = 0; i < analysis.tokens.size(); i++) {
      if (analysis.kind(i) == TokenKind.PARAMETER) {
        String text = analysis.text(i);
        int number =
            text.equals("?")
                ? highest + 1
                : text.startsWith("?")
                    ? Integer.parseInt(text.substring(1))
                    : statement.parameterIndex(text);
        highest = Math.max(highest, number);
        if (analysis.reachesJson(i, i)) {
          found.set(number);
        }
      }
    }
    return found;
  }

  /// Returns whether the value of the expression from token `first` to `last` is used as JSON.
  private boolean reachesJson(int first, int last) {
    TokenKind before = kind(first - 1);
    TokenKind after = kind(last + 1);
    int open = opener[first];
    if (after == TokenKind.ARROW || after == TokenKind.LONG_ARROW) {
      return true;
    }
    if (open == NONE || partner[open] < last) {
      return false;
    }
    if (kind(open) == TokenKind.CASE) {
      return (before == TokenKind.THEN || before == TokenKind.ELSE)
          && (after == TokenKind.WHEN || after == TokenKind.ELSE || after == TokenKind.END)
          && reachesJson(open, partner[open]);
    }
    if (!ITEM_STARTS.contains(before)) {
      return false;
    }
    if (kind(open + 1) == TokenKind.SELECT || kind(open + 1) == TokenKind.WITH) {
      int alias = after == TokenKind.AS ? last + 2 : after.isAlias() ? last + 1 : NONE;
      return (alias != NONE || ITEM_ENDS.contains(after))
          && (alias != NONE && isJsonColumn(name(alias)) || isJsonResult(open, item[first]));
    }
    if (after != TokenKind.COMMA && after != TokenKind.RIGHT_PAREN) {
      return false;
    }
    int outer = opener[open];
    if (outer != NONE && kind(outer + 1) == TokenKind.VALUES) {
      return isJsonColumn("column" + (item[first] + 1)) || isJsonResult(outer, item[first]);
    }
    if (!kind(open - 1).isWord()) {
      return reachesJson(open, partner[open]);
    }
    String function = name(open - 1);
    return function.equals("json")
        || function.equals("jsonb")
        || function.startsWith("json_")
        || function.startsWith("jsonb_")
        || function.equals("corro_json_contains")
        || SELECTING_FUNCTIONS.contains(function) && reachesJson(open - 1, partner[open]);
  }

  /// Returns whether a column of the subquery at `open` is used as JSON: as the value of a scalar
  /// subquery, or under the name that `WITH name(columns) AS` gives it.
  private boolean isJsonResult(int open, int column) {
    int as = open - 1;
    while (kind(as) == TokenKind.MATERIALIZED || kind(as) == TokenKind.NOT) {
      as--;
    }
    if (kind(as) != TokenKind.AS || kind(as - 1) != TokenKind.RIGHT_PAREN) {
      return !kind(open - 1).isWord() && reachesJson(open, partner[open]);
    }
    int name = partner[as - 1] + 1 + 2 * column;
    return name < as - 1 && isJsonColumn(name(name));
  }

  private boolean isJsonColumn(String name) {
    Boolean known = jsonColumns.putIfAbsent(name, false); // ends the recursion of `x AS x`
    if (known != null) {
      return known;
    }
    for (int use : nameUses.getOrDefault(name, List.of())) {
      if (reachesJson(kind(use - 1) == TokenKind.DOT ? use - 2 : use, use)) {
        jsonColumns.put(name, true);
        return true;
      }
    }
    return false;
  }

  private TokenKind kind(int index) {
    return index < 0 || index >= tokens.size() ? TokenKind.EOF : tokens.get(index).kind();
  }

  private String text(int index) {
    return sql.substring(tokens.get(index).start(), tokens.get(index).end());
  }

  private String name(int index) {
    String text = text(index).toLowerCase(Locale.ROOT);
    return kind(index) == TokenKind.QUOTED ? text.substring(1, text.length() - 1) : text;
  }
}
