package dev.verdigris.sql;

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
/// It scans tokens without building a tree, for two reasons: it runs on every compiled `INSERT` into
/// such a table, although few omit a key, and it must handle statements longer than the parser's
/// limit. The input must be valid SQLite. A statement that supplies all its keys is returned
/// unchanged.
public final class KeylessInserts {
  /// The name of the CTE that wraps a query whose keys may be NULL. Clients cannot use this name for
  /// a table.
  private static final String ROWS = "__vg_rows";

  /// A table whose keys are generated.
  ///
  ///
  /// @param names the name of the key column, followed by its aliases
  /// @param position the 0-based position of the key among the writable columns
  /// @param columns the number of writable columns
  /// @param generator the SQL expression that generates a key
  public record Target(List<String> names, int position, int columns, String pick) {
    public Target {
      names = List.copyOf(names);
    }

    private String key() {
      return Name.of(names.getFirst()).sql();
    }

    /// Returns the key's position in a column list, or -1 if it is absent. If several aliases of the
    /// key are listed, SQLite uses the last.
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

  private record KeyParameter(int number, Edit orPicked) {}

  private final String sql;
  private final Function<String, @Nullable Target> targets;
  private final Lexer lexer;
  private final List<Edit> edits = new ArrayList<>();
  private final List<KeyParameter> keyParameters = new ArrayList<>();
  private final Map<Integer, Integer> uses = new HashMap<>();
  private final Map<String, Integer> named = new HashMap<>();
  private int highestParameter;
  private Kind kind = Kind.EOF;

  /// The number of the most recently scanned parameter.
  private int parameter;

  /// The end offset of the previous token.
  private int endBefore;

  private KeylessInserts(String sql, Function<String, @Nullable Target> targets) {
    this.sql = sql;
    this.targets = targets;
    this.lexer = new Lexer(sql);
  }

  /// Adds key generation to an `INSERT` or `REPLACE`, or to those inside a `CREATE TRIGGER`. The
  /// rewrite is idempotent.
  ///
  ///
  /// @param targets looks up a table by its unquoted name as written; returns null if SQLite may
  ///     assign the table's keys
  public static Completed complete(String sql, Function<String, @Nullable Target> targets) {
    return new KeylessInserts(sql, targets).complete();
  }

  private Completed complete() {
    advance();
    while (kind != Kind.EOF) {
      Kind before = kind;
      advance();
      // Require INTO or OR, which excludes a trigger's event (INSERT ON) and the replace()
      // function.
      if (before == Kind.INSERT && kind == Kind.OR) {
        advance();
        advance();
        insert();
      } else if ((before == Kind.INSERT || before == Kind.REPLACE) && kind == Kind.INTO) {
        insert();
      }
    }
    // Keys for parameters are generated before execution. If the SQL generates any key, generate
    // all
    // of them there, so that they are in row order.
    if (edits.isEmpty()
        && keyParameters.stream().allMatch(key -> uses.getOrDefault(key.number, 0) == 1)) {
      return new Completed(sql, keyParameters.stream().map(KeyParameter::number).toList());
    }
    keyParameters.forEach(key -> edits.add(key.orPicked));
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
    if (kind == Kind.DOT) {
      advance();
      table = name();
    }
    Target target = targets.apply(table.text());
    if (target == null) {
      return;
    }
    if (kind == Kind.AS) {
      advance();
      name();
    }
    int position = target.position;
    int columns = target.columns;
    if (kind == Kind.LEFT_PAREN) {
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
            new Edit(start, lexer.end(), "(" + target.key() + ") VALUES (" + target.pick + ")"));
        advance();
      }
      case VALUES -> values(target.pick, position, columns);
      default -> select(rows, target.pick, position, columns);
    }
    if (position >= 0
        && edits.size() > editsBefore
        && sql.substring(rows, endBefore).contains(target.pick)) {
      edits.subList(editsBefore, edits.size()).clear(); // the trigger has already been rewritten
    }
  }

  private List<Name> names() {
    var names = new ArrayList<Name>();
    do {
      advance();
      names.add(name());
    } while (kind == Kind.COMMA);
    advance();
    return names;
  }

  private void values(String pick, int position, int columns) {
    int start = lexer.start();
    int editsBefore = edits.size();
    int keysBefore = keyParameters.size();
    do {
      advance();
      tuple(pick, position);
    } while (kind == Kind.COMMA);
    if (kind == Kind.UNION || kind == Kind.EXCEPT || kind == Kind.INTERSECT) {
      edits.subList(editsBefore, edits.size()).clear();
      keyParameters.subList(keysBefore, keyParameters.size()).clear();
      select(start, pick, position, columns);
    }
  }

  /// Scans from an opening parenthesis past its matching closing one.
  private void tuple(String pick, int position) {
    if (position < 0) {
      insertAt(lexer.end(), pick + ", ");
    }
    int at = 0;
    do {
      advance();
      if (at++ == position) {
        key(pick);
      } else {
        skipValue(0);
      }
    } while (kind == Kind.COMMA);
    advance();
  }

  /// Scans to the comma or parenthesis that ends a value, starting `opened` parentheses deep inside
  /// it.
  private void skipValue(int opened) {
    for (int depth = opened; kind != Kind.EOF; advance()) {
      if (depth == 0 && (kind == Kind.COMMA || kind == Kind.RIGHT_PAREN)) {
        return;
      }
      depth += depthOf(kind);
    }
  }

  private void key(String pick) {
    int start = lexer.start();
    int number = parameter;
    Kind first = kind;
    advance();
    if (first == Kind.MINUS && (kind == Kind.INTEGER || kind == Kind.REAL)) {
      first = kind;
      advance();
    }
    boolean single = kind == Kind.COMMA || kind == Kind.RIGHT_PAREN;
    skipValue(depthOf(first));
    switch (single ? first : Kind.UNKNOWN) {
      case INTEGER, REAL, TEXT, BLOB -> {}
      case NULL -> edits.add(new Edit(start, endBefore, pick));
      case PARAMETER -> keyParameters.add(new KeyParameter(number, orPicked(start, pick)));
      default -> edits.add(orPicked(start, pick));
    }
  }

  /// Returns an edit that wraps the value just scanned, which began at `start`, in `coalesce(value,
  /// generator)`.
  private Edit orPicked(int start, String pick) {
    return new Edit(
        start, endBefore, "coalesce(" + sql.substring(start, endBefore) + ", " + pick + ")");
  }

  /// Wraps the query that begins at `start` in an outer query that generates keys in row order. Such
  /// a query rarely returns a NULL key, but that is known only at execution.
  private void select(int start, String pick, int position, int columns) {
    int end = endOfQuery();
    if (position < 0) {
      insertAt(start, "SELECT " + pick + ", * FROM (");
      insertAt(end, ") WHERE true");
      return;
    }
    List<String> names = IntStream.range(0, columns).mapToObj(i -> "c" + i).toList();
    insertAt(start, "WITH " + ROWS + "(" + String.join(", ", names) + ") AS (");
    insertAt(
        end,
        ") SELECT "
            + names.stream()
                .map(
                    name ->
                        name.equals("c" + position) ? "coalesce(" + name + ", " + pick + ")" : name)
                .collect(Collectors.joining(", "))
            + " FROM "
            + ROWS
            + " WHERE true");
  }

  /// Scans to the end of a query and returns its end offset.
  private int endOfQuery() {
    int depth = 0;
    while (kind != Kind.EOF) {
      int end = endBefore;
      if (depth == 0 && (kind == Kind.SEMICOLON || kind == Kind.RETURNING)) {
        return end;
      }
      Kind word = kind;
      depth += depthOf(word);
      advance();
      if (depth == 0 && word == Kind.ON && kind == Kind.CONFLICT) {
        advance();
        // otherwise "conflict" is a column in a join condition
        if (kind == Kind.DO || kind == Kind.LEFT_PAREN) {
          return end;
        }
      }
    }
    return endBefore;
  }

  private static int depthOf(Kind kind) {
    return kind == Kind.LEFT_PAREN ? 1 : kind == Kind.RIGHT_PAREN ? -1 : 0;
  }

  private void insertAt(int index, String text) {
    edits.add(new Edit(index, index, text));
  }

  private Name name() {
    Name name = Name.read(sql.substring(lexer.start(), lexer.end()), Span.MADE);
    advance();
    return name;
  }

  private void advance() {
    endBefore = lexer.end();
    kind = lexer.read();
    if (kind == Kind.PARAMETER) {
      parameter = numberOf(sql.substring(lexer.start(), lexer.end()));
      uses.merge(parameter, 1, Integer::sum);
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
      number = named.computeIfAbsent(text, _ -> highestParameter + 1);
    }
    highestParameter = Math.max(highestParameter, number);
    return number;
  }
}
