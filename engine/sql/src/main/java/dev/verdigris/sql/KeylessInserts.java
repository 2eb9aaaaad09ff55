package dev.verdigris.sql;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the rows whose key an `INSERT` leaves to SQLite, and has a function of SQL pick it.
///
/// Reads tokens and builds no tree: it looks at every `INSERT` into such a table that is compiled,
/// of which few leave a key out, and at statements longer than [Sql] reads. They must be ones that
/// SQLite could compile. What gives all keys stays as it is, to the letter.
public final class KeylessInserts {
  /// What stands for the rows of a query whose keys may be NULL. No client's table is called so.
  private static final String ROWS = "__vg_rows";

  /// A table whose keys are to be picked.
  ///
  /// @param names the key column, and by what else SQL may call it
  /// @param position its place among the columns that can be written, from 0
  /// @param columns how many those are
  /// @param pick what gives a key, in SQL
  public record Target(List<String> names, int position, int columns, String pick) {
    public Target {
      names = List.copyOf(names);
    }

    private String key() {
      return Name.of(names.getFirst()).sql();
    }

    /// Where the key is among the columns that are named; -1 if it is not. SQLite takes the
    /// last of several names for it.
    private int positionIn(List<Name> columns) {
      for (int i = columns.size() - 1; i >= 0; i--) {
        if (names.stream().anyMatch(columns.get(i)::is)) {
          return i;
        }
      }
      return -1;
    }
  }

  /// A statement that leaves no key to SQLite.
  ///
  /// @param sql the text that was given if there was nothing to change
  /// @param parameters by number, those that are a key and nothing else: whoever runs the
  ///     statement picks one for each that is NULL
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

  /// The number of the parameter that was read last.
  private int parameter;

  /// Where the token before this one ends.
  private int endBefore;

  private KeylessInserts(String sql, Function<String, @Nullable Target> targets) {
    this.sql = sql;
    this.targets = targets;
    this.lexer = new Lexer(sql);
  }

  /// Completes an `INSERT` or `REPLACE`, or those in a `CREATE TRIGGER`. One that is complete
  /// stays as it is.
  ///
  /// @param targets by the name of a table, as it is written there but without quotes; null for
  ///     tables whose keys SQLite may pick
  public static Completed complete(String sql, Function<String, @Nullable Target> targets) {
    return new KeylessInserts(sql, targets).complete();
  }

  private Completed complete() {
    advance();
    while (kind != Kind.EOF) {
      Kind before = kind;
      advance();
      // The event of a trigger is followed by ON, the function replace() by a bracket.
      if (before == Kind.INSERT && kind == Kind.OR) {
        advance();
        advance();
        insert();
      } else if ((before == Kind.INSERT || before == Kind.REPLACE) && kind == Kind.INTO) {
        insert();
      }
    }
    // Parameters get their keys before all others, and the rows are to have theirs in order.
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

  /// Reads on from `INTO` to the end of the rows.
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
      edits.subList(editsBefore, edits.size()).clear(); // a trigger that is complete already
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

  /// Reads on from a bracket to behind the one that closes it.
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

  /// Reads on to the comma or bracket behind a value, from so many brackets deep in it.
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

  /// For the value that began there and was read to its end.
  private Edit orPicked(int start, String pick) {
    return new Edit(
        start, endBefore, "coalesce(" + sql.substring(start, endBefore) + ", " + pick + ")");
  }

  /// Puts the query that begins at `start` into another one, so that keys are picked in the order
  /// of its rows. Whoever inserts from a query mostly has NULL in no key, but only rows can tell.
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

  /// Reads on to what stands behind a query.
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
        if (kind == Kind.DO || kind == Kind.LEFT_PAREN) { // else a column of a join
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

  /// As SQLite numbers them: `?` is one more than the highest before, and so is a new name.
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
