package dev.verdigris.sql;

import dev.verdigris.sql.lexer.Lexer;
import dev.verdigris.sql.lexer.TokenKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Rewrites an `INSERT` that would let SQLite assign a row's key, so that a SQL function generates
/// the key instead.
///
/// It scans tokens without building a tree, for two reasons: it runs on every compiled `INSERT`
/// into such a table, although few omit a key, and it must handle statements longer than the
/// parser's limit. The input must be valid SQLite. A statement that supplies all its keys is
/// returned unchanged.
public final class KeylessInserts {
  /// The name of the CTE that wraps a query whose keys may be NULL. Clients cannot use this name
  /// for a table.
  private static final String ROWS_CTE = "__vg_rows";

  /// A table whose keys are generated.
  ///
  /// @param names the name of the key column, followed by its aliases
  /// @param position the 0-based position of the key among the writable columns
  /// @param columns the number of writable columns
  /// @param generator the SQL expression that generates a key
  public record Target(List<String> names, int position, int columns, String generator) {
    public Target {
      names = List.copyOf(names);
    }

    private String key() {
      return Name.of(names.getFirst()).sql();
    }

    /// Returns the key's position in a column list, or -1 if it is absent. If several aliases of
    /// the key are listed, SQLite uses the last.
    private int positionIn(List<Name> columns) {
      for (int i = columns.size() - 1; i >= 0; i--) {
        if (names.stream().anyMatch(columns.get(i)::is)) {
          return i;
        }
      }
      return -1;
    }
  }

  /// A statement that no longer lets SQLite assign a key.
  ///
  /// @param sql the original text if no change was needed
  /// @param parameters the numbers of the parameters that are used only as a key; the caller must
  ///     generate a key for each one that is NULL at execution
  public record Completed(String sql, List<Integer> parameters) {
    public Completed {
      parameters = List.copyOf(parameters);
    }
  }

  private record Edit(int start, int end, String text) {}

  private record KeyParameter(int number, Edit orGenerated) {}

  private final String sql;
  private final Function<String, @Nullable Target> targets;
  private final Lexer lexer;
  private final List<Edit> edits = new ArrayList<>();
  private final List<KeyParameter> keyParameters = new ArrayList<>();
  private final Map<Integer, Integer> parameterUses = new HashMap<>();
  private final Map<String, Integer> namedParameters = new HashMap<>();
  private int highestParameter;
  private TokenKind kind = TokenKind.EOF;

  /// The number of the most recently scanned parameter.
  private int parameter;

  /// The end offset of the previous token.
  private int previousEnd;

  private KeylessInserts(String sql, Function<String, @Nullable Target> targets) {
    this.sql = sql;
    this.targets = targets;
    this.lexer = new Lexer(sql);
  }

  /// Adds key generation to an `INSERT` or `REPLACE`, or to those inside a `CREATE TRIGGER`. The
  /// rewrite is idempotent.
  ///
  /// @param targets looks up a table by its unquoted name as written; returns null if SQLite may
  ///     assign the table's keys
  public static Completed complete(String sql, Function<String, @Nullable Target> targets) {
    return new KeylessInserts(sql, targets).complete();
  }

  private Completed complete() {
    advance();
    while (kind != TokenKind.EOF) {
      TokenKind previous = kind;
      advance();
      // Require INTO or OR, which excludes a trigger's event (INSERT ON) and the replace()
      // function.
      if (previous == TokenKind.INSERT && kind == TokenKind.OR) {
        advance();
        advance();
        insert();
      } else if ((previous == TokenKind.INSERT || previous == TokenKind.REPLACE)
          && kind == TokenKind.INTO) {
        insert();
      }
    }
    // Keys for parameters are generated before execution. If the SQL generates any key, generate
    // all of them there, so that they are in row order.
    if (edits.isEmpty()
        && keyParameters.stream().allMatch(key -> parameterUses.getOrDefault(key.number, 0) == 1)) {
      return new Completed(sql, keyParameters.stream().map(KeyParameter::number).toList());
    }
    keyParameters.forEach(key -> edits.add(key.orGenerated));
    return new Completed(edited(), List.of());
  }

  private String edited() {
    edits.sort((a, b) -> Integer.compare(a.start, b.start));
    var text = new StringBuilder(sql.length() + 32 * edits.size());
    int copied = 0;
    for (Edit edit : edits) {
      text.append(sql, copied, edit.start).append(edit.text);
      copied = edit.end;
    }
    return text.append(sql, copied, sql.length()).toString();
  }

  /// Scans from `INTO` to the end of the inserted rows.
  private void insert() {
    advance();
    Name table = name();
    if (kind == TokenKind.DOT) {
      advance();
      table = name();
    }
    Target target = targets.apply(table.text());
    if (target == null) {
      return;
    }
    if (kind == TokenKind.AS) {
      advance();
      name();
    }
    int position = target.position;
    int columns = target.columns;
    if (kind == TokenKind.LEFT_PAREN) {
      int bracket = lexer.end();
      List<Name> names = names();
      position = target.positionIn(names);
      columns = names.size();
      if (position < 0) {
        insertAt(bracket, target.key() + ", ");
      }
    }
    int rows = lexer.start();
    int editsBefore = edits.size();
    switch (kind) {
      case DEFAULT -> {
        int start = lexer.start();
        advance();
        edits.add(
            new Edit(
                start, lexer.end(), "(" + target.key() + ") VALUES (" + target.generator + ")"));
        advance();
      }
      case VALUES -> values(target.generator, position, columns);
      default -> select(rows, target.generator, position, columns);
    }
    if (position >= 0
        && edits.size() > editsBefore
        && sql.substring(rows, previousEnd).contains(target.generator)) {
      edits.subList(editsBefore, edits.size()).clear(); // the trigger has already been rewritten
    }
  }

  private List<Name> names() {
    var names = new ArrayList<Name>();
    do {
      advance();
      names.add(name());
    } while (kind == TokenKind.COMMA);
    advance();
    return names;
  }

  private void values(String generator, int position, int columns) {
    int start = lexer.start();
    int editsBefore = edits.size();
    int keysBefore = keyParameters.size();
    do {
      advance();
      tuple(generator, position);
    } while (kind == TokenKind.COMMA);
    if (kind == TokenKind.UNION || kind == TokenKind.EXCEPT || kind == TokenKind.INTERSECT) {
      edits.subList(editsBefore, edits.size()).clear();
      keyParameters.subList(keysBefore, keyParameters.size()).clear();
      select(start, generator, position, columns);
    }
  }

  /// Scans from an opening parenthesis past its matching closing one.
  private void tuple(String generator, int position) {
    if (position < 0) {
      insertAt(lexer.end(), generator + ", ");
    }
    int at = 0;
    do {
      advance();
      if (at++ == position) {
        key(generator);
      } else {
        skipValue(0);
      }
    } while (kind == TokenKind.COMMA);
    advance();
  }

  /// Scans to the comma or parenthesis that ends a value, starting `opened` parentheses deep inside
  /// it.
  private void skipValue(int opened) {
    for (int depth = opened; kind != TokenKind.EOF; advance()) {
      if (depth == 0 && (kind == TokenKind.COMMA || kind == TokenKind.RIGHT_PAREN)) {
        return;
      }
      depth += depthOf(kind);
    }
  }

  private void key(String generator) {
    int start = lexer.start();
    int number = parameter;
    TokenKind first = kind;
    advance();
    if (first == TokenKind.MINUS && (kind == TokenKind.INTEGER || kind == TokenKind.REAL)) {
      first = kind;
      advance();
    }
    boolean single = kind == TokenKind.COMMA || kind == TokenKind.RIGHT_PAREN;
    skipValue(depthOf(first));
    switch (single ? first : TokenKind.UNKNOWN) {
      case INTEGER, REAL, TEXT, BLOB -> {}
      case NULL -> edits.add(new Edit(start, previousEnd, generator));
      case PARAMETER -> keyParameters.add(new KeyParameter(number, orGenerated(start, generator)));
      default -> edits.add(orGenerated(start, generator));
    }
  }

  /// Returns an edit that wraps the value just scanned, which began at `start`, in `coalesce(value,
  /// generator)`.
  private Edit orGenerated(int start, String generator) {
    return new Edit(
        start,
        previousEnd,
        "coalesce(" + sql.substring(start, previousEnd) + ", " + generator + ")");
  }

  /// Wraps the query that begins at `start` in an outer query that generates keys in row order.
  /// Such a query rarely returns a NULL key, but that is known only at execution.
  private void select(int start, String generator, int position, int columns) {
    int end = endOfQuery();
    if (position < 0) {
      insertAt(start, "SELECT " + generator + ", * FROM (");
      insertAt(end, ") WHERE true");
      return;
    }
    List<String> names = IntStream.range(0, columns).mapToObj(i -> "c" + i).toList();
    insertAt(start, "WITH " + ROWS_CTE + "(" + String.join(", ", names) + ") AS (");
    insertAt(
        end,
        ") SELECT "
            + names.stream()
                .map(name ->
                    name.equals("c" + position)
                        ? "coalesce(" + name + ", " + generator + ")"
                        : name)
                .collect(Collectors.joining(", "))
            + " FROM "
            + ROWS_CTE
            + " WHERE true");
  }

  /// Scans to the end of a query and returns its end offset.
  private int endOfQuery() {
    int depth = 0;
    while (kind != TokenKind.EOF) {
      int end = previousEnd;
      if (depth == 0 && (kind == TokenKind.SEMICOLON || kind == TokenKind.RETURNING)) {
        return end;
      }
      TokenKind word = kind;
      depth += depthOf(word);
      advance();
      if (depth == 0 && word == TokenKind.ON && kind == TokenKind.CONFLICT) {
        advance();
        // otherwise "conflict" is a column in a join condition
        if (kind == TokenKind.DO || kind == TokenKind.LEFT_PAREN) {
          return end;
        }
      }
    }
    return previousEnd;
  }

  private static int depthOf(TokenKind kind) {
    return kind == TokenKind.LEFT_PAREN ? 1 : kind == TokenKind.RIGHT_PAREN ? -1 : 0;
  }

  private void insertAt(int index, String text) {
    edits.add(new Edit(index, index, text));
  }

  private Name name() {
    Name name = Name.read(sql.substring(lexer.start(), lexer.end()), Span.SYNTHETIC);
    advance();
    return name;
  }

  private void advance() {
    previousEnd = lexer.end();
    kind = lexer.read();
    if (kind == TokenKind.PARAMETER) {
      parameter = numberOf(sql.substring(lexer.start(), lexer.end()));
      parameterUses.merge(parameter, 1, Integer::sum);
    }
  }

  /// Numbers a parameter as SQLite does: `?` and each new name get the highest number so far plus
  /// one.
  private int numberOf(String text) {
    int number;
    if (text.equals("?")) {
      number = highestParameter + 1;
    } else if (text.startsWith("?")) {
      number = Integer.parseInt(text.substring(1));
    } else {
      number = namedParameters.computeIfAbsent(text, _ -> highestParameter + 1);
    }
    highestParameter = Math.max(highestParameter, number);
    return number;
  }
}
