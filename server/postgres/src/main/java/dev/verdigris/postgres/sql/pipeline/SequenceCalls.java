package dev.verdigris.postgres.sql.pipeline;

import dev.verdigris.postgres.sql.command.Dialect;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.schema.Sequence;
import dev.verdigris.postgres.sql.schema.Sequences;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.Delete;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Call;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.Insert;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.Update;
import dev.verdigris.sql.parser.PostgresScript;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Rewrites the ways in which a statement uses a [Sequence]: `nextval('s')`, `setval('s', n)`, and
/// `SELECT last_value, is_called FROM s`, with which `pg_dump` reads its state.
final class SequenceCalls extends StatementRewriter {
  private final Schema schema;
  private final Dialect dialect;
  private boolean readsState;
  private boolean generatesValues;
  private boolean castsName;

  private SequenceCalls(Schema schema, Dialect dialect) {
    this.schema = schema;
    this.dialect = dialect;
  }

  /// @return the same instance if the statement uses no sequence
  static Rewritten rewrite(Command command, TranslationContext context) {
    boolean isQueryOrDml =
        switch (command) {
          case Select _, Insert _, Update _, Delete _ -> true;
          default -> false;
        };
    if (!isQueryOrDml) {
      return new Rewritten(command, false);
    }
    var calls = new SequenceCalls(context.schema(), context.dialect());

    command.walk(calls::inspect);
    return new Rewritten(
        calls.readsState || calls.generatesValues || calls.castsName
            ? calls.command(command)
            : command,
        calls.generatesValues);
  }

  /// @param generatesValues whether the statement must run on the writer, which generates keys
  record Rewritten(Command command, boolean generatesValues) {}

  private boolean inspect(Node node) {
    generatesValues |= isNextval(node) || isSetval(node);
    castsName |= uncastNameOfCurrval(node) != null;
    readsState |=
        node instanceof Expression.Column column
            && (column.name().is("last_value") || column.name().is("is_called"));
    return true;
  }

  private static boolean isNextval(Node node) {
    return node instanceof Call call
        && call.function().is("nextval")
        && call.arguments().size() == 1;
  }

  /// Returns `name` of a call `currval(name::regclass)`, or null for any other node. The session keeps its values by name, which the cast would turn into an OID.
  private static @Nullable Expression uncastNameOfCurrval(Node node) {
    if (!(node instanceof Call call
        && call.function().is("currval")
        && call.arguments().size() == 1)) {
      return null;
    }
    Expression argument = call.arguments().getFirst();
    boolean mentionsRegclass = argument.span().text().toLowerCase(Locale.ROOT).contains("regclass");
    return mentionsRegclass ? argument.operandOfCast() : null;
  }

  /// In the `sqlite` dialect, `setval` is a function without effect.
  private boolean isSetval(Node node) {
    return dialect == Dialect.POSTGRES
        && node instanceof Call call
        && call.function().is("setval")
        && (call.arguments().size() == 2 || call.arguments().size() == 3);
  }

  @Override
  Insert.Upsert upsert(Insert.Upsert upsert) {
    Expression where = upsert.where();
    return upsert.withUpdate(
        assignments(upsert.assignments()), where == null ? null : expression(where));
  }

  @Override
  List<ResultColumn> returning(List<ResultColumn> columns) {
    return columns.stream().map(this::resultColumn).toList();
  }

  @Override
  public ResultColumn resultColumn(ResultColumn column) {
    return super.resultColumn(
        column instanceof ResultColumn.Single single
                && single.alias() == null
                && single.expression() instanceof Call call
                && (isNextval(call) || isSetval(call) || uncastNameOfCurrval(call) != null)
            ? new ResultColumn.Single(call, Name.of(call.function().folded()))
            : column);
  }

  @Override
  public Expression expression(Expression expression) {
    Expression name = uncastNameOfCurrval(expression);
    if (name != null) {
      return Expression.call("currval", expression(name));
    }
    if (!(expression instanceof Call call) || !isNextval(call) && !isSetval(call)) {
      return super.expression(expression);
    }
    Sequence sequence = sequence(call.arguments().getFirst(), schema);
    Expression value =
        sequence == null
            ? Literal.NULL
            : isNextval(call) ? next(sequence) : set(sequence, call.arguments());
    return new Expression.Cast(value, "int8", call.span());
  }

  private static Expression next(Sequence sequence) {
    if (sequence.isNarrow() && sequence.column() == null) {
      throw new UnsupportedSqlException(
          "nextval is not supported for the integer sequence \"%s\"; create it AS bigint, or make it a column's default"
              .formatted(sequence.name()));
    }
    Expression value =
        new Expression.Binary(
            Expression.call(GeneratedDefault.FUNCTION, Literal.text(sequence.table())),
            Expression.BinaryOperator.TIMES,
            Literal.integer(sequence.increment()));
    return Expression.call(
        Sequences.RECORD_FUNCTION, Literal.text(sequence.name()), value, Literal.integer(1));
  }

  private Expression set(Sequence sequence, List<Expression> arguments) {
    Expression key =
        new Expression.Binary(
            cast(arguments.get(1), "int8"),
            Expression.BinaryOperator.DIVIDE,
            Literal.integer(sequence.increment()));
    // `currval` changes only if the value counts as called.
    Expression name = Literal.text(sequence.name());
    if (arguments.size() > 2) {
      name = Expression.when(cast(arguments.get(2), "bool"), name, null);
    }
    return Expression.call(
        Sequences.RECORD_FUNCTION,
        name,
        cast(arguments.get(1), "int8"),
        Literal.integer(0),
        Expression.call(GeneratedDefault.FUNCTION, Literal.text(sequence.table()), key));
  }

  private Expression cast(Expression value, String type) {
    return new Expression.Cast(expression(value), type, Span.SYNTHETIC);
  }

  /// Returns null if `pg_get_serial_sequence` would, because the column is not generated.
  static @Nullable Sequence sequence(Expression argument, Schema schema) {
    Expression name = argument.withoutCast();
    if (!(name instanceof Call call && call.function().is("pg_get_serial_sequence"))
        || call.arguments().size() != 2) {
      return Sequence.require(new PostgresScript(constant(name)).qualifiedName(), schema);
    }
    String table = new PostgresScript(constant(call.arguments().getFirst())).qualifiedName();
    Sequence sequence = Sequence.ofColumn(table, constant(call.arguments().getLast()), schema);
    return GeneratedDefault.kind(Objects.requireNonNull(sequence.column()))
            == GeneratedDefault.Kind.NONE
        ? null
        : sequence;
  }

  private static String constant(Expression argument) {
    if (!(argument.withoutCast() instanceof Literal literal)
        || literal.kind() != Literal.Kind.TEXT) {
      throw new UnsupportedSqlException(
          "a computed sequence name is not supported here; write the name as a constant");
    }
    return literal.string();
  }

  @Override
  public Source source(Source source) {
    if (!readsState || !(source instanceof Source.Table table) || !isSequence(table)) {
      return super.source(source);
    }
    // The parser has made any schema other than `public` a part of the name.
    String name = Name.inQuotes(table.name().text()).sql().replaceFirst("\\.", "\".\"");
    String state =
        """
        SELECT coalesce(pg_sequence_last_value(seqrelid), seqstart) AS last_value,
            pg_sequence_last_value(seqrelid) IS NOT NULL AS is_called
        FROM pg_catalog.pg_sequence WHERE seqrelid = %s::regclass\
        """
            .formatted(Literal.text(name).sql());
    return new Source.Subselect((Select) new PostgresScript(state).command(), table.exposedName());
  }

  private boolean isSequence(Source.Table table) {
    Name qualifier = table.schema();
    String prefix = qualifier == null || qualifier.is("public") ? "" : qualifier.text() + '.';
    String name = prefix + table.name().text();
    return !schema.hasObject(name)
        && (name.toLowerCase(Locale.ROOT).endsWith("_seq")
            || schema.hasObject(Sequences.table(name)));
  }
}
