package dev.verdigris.postgres.sql.typed;

import dev.verdigris.postgres.sql.translator.Scope;
import dev.verdigris.postgres.sql.translator.Scope.Relation;
import dev.verdigris.postgres.sql.translator.SetReturningFunctions;
import dev.verdigris.postgres.sql.translator.Types;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Binary;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Call;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Rewriter;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Lets a condition use an index on an expression. The index holds SQLite's value of the expression,
/// whereas the query computes PostgreSQL's. The condition therefore gets a further conjunct, which
/// restricts SQLite's value and which every matching row satisfies.
final class IndexedExpressions {
  /// The functions that have the same result in both dialects for text and integers.
  private static final Set<String> SAME =
      Set.of("trim", "ltrim", "rtrim", "length", "abs", "replace", "coalesce", "substr");

  private static final Map<String, String> SQLITE_NAMES =
      Map.of(
          "btrim",
          "trim",
          "char_length",
          "length",
          "character_length",
          "length",
          "substring",
          "substr");

  /// The keys and positions that select the same member in both dialects.
  private static final Pattern MEMBER = Pattern.compile("\\d{1,9}|'[A-Za-z_][\\w -]*'");

  /// The longest `IN` list whose values are passed to a function. A longer one uses no index.
  private static final int VALUES_MAX = 900;

  private static final Name INDEXED_TABLE = Name.of("pg_indexed");

  private final TypedTranslator translator;
  private final Coercions coercions;
  private final List<Key> keys = new ArrayList<>();

  /// @param expression the key as the index stores it
  private record Key(Relation relation, String table, Expression expression) {}

  IndexedExpressions(TypedTranslator translator, Coercions coercions) {
    this.translator = translator;
    this.coercions = coercions;
  }

  /// Considers the indexes of a source for the conditions that follow.
  void add(Relation relation) {

    String table = relation.table();
    if (table != null) {
      translator
          .schema()
          .indexedExpressions(table)
          .forEach(key -> keys.add(new Key(relation, table, key)));
    }
  }

  /// Translates a `WHERE` or `ON` condition, for which NULL and false are equivalent.
  Expression condition(Expression written, String clause) {
    if (!keys.isEmpty()
        && written instanceof Binary both
        && (both.operator() == BinaryOperator.AND || both.operator() == BinaryOperator.OR)) {
      return new Binary(
          condition(both.left(), clause), both.operator(), condition(both.right(), clause));
    }
    Expression restricted = coercions.condition(translator.expression(written), clause);
    for (Key key : List.copyOf(keys)) {
      Expression restriction = restriction(key, written);
      restricted = restriction == null ? restricted : Expression.and(restriction, restricted);
    }
    return restricted;
  }

  private @Nullable Expression restriction(Key key, Expression written) {
    return switch (written) {
      case Binary comparison
          when comparison.operator() == BinaryOperator.EQUAL
              || comparison.operator().precedence == BinaryOperator.LESS.precedence -> {
        boolean isLeft = matches(key, comparison.left());
        Expression other = isLeft ? comparison.right() : comparison.left();
        if (!isLeft && !matches(key, comparison.right()) || !isRepeatable(other)) {
          yield null;
        }
        if (comparison.operator() == BinaryOperator.EQUAL) {
          yield membership(key, List.of(other));
        }
        List<Expression> bound = isSame(key, key.expression) ? values(key, List.of(other)) : null;
        yield bound == null
            ? null
            : isLeft
                ? new Binary(ofRelation(key), comparison.operator(), bound.getFirst())
                : new Binary(bound.getFirst(), comparison.operator(), ofRelation(key));
      }
      case Expression.InList in when !in.not() && matches(key, in.left()) ->
          membership(key, in.items());
      case Call any
          when any.function().is("= any")
              && matches(key, any.arguments().getFirst())
              && isRepeatable(any.arguments().getLast()) -> {
        Expression array = translator.expression(any.arguments().getLast());
        SqlType type = coercions.typeOf(array);
        yield type.is(Kind.UNKNOWN) || type.is(Kind.ARRAY) && isText(type.requireElement())
            ? candidates(key, array)
            : null;
      }
      default -> null;
    };
  }

  private @Nullable Expression membership(Key key, List<Expression> written) {
    List<Expression> values = values(key, written);
    if (values == null) {
      return null;
    }
    if (isSame(key, key.expression)) {
      return new Expression.InList(ofRelation(key), false, values);
    }
    return values.size() > VALUES_MAX
        ? null
        : candidates(
            key,
            coercions.internal("$array", SqlType.TEXT.array(), values.toArray(Expression[]::new)));
  }

  /// Translates the values that a key is compared with. Returns null unless they have its type.
  private @Nullable List<Expression> values(Key key, List<Expression> written) {
    boolean isInteger = isInteger(key, key.expression);
    var values = new ArrayList<Expression>();
    for (Expression each : written) {
      Expression value = isRepeatable(each) ? translator.expression(each) : null;
      SqlType type = value == null ? SqlType.DYNAMIC : coercions.typeOf(value);
      if (value == null
          || !(isInteger ? type.isInteger() : isText(type) || type.is(Kind.UNKNOWN))) {
        return null;
      }
      values.add(value);
    }
    return values;
  }

  /// Restricts a key to the values that SQLite may have computed where PostgreSQL's value is an
  /// element of `array`. If they are too many to list, they are read from a range of the index.
  private @Nullable Expression candidates(Key key, Expression array) {
    String function =
        isMember(key, key.expression, BinaryOperator.JSON_VALUE)
            ? "json"
            : key.expression instanceof Call call
                    && (call.function().is("lower") || call.function().is("upper"))
                    && isSame(key, call.arguments().getFirst())
                ? call.function().folded()
                : null;
    if (function == null) {
      return null;
    }
    Expression values = coercions.coerce(array, SqlType.TEXT.array());
    Literal name = Literal.text(function);
    Column element = SetReturningFunctions.column(null, 0);
    Source listed =
        SetReturningFunctions.rows(
            List.of(coercions.internal("$index_keys", SqlType.TEXT.array(), values, name)), null);
    var arms = new ArrayList<Select.Arm>();
    if (function.equals("json")) { // SQLite returns numbers and booleans as numbers
      Expression scalar = new Binary(element, BinaryOperator.JSON_VALUE, Literal.text("$"));
      arms.add(unionAll(select(scalar, listed, Expression.call("json_valid", element))));
    }
    Expression from = coercions.internal("$index_from", SqlType.TEXT, values, name);
    Expression to = coercions.internal("$index_to", SqlType.TEXT, values, name);
    Expression indexed = qualified(key.expression, INDEXED_TABLE);
    arms.add(
        unionAll(
            select(
                indexed,
                new Source.Table(null, Name.of(key.table), INDEXED_TABLE),
                Expression.and(
                    new Binary(from, BinaryOperator.IS_NOT, Literal.NULL),
                    new Expression.Between(indexed, false, from, to, Span.SYNTHETIC)))));
    Select all = Select.of(element, listed).withArms(arms);
    return new Expression.InSelect(ofRelation(key), false, all);
  }

  private static Select.Plain select(Expression value, Source source, @Nullable Expression where) {
    return new Select.Plain(List.of(new ResultColumn.Single(value, null)), new From(source), where);
  }

  private static Select.Arm unionAll(Select.Core core) {
    return new Select.Arm(Select.SetOperator.UNION_ALL, core, Span.SYNTHETIC);
  }

  private static Expression ofRelation(Key key) {
    return qualified(key.expression, key.relation.name());
  }

  private static Expression qualified(Expression key, @Nullable Name table) {
    return Rewriter.replace(
        key, node -> node instanceof Column column ? new Column(null, table, column.name()) : null);
  }

  /// Returns whether evaluating an expression once more is cheap and gives the same value.
  private static boolean isRepeatable(Expression written) {
    return !written.contains(node -> node instanceof Select || node instanceof Expression.Collate)
        && !TypedCalls.isVolatile(written);
  }

  // Comparison of expressions.

  private boolean matches(Key key, Expression written) {
    return matches(key, key.expression, written);
  }

  private boolean matches(Key key, Expression stored, Expression written) {
    Expression operand = written.operandOfCast();
    if (operand != null) { // frameworks cast varchar columns and constants to text
      return Types.name(written.castType()).equals("text")
          && (stored instanceof Column && isText(typeOf(key, stored))
              || stored instanceof Literal text && text.kind() == Literal.Kind.TEXT)
          && matches(key, stored, operand);
    }
    return switch (stored) {
      case Column column ->
          written instanceof Column other
              && other.name().is(column.name())
              && translator.owner(other) == key.relation;
      case Literal literal ->
          written instanceof Literal other && other.text().equals(literal.text());
      case Binary binary ->
          written instanceof Binary other
              && other.operator() == binary.operator()
              && matches(key, binary.left(), other.left())
              && matches(key, binary.right(), other.right());
      case Call call ->
          written instanceof Call other
              && sqliteName(other).equals(sqliteName(call))
              && other.arguments().size() == call.arguments().size()
              && IntStream.range(0, call.arguments().size())
                  .allMatch(i -> matches(key, call.arguments().get(i), other.arguments().get(i)));
      default -> false;
    };
  }

  private static String sqliteName(Call call) {
    return SQLITE_NAMES.getOrDefault(call.function().folded(), call.function().folded());
  }

  /// Returns whether both dialects compute the same text or integer for a part of a key.
  private boolean isSame(Key key, Expression part) {
    return switch (part) {
      case Column _ -> isText(typeOf(key, part)) || typeOf(key, part).isInteger();
      case Literal literal ->
          literal.kind() == Literal.Kind.TEXT || literal.kind() == Literal.Kind.INTEGER;
      case Binary binary ->
          isSame(key, binary.left())
              && isSame(key, binary.right())
              && (binary.operator() == BinaryOperator.CONCAT || isInteger(key, binary));
      case Call call ->
          SAME.contains(sqliteName(call))
              && call.arguments().stream().allMatch(argument -> isSame(key, argument))
              && (!sqliteName(call).equals("substr") || hasPositivePositions(call));
      default -> false;
    };
  }

  /// Returns whether the positions in a call of `substr` are constants that both dialects read alike.
  private static boolean hasPositivePositions(Call call) {
    return call.arguments().stream()
        .skip(1)
        .allMatch(
            position -> position instanceof Literal number && number.text().matches("[1-9]\\d*"));
  }

  private boolean isInteger(Key key, Expression part) {
    return switch (part) {
      case Column _ -> typeOf(key, part).isInteger();
      case Literal literal -> literal.kind() == Literal.Kind.INTEGER;
      case Binary binary ->
          switch (binary.operator()) {
            case PLUS, MINUS, TIMES, DIVIDE, REMAINDER ->
                isInteger(key, binary.left()) && isInteger(key, binary.right());
            default -> false;
          };
      case Call call ->
          call.function().is("length")
              || (call.function().is("abs") || call.function().is("coalesce"))
                  && isInteger(key, call.arguments().getFirst());
      default -> false;
    };
  }

  /// Returns whether a part of a key selects a member of a JSON column with this operator.
  private boolean isMember(Key key, Expression part, BinaryOperator operator) {
    return part instanceof Binary member
        && member.operator() == operator
        && member.right() instanceof Literal name
        && MEMBER.matcher(name.text()).matches()
        && (typeOf(key, member.left()).isJson()
            || isMember(key, member.left(), BinaryOperator.JSON));
  }

  private SqlType typeOf(Key key, Expression part) {
    Scope.KnownColumn known =
        part instanceof Column column ? key.relation.column(column.name()) : null;
    return known == null ? SqlType.DYNAMIC : coercions.typeOf(known.type());
  }

  private static boolean isText(SqlType type) {
    return type.is(Kind.TEXT) || type.is(Kind.VARCHAR);
  }
}
