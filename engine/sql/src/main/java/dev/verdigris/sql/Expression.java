package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A scalar or row-valued expression. Parentheses are not stored: the tree encodes the grouping,
/// and the printer adds the parentheses that are needed.
public sealed interface Expression extends Node {
  /// Returns `left AND right`, or just `right` if `left` is null.
  static Expression and(@Nullable Expression left, Expression right) {
    return left == null ? right : new Binary(left, BinaryOperator.AND, right);
  }

  /// Returns whether this is the literal `NULL`.
  default boolean isNull() {
    return this instanceof Literal literal && literal.kind() == Literal.Kind.NULL;
  }

  /// Returns `x` for `CAST(x AS type)` and for PostgreSQL's `x::type`, and null for anything else.
  default @Nullable Expression operandOfCast() {
    return switch (this) {
      case Cast cast -> cast.operand();
      case Call call when call.function().text().equals("::") -> call.arguments().getFirst();
      default -> null;
    };
  }

  /// Returns the [operand][#operandOfCast] of a cast, and this expression for anything else.
  default Expression withoutCast() {
    Expression operand = operandOfCast();
    return operand == null ? this : operand;
  }

  /// Returns the type that a [cast][#operandOfCast] specifies, as written.
  default String castType() {
    return this instanceof Call call
        ? ((Literal) call.arguments().getLast()).string()
        : ((Cast) this).type();
  }

  /// Returns whether this is a call of the function.
  default boolean isCallOf(String function) {
    return this instanceof Call call && call.function().is(function);
  }

  /// `function(arguments)`
  static Call call(String function, Expression... arguments) {
    return new Call(Name.of(function), List.of(arguments));
  }

  /// `CASE WHEN condition THEN result ELSE otherwise END`
  static Case when(Expression condition, Expression result, @Nullable Expression otherwise) {
    return new Case(
        null, List.of(new When(condition, result, Span.SYNTHETIC)), otherwise, Span.SYNTHETIC);
  }

  /// `table.column`
  static Column column(Name table, Name column) {
    return new Column(null, table, column);
  }

  /// A constant.
  ///
  /// @param text its SQL form, such as `'it''s'`, `0x1F` or `NULL`
  record Literal(Kind kind, String text, Span span) implements Expression {
    public enum Kind {
      NULL,
      INTEGER,
      REAL,
      TEXT,
      BLOB
    }

    public static final Literal NULL = new Literal(Kind.NULL, "NULL", Span.SYNTHETIC);

    public static Literal integer(long value) {
      return new Literal(Kind.INTEGER, Long.toString(value), Span.SYNTHETIC);
    }

    public static Literal text(String value) {
      return new Literal(Kind.TEXT, '\'' + value.replace("'", "''") + '\'', Span.SYNTHETIC);
    }

    /// Returns the string that a `TEXT` literal stands for.
    public String string() {
      return text.substring(1, text.length() - 1).replace("''", "'");
    }
  }

  /// `CURRENT_DATE`, `CURRENT_TIME` or `CURRENT_TIMESTAMP`.
  record CurrentTime(Part part, Span span) implements Expression {
    public enum Part {
      DATE,
      TIME,
      TIMESTAMP
    }
  }

  /// A bind parameter.
  ///
  /// @param number the 1-based number that SQLite assigns; editing the tree does not change it
  /// @param name the name with its prefix, such as `:name`, `@name` or `$name`; null for `?` and
  ///     `?1`
  record Parameter(int number, @Nullable String name, Span span) implements Expression {
    public Parameter(int number) {
      this(number, null, Span.SYNTHETIC);
    }
  }

  /// A column reference, or something that SQLite parses as one: `true`, `"text"`, `rowid` or a
  /// result alias.
  record Column(@Nullable Name schema, @Nullable Name table, Name name, Span span)
      implements Expression {
    public Column(@Nullable Name schema, @Nullable Name table, Name name) {
      this(schema, table, name, Span.SYNTHETIC);
    }
  }

  record Unary(UnaryOperator operator, Expression operand, Span span) implements Expression {
    public Unary(UnaryOperator operator, Expression operand) {
      this(operator, operand, Span.SYNTHETIC);
    }

    @Override
    public List<Node> children() {
      return Children.of(operand);
    }
  }

  enum UnaryOperator {
    NOT("NOT "),
    MINUS("-"),
    PLUS("+"),
    BIT_NOT("~");

    final String sql;

    UnaryOperator(String sql) {
      this.sql = sql;
    }
  }

  /// An expression that starts with its left operand: `x + 1`, `x IN (1)`, `x COLLATE nocase`.
  /// Chains of these are left-deep and can be a thousand levels long.
  sealed interface Infix extends Expression {
    Expression left();
  }

  /// A binary operation. Both `x ISNULL` and `x IS NULL` are represented as `IS` with
  /// [Literal#NULL].
  record Binary(Expression left, BinaryOperator operator, Expression right, Span span)
      implements Infix {
    public Binary(Expression left, BinaryOperator operator, Expression right) {
      this(left, operator, right, Span.SYNTHETIC);
    }

    // Equivalent to the generated record method but uses a tenth of the stack, because conditions
    // with a thousand terms occur in practice.

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Binary binary
          && operator == binary.operator
          && right.equals(binary.right)
          && left.equals(binary.left);
    }

    @Override
    public int hashCode() {
      return 31 * (31 * left.hashCode() + operator.hashCode()) + right.hashCode();
    }

    @Override
    public List<Node> children() {
      return Children.of(left, right);
    }
  }

  /// Binary operators, from lowest to highest precedence.
  enum BinaryOperator {
    OR("OR", Precedence.OR),
    AND("AND", Precedence.AND),
    EQUAL("=", Precedence.EQUALITY),
    NOT_EQUAL("<>", Precedence.EQUALITY),
    /// Also `IS NOT DISTINCT FROM`.
    IS("IS", Precedence.EQUALITY),
    /// Also `IS DISTINCT FROM`.
    IS_NOT("IS NOT", Precedence.EQUALITY),
    LESS("<", Precedence.COMPARISON),
    LESS_OR_EQUAL("<=", Precedence.COMPARISON),
    GREATER(">", Precedence.COMPARISON),
    GREATER_OR_EQUAL(">=", Precedence.COMPARISON),
    BIT_AND("&", Precedence.BITS),
    BIT_OR("|", Precedence.BITS),
    SHIFT_LEFT("<<", Precedence.BITS),
    SHIFT_RIGHT(">>", Precedence.BITS),
    PLUS("+", Precedence.SUM),
    MINUS("-", Precedence.SUM),
    TIMES("*", Precedence.PRODUCT),
    DIVIDE("/", Precedence.PRODUCT),
    REMAINDER("%", Precedence.PRODUCT),
    CONCAT("||", Precedence.CONCAT),
    /// Extracts part of a JSON document as JSON.
    JSON("->", Precedence.CONCAT),
    /// Extracts part of a JSON document as a SQL value.
    JSON_VALUE("->>", Precedence.CONCAT);

    public final String sql;
    public final int precedence;

    BinaryOperator(String sql, int precedence) {
      this.sql = sql;
      this.precedence = precedence;
    }
  }

  /// `x NOT LIKE y ESCAPE z`
  record Like(
      Expression left,
      boolean not,
      Matcher matcher,
      Expression pattern,
      @Nullable Expression escape,
      Span span)
      implements Infix {
    public enum Matcher {
      LIKE,
      GLOB,
      REGEXP,
      MATCH
    }

    @Override
    public List<Node> children() {
      return Children.of(left, pattern, escape);
    }
  }

  record Between(Expression left, boolean not, Expression low, Expression high, Span span)
      implements Infix {
    @Override
    public List<Node> children() {
      return Children.of(left, low, high);
    }
  }

  /// `x IN (1, 2)`
  record InList(Expression left, boolean not, List<Expression> items, Span span) implements Infix {
    public InList {
      items = List.copyOf(items);
    }

    public InList(Expression left, boolean not, List<Expression> items) {
      this(left, not, items, Span.SYNTHETIC);
    }

    @Override
    public List<Node> children() {
      return new Children().and(left).and(items).list();
    }
  }

  /// `x IN (SELECT ...)`
  record InSelect(Expression left, boolean not, Select select, Span span) implements Infix {
    public InSelect(Expression left, boolean not, Select select) {
      this(left, not, select, Span.SYNTHETIC);
    }

    @Override
    public List<Node> children() {
      return Children.of(left, select);
    }
  }

  /// `x IN table` or `x IN function(1, 2)`
  ///
  /// @param arguments null for a table
  record InTable(
      Expression left,
      boolean not,
      @Nullable Name schema,
      Name table,
      @Nullable List<Expression> arguments,
      Span span)
      implements Infix {
    public InTable {
      arguments = arguments == null ? null : List.copyOf(arguments);
    }

    @Override
    public List<Node> children() {
      return new Children().and(left).and(arguments == null ? List.of() : arguments).list();
    }
  }

  record Exists(Select select, Span span) implements Expression {
    public Exists(Select select) {
      this(select, Span.SYNTHETIC);
    }

    @Override
    public List<Node> children() {
      return Children.of(select);
    }
  }

  /// A scalar subquery, which evaluates to the first row of its `SELECT`.
  record Subquery(Select select, Span span) implements Expression {
    public Subquery(Select select) {
      this(select, Span.SYNTHETIC);
    }

    @Override
    public List<Node> children() {
      return Children.of(select);
    }
  }

  /// A row value such as `(1, 'a')`. Only PostgreSQL's `ROW(1)` has a single element.
  record Row(List<Expression> values, Span span) implements Expression {
    public Row {
      values = List.copyOf(values);
    }

    public Row(List<Expression> values) {
      this(values, Span.SYNTHETIC);
    }

    @Override
    public List<Node> children() {
      return Children.of(values);
    }
  }

  /// `CASE operand WHEN ... THEN ... ELSE otherwise END`
  record Case(
      @Nullable Expression operand, List<When> whens, @Nullable Expression otherwise, Span span)
      implements Expression {
    public Case {
      whens = List.copyOf(whens);
    }

    @Override
    public List<Node> children() {
      return new Children().and(operand).and(whens).and(otherwise).list();
    }
  }

  /// @param condition the condition, or the value to compare with the `CASE` operand
  record When(Expression condition, Expression result, Span span) implements Node {
    @Override
    public List<Node> children() {
      return Children.of(condition, result);
    }
  }

  /// @param type the type as written, with single spaces; may be empty
  record Cast(Expression operand, String type, Span span) implements Expression {
    @Override
    public List<Node> children() {
      return Children.of(operand);
    }
  }

  record Collate(Expression left, Name collation, Span span) implements Infix {
    @Override
    public List<Node> children() {
      return Children.of(left);
    }
  }

  /// A call of a scalar, aggregate or (with `OVER`) window function.
  ///
  /// @param star whether the argument list is `*`, as in `count(*)`
  /// @param orderBy the `ORDER BY` inside an aggregate's parentheses
  record Call(
      Name function,
      boolean star,
      boolean distinct,
      List<Expression> arguments,
      List<OrderTerm> orderBy,
      @Nullable Expression filter,
      @Nullable Over over,
      Span span)
      implements Expression {
    public Call {
      arguments = List.copyOf(arguments);
      orderBy = List.copyOf(orderBy);
    }

    public Call(Name function, List<Expression> arguments) {
      this(function, false, false, arguments, List.of(), null, null, Span.SYNTHETIC);
    }

    @Override
    public List<Node> children() {
      return new Children().and(arguments).and(orderBy).and(filter).and(over).list();
    }
  }

  /// `RAISE(...)` in a trigger.
  ///
  /// @param message null for `IGNORE`
  record Raise(Conflict resolution, @Nullable Expression message, Span span) implements Expression {
    @Override
    public List<Node> children() {
      return Children.of(message);
    }
  }
}
