package dev.verdigris.live.plan;

import dev.verdigris.live.plan.RandomSchema.Kind;
import dev.verdigris.live.plan.RandomSchema.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/// Generates queries over a [RandomSchema] that each have exactly one correct result.
///
/// The queries avoid behaviour that SQLite leaves unspecified. A `LIMIT` follows an `ORDER BY` on
/// all columns, and order-dependent aggregates get an explicit order. Grouping, set operations,
/// `min` and `max` use only values that are identical if they are equal ([#exact]).
final class RandomQuery {
  /// An expression in the query being generated.
  record Value(String sql, Kind kind) {}

  /// A generated query. Its columns are named `c0`, `c1`, ...
  private record Query(String sql, List<Kind> columns) {}

  /// A generated `FROM` clause and the columns that it provides.
  private record From(String sql, List<Value> columns) {}

  private final RandomSchema schema;
  private final Random random;
  private int aliases;

  private RandomQuery(RandomSchema schema, Random random) {
    this.schema = schema;
    this.random = random;
  }

  static String generate(RandomSchema schema, Random random) {
    return new RandomQuery(schema, random).top();
  }

  private String top() {
    return switch (random.nextInt(40)) {
      case 0, 1, 2 -> with();
      case 3 -> recursive();
      case 4, 5 -> star();
      case 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16 -> plain(List.of(), true).sql();
      default -> query(List.of(), 0).sql();
    };
  }

  /// Generates any kind of query except one with a `WITH` clause.
  private Query query(List<Value> outer, int depth) {
    return switch (random.nextInt(16)) {
      case 0, 1 -> aggregate(outer);
      case 2, 3, 4 -> grouped(outer);
      case 5, 6 -> distinct(outer);
      case 7, 8 -> depth > 0 ? plain(outer, false) : compound(outer);
      case 9, 10 -> limited(outer);
      case 11 -> windowed(outer);
      default -> plain(outer, depth == 0);
    };
  }

  private String star() {
    From from = from(2);
    return "SELECT * FROM " + from.sql() + where(from.columns(), List.of());
  }

  /// @param raw whether columns may be selected without [#exact]
  private Query plain(List<Value> outer, boolean raw) {
    From from = from(3);
    List<Value> values = values(from.columns(), outer, raw);
    return new Query(
        select("SELECT ", values) + " FROM " + from.sql() + where(from.columns(), outer),
        types(values));
  }

  private Query aggregate(List<Value> outer) {
    From from = from(2);
    List<Value> values = times(1 + random.nextInt(2), () -> aggregateOf(from.columns()));
    return new Query(
        select("SELECT ", values) + " FROM " + from.sql() + where(from.columns(), outer),
        types(values));
  }

  private Query grouped(List<Value> outer) {
    From from = from(2);
    List<Value> keys = times(1 + random.nextInt(2), () -> exact(pick(from.columns())));
    var values = new ArrayList<>(keys);
    values.addAll(times(random.nextInt(3), () -> aggregateOf(from.columns())));
    if (random.nextInt(5) == 0) {
      values.removeFirst();
      values.add(aggregateOf(from.columns()));
    }
    String having = random.nextInt(4) == 0 ? " HAVING count(*) > 1" : "";
    return new Query(
        select("SELECT ", values)
            + " FROM "
            + from.sql()
            + where(from.columns(), outer)
            + " GROUP BY "
            + String.join(", ", keys.stream().map(Value::sql).toList())
            + having,
        types(values));
  }

  private Query distinct(List<Value> outer) {
    From from = from(2);
    List<Value> values = values(from.columns(), outer, false);
    return new Query(
        select("SELECT DISTINCT ", values) + " FROM " + from.sql() + where(from.columns(), outer),
        types(values));
  }

  private Query compound(List<Value> outer) {
    From first = from(1);
    List<Value> values = values(first.columns(), outer, false);
    var sql =
        new StringBuilder(select("SELECT ", values))
            .append(" FROM ")
            .append(first.sql())
            .append(where(first.columns(), outer));
    for (int more = 1 + random.nextInt(2); more > 0; more--) {
      From from = from(1);
      List<Value> same = values.stream().map(value -> ofKind(value.kind(), from)).toList();
      sql.append(
              List.of(" UNION ", " UNION ALL ", " EXCEPT ", " INTERSECT ").get(random.nextInt(4)))
          .append(select("SELECT ", same))
          .append(" FROM ")
          .append(from.sql())
          .append(where(from.columns(), outer));
    }
    return new Query(sql.toString(), types(values));
  }

  private Query limited(List<Value> outer) {
    From from = from(2);
    List<Value> values = values(from.columns(), outer, false);
    String order =
        String.join(
            ", ",
            IntStream.rangeClosed(1, values.size())
                .mapToObj(i -> i + (random.nextBoolean() ? " DESC" : ""))
                .toList());
    String offset = random.nextInt(3) == 0 ? " OFFSET " + random.nextInt(3) : "";
    return new Query(
        select("SELECT ", values)
            + " FROM "
            + from.sql()
            + where(from.columns(), outer)
            + " ORDER BY "
            + order
            + " LIMIT "
            + (1 + random.nextInt(4))
            + offset,
        types(values));
  }

  private Query windowed(List<Value> outer) {
    From from = from(2);
    List<Value> values = new ArrayList<>(values(from.columns(), outer, false));
    String order = String.join(", ", values.stream().map(Value::sql).toList());
    values.add(
        switch (random.nextInt(4)) {
          case 0 -> new Value("row_number() OVER (ORDER BY " + order + ")", Kind.INTEGER);
          case 1 ->
              new Value(
                  "count(*) OVER (PARTITION BY " + values.getFirst().sql() + ")", Kind.INTEGER);
          case 2 ->
              new Value(
                  "rank() OVER (ORDER BY " + values.getFirst().sql() + " DESC)", Kind.INTEGER);
          default -> new Value("count(*) OVER (ORDER BY " + order + ")", Kind.INTEGER);
        });
    return new Query(
        select("SELECT ", values) + " FROM " + from.sql() + where(from.columns(), outer),
        types(values));
  }

  private String with() {
    Query common = query(List.of(), 1);
    String name = "w" + aliases++;
    From from = new From(name, columnsOf(name, common.columns()));
    if (random.nextBoolean()) {
      from = join(from);
    }
    List<Value> values = values(from.columns(), List.of(), true);
    return "WITH "
        + name
        + " AS ("
        + common.sql()
        + ") "
        + select("SELECT ", values)
        + " FROM "
        + from.sql()
        + where(from.columns(), List.of());
  }

  /// Generates a recursive query for the rows that are reachable in a few steps.
  private String recursive() {
    Table table = pick(schema.tables());
    if (table.columns().size() < 4 || random.nextInt(4) == 0) {
      return "WITH RECURSIVE w(x) AS (SELECT 0 UNION ALL SELECT x + 1 FROM w WHERE x < 4) "
          + "SELECT x, (SELECT count(*) FROM "
          + table.name()
          + " b WHERE b.id = x) FROM w";
    }
    return "WITH RECURSIVE w(x, depth) AS (SELECT n, 0 FROM "
        + table.name()
        + " WHERE n > 1 "
        + "UNION SELECT b.n, depth + 1 FROM w JOIN "
        + table.name()
        + " b ON b.id = w.x WHERE depth < 3) SELECT x, depth FROM w";
  }

  // FROM clauses.

  private From from(int sourcesMax) {
    From from = source();
    for (int more = random.nextInt(sourcesMax); more > 0; more--) {
      from = join(from);
    }
    return from;
  }

  private From source() {
    String alias = "a" + aliases++;
    if (aliases < 6 && random.nextInt(9) == 0) {
      Query query = random.nextInt(4) == 0 ? query(List.of(), 1) : plain(List.of(), false);
      return new From("(" + query.sql() + ") " + alias, columnsOf(alias, query.columns()));
    }
    Table table = pick(schema.tables());
    String name =
        random.nextInt(8) == 0
            ? '"' + table.name().toUpperCase(java.util.Locale.ROOT) + '"'
            : table.name();
    return new From(
        name + (random.nextBoolean() ? " AS " : " ") + alias,
        table.columns().stream()
            .map(column -> new Value(alias + "." + column.name(), column.kind()))
            .toList());
  }

  private From join(From left) {
    List<Value> arrays = left.columns().stream().filter(c -> c.kind() == Kind.JSON).toList();
    if (!arrays.isEmpty() && random.nextInt(3) == 0) {
      String alias = "a" + aliases++;
      return new From(
          left.sql()
              + (random.nextBoolean() ? ", " : " JOIN ")
              + "json_each("
              + pick(arrays).sql()
              + ") "
              + alias,
          plus(
              left.columns(),
              List.of(
                  new Value(alias + ".value", Kind.ANY), new Value(alias + ".key", Kind.INTEGER))));
    }
    From right = source();
    List<Value> all = plus(left.columns(), right.columns());
    int kind = random.nextInt(20);
    if (kind < 2) {
      return new From(left.sql() + (kind == 0 ? ", " : " CROSS JOIN ") + right.sql(), all);
    }
    String verb =
        kind < 9
            ? " JOIN "
            : kind < 16 ? " LEFT JOIN " : kind < 18 ? " RIGHT JOIN " : " FULL JOIN ";
    boolean shared =
        ids(left) == 1
            && ids(right) == 1
            && !left.sql().contains("json_each")
            && random.nextInt(8) == 0;
    return new From(
        left.sql() + verb + right.sql() + (shared ? " USING (id)" : " ON " + on(left, right, all)),
        all);
  }

  private static long ids(From from) {
    return from.columns().stream().filter(column -> column.sql().endsWith(".id")).count();
  }

  private String on(From left, From right, List<Value> all) {
    String equal = equality(left.columns(), right.columns());
    if (random.nextInt(12) == 0) {
      equal = equal.replace(" = ", " < ");
    }
    return random.nextInt(4) == 0 ? equal + " AND " + condition(all, List.of(), 1) : equal;
  }

  /// Generates an equality between two columns, of the same kind if possible.
  private String equality(List<Value> some, List<Value> others) {
    List<String> pairs =
        some.stream()
            .flatMap(one ->
                others.stream()
                    .filter(other -> other.kind() == one.kind())
                    .map(other -> one.sql() + " = " + other.sql()))
            .toList();
    return pairs.isEmpty() ? pick(some).sql() + " = " + pick(others).sql() : pick(pairs);
  }

  // Conditions.

  private String where(List<Value> columns, List<Value> outer) {
    var conditions = new ArrayList<String>();
    if (!outer.isEmpty()) {
      conditions.add(equality(columns, outer));
    }
    if (random.nextInt(6) == 0) {
      Value column = pick(columns);
      conditions.add(column.sql() + " = " + literal(column.kind()));
    }
    for (int more = random.nextInt(5) - 2; more > 0; more--) {
      conditions.add(condition(columns, outer, 0));
    }
    return conditions.isEmpty() ? "" : " WHERE " + String.join(" AND ", conditions);
  }

  private String condition(List<Value> columns, List<Value> outer, int depth) {
    Value column = pick(columns);
    int kind = random.nextInt(depth > 1 || !outer.isEmpty() ? 9 : 15);
    return switch (kind) {
      case 0, 1 ->
          column.sql()
              + pick(List.of(" = ", " < ", " >= ", " <> ", " IS "))
              + literal(column.kind());
      case 2 -> column.sql() + " IS NULL";
      case 3 -> column.sql() + " IS NOT NULL";
      case 4 ->
          column.sql() + " IN (" + literal(column.kind()) + ", " + literal(column.kind()) + ")";
      case 5 ->
          column.sql() + " BETWEEN " + literal(column.kind()) + " AND " + literal(column.kind());
      case 6 -> column.sql() + " = " + pick(columns).sql();
      case 7 ->
          "("
              + condition(columns, outer, depth + 1)
              + " OR "
              + condition(columns, outer, depth + 1)
              + ")";
      case 8 -> "NOT (" + condition(columns, outer, depth + 1) + ")";
      case 9, 10 -> (random.nextBoolean() ? "EXISTS (" : "NOT EXISTS (") + subquery(columns) + ")";
      case 11, 12 ->
          column.sql()
              + (random.nextBoolean() ? " IN (" : " NOT IN (")
              + single(column.kind(), random.nextInt(4) == 0 ? columns : List.of())
              + ")";
      case 13 -> column.sql() + " = " + scalar(columns).sql();
      default ->
          "CASE WHEN "
              + condition(columns, outer, depth + 1)
              + " THEN "
              + condition(columns, outer, depth + 1)
              + " END";
    };
  }

  private String subquery(List<Value> outer) {
    return random.nextInt(4) == 0 ? query(outer, 1).sql() : plain(outer, true).sql();
  }

  /// Generates a query with one column, of the given kind if possible.
  private String single(Kind kind, List<Value> outer) {
    From from = from(1);
    List<Value> sameKind = from.columns().stream().filter(c -> c.kind() == kind).toList();
    return "SELECT "
        + pick(sameKind.isEmpty() ? from.columns() : sameKind).sql()
        + " FROM "
        + from.sql()
        + where(from.columns(), outer);
  }

  /// Generates a scalar subquery that returns an aggregate or the smallest value.
  private Value scalar(List<Value> outer) {
    From from = from(1);
    String where = where(from.columns(), random.nextInt(5) == 0 ? List.of() : outer);
    if (random.nextInt(3) == 0) {
      Value value = exact(pick(from.columns()));
      return new Value(
          "(SELECT " + value.sql() + " FROM " + from.sql() + where + " ORDER BY 1 LIMIT 1)",
          value.kind());
    }
    Value value = aggregateOf(from.columns());
    return new Value("(SELECT " + value.sql() + " FROM " + from.sql() + where + ")", value.kind());
  }

  // Values.

  private List<Value> values(List<Value> columns, List<Value> outer, boolean raw) {
    return times(1 + random.nextInt(3), () -> value(columns, outer, raw));
  }

  private Value value(List<Value> columns, List<Value> outer, boolean raw) {
    Value column = pick(columns);
    return switch (random.nextInt(outer.isEmpty() ? 14 : 12)) {
      case 0 -> new Value("coalesce(CAST(" + exact(column).sql() + " AS TEXT), 'none')", Kind.TEXT);
      case 1 ->
          new Value(
              "CASE WHEN " + condition(columns, outer, 2) + " THEN " + exact(column).sql() + " END",
              exact(column).kind());
      case 2 ->
          column.kind() == Kind.INTEGER
              ? new Value(column.sql() + " + 1", Kind.INTEGER)
              : new Value("typeof(" + column.sql() + ")", Kind.TEXT);
      case 12, 13 -> scalar(columns);
      default -> raw ? column : exact(column);
    };
  }

  private Value aggregateOf(List<Value> columns) {
    Value column = exact(pick(columns));
    String x = column.sql();
    return switch (random.nextInt(10)) {
      case 0, 1 -> new Value("count(*)", Kind.INTEGER);
      case 2 -> new Value("count(" + x + ")", Kind.INTEGER);
      case 3 -> new Value("count(DISTINCT " + x + ")", Kind.INTEGER);
      case 4 -> new Value("min(" + x + ")", column.kind());
      case 5 -> new Value("max(" + x + ")", column.kind());
      case 6 -> new Value("group_concat(" + x + ", '/' ORDER BY " + x + ")", Kind.TEXT);
      case 7 -> new Value("json_group_array(" + x + " ORDER BY " + x + ")", Kind.TEXT);
      case 8 ->
          new Value(
              "count(*) FILTER (WHERE " + condition(columns, List.of(), 2) + ")", Kind.INTEGER);
      default ->
          column.kind() == Kind.INTEGER || column.kind() == Kind.REAL
              ? new Value("sum(" + x + ")", column.kind())
              : new Value(
                  "json_group_object(coalesce(" + x + ", ''), 1 ORDER BY " + x + ")", Kind.TEXT);
    };
  }

  /// Converts a value to a form in which only identical values are equal.
  private static Value exact(Value value) {
    return switch (value.kind()) {
      case INTEGER, TEXT, REAL, JSON -> value;
      case NOCASE -> new Value("(" + value.sql() + " COLLATE BINARY)", Kind.TEXT);
      case ANY -> new Value("quote(" + value.sql() + ")", Kind.TEXT);
    };
  }

  private Value ofKind(Kind kind, From from) {
    List<Value> sameKind =
        from.columns().stream()
            .map(RandomQuery::exact)
            .filter(column -> column.kind() == kind)
            .toList();
    return sameKind.isEmpty() ? new Value(literalOf(kind), kind) : pick(sameKind);
  }

  /// Generates a literal, occasionally of a different kind than the column.
  private String literal(Kind kind) {
    return random.nextInt(8) == 0
        ? pick(List.of("1", "'1'", "1.0", "'a'", "NULL", "x'61'"))
        : literalOf(kind);
  }

  private String literalOf(Kind kind) {
    return RandomSchema.value(kind, true, random);
  }

  private static String select(String verb, List<Value> values) {
    return verb
        + String.join(
            ", ",
            IntStream.range(0, values.size())
                .mapToObj(i -> values.get(i).sql() + " AS c" + i)
                .toList());
  }

  private static List<Value> columnsOf(String alias, List<Kind> types) {
    return IntStream.range(0, types.size())
        .mapToObj(i -> new Value(alias + ".c" + i, types.get(i)))
        .toList();
  }

  private static List<Kind> types(List<Value> values) {
    return values.stream().map(Value::kind).toList();
  }

  private static List<Value> plus(List<Value> some, List<Value> more) {
    var all = new ArrayList<>(some);
    all.addAll(more);
    return all;
  }

  private <T> T pick(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  private static <T> List<T> times(int count, java.util.function.Supplier<T> generator) {
    return IntStream.range(0, count).mapToObj(_ -> generator.get()).toList();
  }
}
