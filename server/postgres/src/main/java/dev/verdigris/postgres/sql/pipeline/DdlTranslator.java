package dev.verdigris.postgres.sql.pipeline;

import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.schema.ColumnTypes;
import dev.verdigris.postgres.sql.schema.TableConstraints;
import dev.verdigris.postgres.sql.translator.Scope;
import dev.verdigris.postgres.sql.translator.Translator;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.CreateTrigger;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.RangeGuard;
import dev.verdigris.sql.Rewriter;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.parser.Sql;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Translates DDL into plain SQLite, because the resulting schema objects are shared by all
/// clients.
public final class DdlTranslator {
  private static final Pattern SERIAL = Pattern.compile("(?:big|small)?serial[248]?");
  private static final Set<String> NOW =
      Set.of(
          "now",
          "transaction_timestamp",
          "statement_timestamp",
          "clock_timestamp",
          "localtimestamp");
  private static final Set<String> RANDOM_UUID = Set.of("gen_random_uuid", "uuid_generate_v4");

  /// The current time with milliseconds. `CURRENT_TIMESTAMP` has only seconds.
  private static final Expression TIME_NOW =
      Sql.parseExpression("strftime('%Y-%m-%d %H:%M:%f', 'now')");

  private static final Expression UUID =
      Sql.parseExpression(
          """
          lower(hex(randomblob(4)) || '-' || hex(randomblob(2)) || '-4' || \
          substr(hex(randomblob(2)), 2) || '-' || substr('89ab', 1 + (random() & 3), 1) || \
          substr(hex(randomblob(2)), 2) || '-' || hex(randomblob(6)))\
          """);

  private final Translator translator;

  private DdlTranslator(Translator translator) {
    this.translator = translator;
  }

  /// @param postgresOnly whether SQLite cannot parse the original text
  /// @return an equal statement if no translation is needed
  /// @throws UnsupportedSqlException if the statement has no SQLite equivalent
  static Command translate(Command command, boolean postgresOnly, Translator translator) {
    translator.enter(new Scope(translator.scope()));
    var definitions = new DdlTranslator(translator);
    return switch (command) {
      case CreateTable table when table.temporary() ->
          throw new UnsupportedSqlException(
              "temporary tables are not supported because all clients share one write connection;"
                  + " create a regular table and drop it in the same transaction");
      case CreateTable table when table.select() == null -> definitions.table(table);
      case AlterTable alter ->
          new AlterTable(
              alter.ifExists(),
              alter.schema(),
              alter.table(),
              alter.changes().stream()
                  .map(change -> definitions.change(change, alter.table()))
                  .toList(),
              alter.span());
      case Command.CreateIndex index -> postgresOnly ? definitions.index(index) : index;
      case Command.CreateView view when postgresOnly -> definitions.view(view);
      case Command.Drop _, Command.RenameIndex _ -> command;
      case Command.DropTables all ->
          new Command.DropTables(
              all.drops().stream()
                  .map(drop ->
                      new Command.Drop(
                          drop.objectType(),
                          drop.ifExists(),
                          drop.schema() != null && drop.schema().is("public")
                              ? null
                              : drop.schema(),
                          drop.name(),
                          Span.SYNTHETIC))
                  .toList(),
              all.cascade(),
              all.span());
      default -> {
        if (postgresOnly) {
          throw postgresOnlySyntax();
        }
        yield command;
      }
    };
  }

  private static UnsupportedSqlException postgresOnlySyntax() {
    return new UnsupportedSqlException(
        "schema definitions must use SQLite syntax because other clients also use them; remove"
            + " PostgreSQL-only syntax such as :: and ARRAY, and use SQLite's functions, such as"
            + " unixepoch() for extract(epoch FROM now())");
  }

  private CreateTable table(CreateTable table) {
    List<Name> keys =
        table.constraints().stream()
            .filter(Constraint.PrimaryKey.class::isInstance)
            .flatMap(key -> ((Constraint.PrimaryKey) key).columns().stream())
            .filter(term -> term.expression() instanceof Expression.Column)
            .map(term -> ((Expression.Column) term.expression()).name())
            .toList();
    return table.withElements(
        table.columns().stream().map(column -> column(column, table.name(), keys)).toList(),
        table.constraints().stream().map(this::constraint).toList());
  }

  private Command index(Command.CreateIndex index) {
    Expression where = index.where();
    return new Command.CreateIndex(
        index.unique(),
        index.ifNotExists(),
        index.schema(),
        index.name().text().isEmpty() ? freeName(index) : index.name(),
        index.table(),
        index.columns().stream()
            .map(term -> term.withExpression(indexExpression(term.expression(), index.table())))
            .toList(),
        where == null ? null : indexExpression(where, index.table()),
        index.span());
  }

  private Name freeName(Command.CreateIndex index) {
    List<String> columns =
        index.columns().stream()
            .map(term ->
                switch (term.expression()) {
                  case Expression.Column column -> TableConstraints.text(column.name());
                  case Expression.Call call -> call.function().folded();
                  default -> "expr";
                })
            .toList();
    return Name.of(
        TableConstraints.freeName(index.table(), columns, "idx", translator.schema()::hasObject));
  }

  private Command view(Command.CreateView view) {
    Select select = translator.select(new SqliteEquivalents().select(view.select()));
    if (!isPlainSqlite(select)) {
      throw postgresOnlySyntax();
    }
    return view.withQuery(view.columns(), select);
  }

  /// Translates an index expression without the casts that PostgreSQL adds to `varchar` columns.
  /// Queries lack those casts and would not match the index.
  private Expression indexExpression(Expression written, Name table) {
    return expression(
        Rewriter.replace(written, node -> isTextCast(node, table) ? node.withoutCast() : null));
  }

  private boolean isTextCast(Expression node, Name table) {
    return node.isCallOf("::")
        && node.castType().equals("text")
        && node.operandOfCast() instanceof Expression.Column column
        && translator
            .types
            .name(new TypeHint.OfColumn(table.text(), column.name().text()))
            .equals("text");
  }

  private AlterTable.Change change(AlterTable.Change change, Name table) {
    return switch (change) {
      case AlterTable.AddColumn add ->
          new AlterTable.AddColumn(
              add.ifNotExists(), column(add.column(), table, List.of()), add.span());
      case AlterTable.AddConstraint add ->
          new AlterTable.AddConstraint(
              add.constraints().stream().map(this::constraint).toList(), add.span());
      case AlterTable.SetDefault set when set.value() != null ->
          new AlterTable.SetDefault(
              set.column(),
              GeneratedDefault.is(set.value())
                  ? GeneratedDefault.of(table)
                  : (Constraint.Default) constraint(set.value()),
              set.span());
      case AlterTable.SetType set when set.computesValues() ->
          throw new UnsupportedSqlException(
              "in the sqlite dialect, USING supports only a cast of the column; convert the values"
                  + " with UPDATE before or after the type change");
      case AlterTable.SetType set ->
          new AlterTable.SetType(set.column(), declaration(set.type()), null, set.span());
      default -> change;
    };
  }

  /// Translates a column. A generated single-column primary key becomes an `INTEGER` key, for which
  /// nodes generate omitted values. Any other generated column gets a default.
  ///
  /// @param keys the primary key columns, if they are declared in a table constraint
  private ColumnDefinition column(ColumnDefinition column, Name table, List<Name> keys) {
    var constraints =
        new ArrayList<>(
            column.constraints().stream()
                .filter(constraint -> !isGenerated(constraint))
                .map(this::constraint)
                .toList());
    String type = column.type().toLowerCase(Locale.ROOT);
    boolean isSerial = SERIAL.matcher(type).matches();
    boolean isGenerated = isSerial || constraints.size() < column.constraints().size();
    boolean isKey =
        keys.size() == 1 && keys.getFirst().is(column.name())
            || constraints.stream().anyMatch(Constraint.PrimaryKey.class::isInstance);
    if (isGenerated && isKey) {
      return GeneratedDefault.key(column, constraints);
    }
    if (isGenerated) {
      constraints.removeIf(Constraint.NotNull.class::isInstance);
      constraints.add(new Constraint.NotNull(null, Span.SYNTHETIC));
      constraints.add(GeneratedDefault.of(table));
      constraints.sort(Comparator.comparing(GeneratedDefault::isMarker)); // markers must come last
    }
    return RangeGuard.applyTo(
        new ColumnDefinition(
            column.name(),
            !isSerial
                ? declaration(column.type())
                : type.startsWith("big") || type.endsWith("8") ? "bigint" : "integer",
            constraints,
            column.span()));
  }

  /// Returns the declared type for a column, which differs from the written one for an enum.
  private String declaration(String written) {
    SqlType type = ColumnTypes.named(written, translator.schema());
    return type != null && type.scalar().is(Kind.ENUM) ? ColumnTypes.stored(type) : written;
  }

  private static boolean isGenerated(Constraint constraint) {
    return constraint instanceof Constraint.Identity || GeneratedDefault.is(constraint);
  }

  private Constraint constraint(Constraint constraint) {
    return switch (constraint) {
      case Constraint.Default(var value, var span) ->
          new Constraint.Default(expression(value), span);
      case Constraint.Check(var condition, var conflict, var span) ->
          new Constraint.Check(expression(condition), conflict, span);
      case Constraint.Generated(var value, var stored, var span) ->
          new Constraint.Generated(expression(value), stored, span);
      default -> constraint;
    };
  }

  private Expression expression(Expression written) {
    Expression translated = toSqlite(written);
    if (!isPlainSqlite(translated)) {
      written.walk(this::requirePlainCast);
      throw postgresOnlySyntax();
    }
    return translated;
  }

  private Expression toSqlite(Expression written) {
    return translator.expression(new SqliteEquivalents().expression(written));
  }

  /// Rejects a cast for which SQLite has no equivalent, and otherwise returns true.
  private boolean requirePlainCast(Node node) {
    if (!(node instanceof Expression cast)) {
      return true;
    }
    Expression operand = cast.operandOfCast();
    if (operand != null && isPlainSqlite(toSqlite(operand)) && !isPlainSqlite(toSqlite(cast))) {
      throw new UnsupportedSqlException(
          ("the cast of %s to %s is not supported in a default, CHECK constraint, generated column"
                  + " or index, which SQLite evaluates for all clients; remove the cast, or compute"
                  + " the value in the application")
              .formatted(operand.span().text(), cast.castType()));
    }
    return true;
  }

  /// Replaces PostgreSQL functions and constant casts with plain SQLite where an equivalent exists.
  private final class SqliteEquivalents extends Rewriter {
    @Override
    public Expression expression(Expression node) {
      Expression cast = node.operandOfCast();
      return cast != null && isConstant(cast)
          ? constant(node, cast)
          : switch (node) {
            case Expression.Call call when NOW.contains(call.function().folded()) -> TIME_NOW;
            case Expression.Call call when RANDOM_UUID.contains(call.function().folded()) -> UUID;
            case Expression.Binary operation when IntegerRangeChecks.mayOverflow(operation) ->
                new Expression.Binary(
                    operand(operation.left()), operation.operator(), operand(operation.right()));
            default -> super.expression(node);
          };
    }

    /// Writes `1000::bigint` as `+1000`, which [IntegerRangeChecks] does not take for an `integer`.
    private Expression operand(Expression written) {
      if (written instanceof Expression.Unary signed) {
        return new Expression.Unary(signed.operator(), operand(signed.operand()), signed.span());
      }
      Expression value = expression(written);
      return written.operandOfCast() != null && value.sql().matches("-?\\d+")
          ? new Expression.Unary(Expression.UnaryOperator.PLUS, value)
          : value;
    }
  }

  /// Returns whether a tree calls no function that is available only to PostgreSQL clients.
  private static boolean isPlainSqlite(Node translated) {
    return !translated.contains(
        node -> node instanceof Expression.Call call && call.function().folded().startsWith("pg_"));
  }

  /// Folds a cast of a constant, or else drops it, because the column's affinity converts the value
  /// in the same way.
  private Expression constant(Expression cast, Expression operand) {
    Expression translated = translator.expression(cast);
    return isConstant(translated) ? translated : operand;
  }

  private static boolean isConstant(Expression value) {
    return value instanceof Expression.Literal
        || value instanceof Expression.Unary signed && isConstant(signed.operand());
  }

  /// Removes the qualifier `public`, the schema that contains all tables.
  public static Command withoutSchema(Command command) {
    Name schema = schema(command);
    return schema == null || !schema.is("public")
        ? command
        : switch (command) {
          case CreateTable table ->
              new CreateTable(
                  table.temporary(),
                  table.ifNotExists(),
                  null,
                  table.name(),
                  table.columns(),
                  table.constraints(),
                  table.withoutRowid(),
                  table.strict(),
                  table.select(),
                  table.span());
          case AlterTable alter ->
              new AlterTable(alter.ifExists(), null, alter.table(), alter.changes(), alter.span());
          case Command.CreateIndex index ->
              new Command.CreateIndex(
                  index.unique(),
                  index.ifNotExists(),
                  null,
                  index.name(),
                  index.table(),
                  index.columns(),
                  index.where(),
                  index.span());
          case Command.CreateView view ->
              new Command.CreateView(
                  view.temporary(),
                  view.ifNotExists(),
                  null,
                  view.name(),
                  view.columns(),
                  view.select(),
                  view.span());
          default -> command;
        };
  }

  /// Returns the schema that qualifies the statement's object, or null.
  static @Nullable Name schema(Command command) {
    return switch (command) {
      case CreateTable table -> table.schema();
      case CreateTrigger trigger -> trigger.schema();
      case AlterTable table -> table.schema();
      case Command.CreateIndex index -> index.schema();
      case Command.CreateView view -> view.schema();
      case Command.CreateVirtualTable table -> table.schema();
      case Command.Drop drop -> drop.schema();
      default -> null;
    };
  }
}
