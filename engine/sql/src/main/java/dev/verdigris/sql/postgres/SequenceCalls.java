package dev.verdigris.sql.postgres;

import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTable;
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
import dev.verdigris.sql.Update;
import dev.verdigris.sql.parser.PostgresScript;
import java.util.Locale;
import java.util.Objects;

/// Rewrites the two ways in which a statement uses one of the [Sequences]: `nextval('s')`, and
/// `SELECT last_value, is_called FROM s`, with which `pg_dump` reads its state.
final class SequenceCalls extends StatementRewriter {
  private final Schema schema;
  private boolean readsState;
  private boolean generatesValues;

  private SequenceCalls(Schema schema) {
    this.schema = schema;
  }

  /// @return the same instance if the statement uses no sequence
  static Rewritten rewrite(Command command, TranslationContext context) {
    boolean isQueryOrDml =
        switch (command) {
          case Select _, Insert _, Update _, Delete _ -> true;
          default -> false;
        };
    if (!isQueryOrDml || context.schema() == null) {
      return new Rewritten(command, false);
    }
    var calls = new SequenceCalls(context.schema());
    command.walk(calls::inspect);
    return new Rewritten(
        calls.readsState || calls.generatesValues ? calls.command(command) : command,
        calls.generatesValues);
  }

  /// @param generatesValues whether the statement must run on the writer, which generates keys
  record Rewritten(Command command, boolean generatesValues) {}

  private boolean inspect(Node node) {
    generatesValues |= isNextval(node);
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

  @Override
  public ResultColumn resultColumn(ResultColumn column) {
    return super.resultColumn(
        column instanceof ResultColumn.Single single
                && single.alias() == null
                && isNextval(single.expression())
            ? new ResultColumn.Single(single.expression(), Name.of("nextval"))
            : column);
  }

  @Override
  public Expression expression(Expression expression) {
    if (!isNextval(expression)) {
      return super.expression(expression);
    }
    String name = sequenceName(((Call) expression).arguments().getFirst());
    CreateTable stored = schema.definition(Sequences.table(name));
    String table = stored == null ? owner(name) : stored.name().text();
    Expression value =
        new Expression.Binary(
            Casts.call(GeneratedDefault.FUNCTION, Literal.text(table)),
            Expression.BinaryOperator.TIMES,
            Literal.integer(stored == null ? 1 : Sequences.increment(stored)));
    return new Expression.Cast(value, "int8", expression.span());
  }

  private static String sequenceName(Expression argument) {
    if (!(Objects.requireNonNullElse(argument.operandOfCast(), argument) instanceof Literal literal)
        || literal.kind() != Literal.Kind.TEXT) {
      throw new UnsupportedSqlException(
          "nextval supports only a string constant; write the name of the sequence");
    }
    String quoted = literal.text();
    return new PostgresScript(quoted.substring(1, quoted.length() - 1).replace("''", "'"))
        .qualifiedName();
  }

  /// Returns the table whose generated column owns a sequence such as `orders_id_seq`.
  private String owner(String sequence) {
    for (String name : schema.tables()) {
      CreateTable table =
          Name.folded(sequence).startsWith(Name.folded(name)) ? schema.definition(name) : null;
      if (table != null && table.columns().stream().anyMatch(each -> owns(name, each, sequence))) {
        return name;
      }
    }
    throw new UnsupportedSqlException("42P01", "relation \"" + sequence + "\" does not exist");
  }

  private static boolean owns(String table, ColumnDefinition column, String sequence) {
    return sequence.equalsIgnoreCase(table + '_' + column.name().text() + "_seq");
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
