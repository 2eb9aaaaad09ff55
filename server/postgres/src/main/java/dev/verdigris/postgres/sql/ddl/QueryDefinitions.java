package dev.verdigris.postgres.sql.ddl;

import dev.verdigris.postgres.sql.command.Locking;
import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.sql.command.PostgresCommand.Script;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.pipeline.DdlTranslator;
import dev.verdigris.postgres.sql.pipeline.Pipeline;
import dev.verdigris.postgres.sql.pipeline.Tags;
import dev.verdigris.postgres.sql.schema.ColumnTypes;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.schema.StoredViews;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.postgres.sql.translator.Types;
import dev.verdigris.postgres.sql.typed.Coercions;
import dev.verdigris.postgres.sql.typesystem.CallSpec;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Insert;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.parser.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Gives `CREATE VIEW` and `CREATE TABLE AS` their meaning in the `postgres` dialect.
/// [StoredViews] defines how a view is stored.
public final class QueryDefinitions {

  private static final Pattern TIME_CONSTANT =
      Pattern.compile("(?i)'\\s*(?:now|today|tomorrow|yesterday)\\s*'");

  private QueryDefinitions() {}

  /// Returns the script for a statement, or null if it defines nothing by a query.
  public static @Nullable Script of(
      Command command, boolean postgresOnly, TranslationContext context) {
    return switch (command) {
      case Command.CreateView view ->
          new Script(Tags.of(view), _ -> List.of(view(view, postgresOnly, context)));
      case CreateTable table when table.select() != null && !table.temporary() ->
          new Script(Tags.of(table), _ -> table(table, context));
      default -> null;
    };
  }

  private static Run view(
      Command.CreateView written, boolean postgresOnly, TranslationContext context) {
    Run rows = Pipeline.run(written.select(), postgresOnly, context);
    requireNoTimeConstants(rows);
    List<Name> names = names(rows.outputs());
    Command.CreateView view =
        written.withQuery(written.columns(), ViewStars.expand(written.select(), names, context));
    Select translated =
        ((Command.CreateView) Sql.parse(Pipeline.run(view, true, context).sql())).select();
    String original = view.select().span().text();
    boolean isShared = !postgresOnly && translated.sql().equals(view.select().sql());
    String body = isShared ? original : translated.sql();

    List<Name> columns = view.columns().isEmpty() ? names : view.columns();
    String sql = DdlTranslator.withoutSchema(view.withQuery(columns, translated)).sql();
    return Run.of(
        Tags.of(view),
        sql.substring(0, sql.length() - translated.sql().length())
            + StoredViews.mark(body, isShared ? null : original));
  }

  /// PostgreSQL evaluates a constant such as `'now'` once, when the view is created.
  private static void requireNoTimeConstants(Run rows) {
    for (Expression.Call call : Sql.parse(rows.sql()).findAll(Expression.Call.class)) {
      if (call.function().is(CallSpec.SCALAR)
          && call.arguments().getFirst() instanceof Literal spec
          && call.arguments().getLast() instanceof Literal constant
          && TIME_CONSTANT.matcher(constant.text()).matches()
          && CallSpec.parse(spec.string()).result().isDateTime()) {
        throw new UnsupportedSqlException(
            constant.text()
                + " is not supported as a time in a view; use a date such as '2024-01-02',"
                + " or current_date");
      }
    }
  }

  /// Returns PostgreSQL's names for the columns, or none if they are unknown or ambiguous. A view
  /// keeps listed names when the columns that it reads are renamed.
  private static List<Name> names(List<Output> outputs) {
    List<Name> names =
        outputs.stream()
            .map(Output::name)
            .filter(Objects::nonNull)
            .map(QueryDefinitions::exactName)
            .toList();
    return names.stream().map(Name::folded).distinct().count() == outputs.size()
        ? names
        : List.of();
  }

  /// Returns a name that keeps its case in both dialects.
  static Name exactName(String text) {
    return text.equals(Name.folded(text)) ? Name.of(text) : Name.inQuotes(text);
  }

  /// Creates a table with the types of the query's columns, and inserts its rows.
  private static List<PostgresCommand> table(CreateTable table, TranslationContext context) {
    Schema schema = context.schema();
    Select query = Objects.requireNonNull(table.select());
    Run rows = Pipeline.run(query, true, context);
    if (!rows.parameters().isEmpty()
        || rows.usesCatalogs()
        || !(rows.locking() instanceof Locking.None)) {
      throw new UnsupportedSqlException(
          "CREATE TABLE AS is not supported with parameters, catalogs, locks or sequences; create"
              + " the table first and use INSERT");
    }
    var coercions = new Coercions(context, new Types(schema));
    var columns = new ArrayList<ColumnDefinition>();
    for (Output output : rows.outputs()) {
      if (output.name() == null) { // SQLite knows the columns, or reports the missing table
        return List.of(Pipeline.run(table, false, context));
      }
      SqlType type = coercions.typeOf(output.type());
      String declaration = type.is(Kind.DYNAMIC) ? "" : ColumnTypes.stored(type);
      columns.add(
          new ColumnDefinition(Name.of(output.name()), declaration, List.of(), Span.SYNTHETIC));
    }
    CreateTable declared = table.withElements(columns, List.of());
    Run create = Pipeline.run(TypedDefinitions.withKey(declared, schema), true, context);
    if (schema.hasObject(table.name().text())) {
      return List.of(create);
    }
    var insert =
        new Insert(
            null,
            null,
            new Source.Table(null, table.name(), null),
            columns.stream().map(ColumnDefinition::name).toList(),
            query,
            List.of(),
            List.of(),
            table.span());
    List<Schema.Column> created =
        columns.stream()
            .map(column -> new Schema.Column(column.name().text(), column.type()))
            .toList();
    return List.of(
        create,
        Pipeline.run(
            insert, true, context.withSchema(new SchemaOverlay(schema, table.name(), created))));
  }
}
