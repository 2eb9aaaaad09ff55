package dev.verdigris.cli.load;

import dev.verdigris.cli.load.Loader.Outcome;
import dev.verdigris.cli.load.TargetTable.Column;
import dev.verdigris.cli.output.StageProgress;
import dev.verdigris.cli.output.Terminal;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.GlobalOptions;
import dev.verdigris.cli.support.Interruption;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Loads a file into a table.
@Command(
    name = "load",
    description = "Load a CSV, TSV, JSON or JSON Lines file into a table.",
    sortOptions = false)
public final class LoadCommand implements Callable<Integer> {
  /// A type name as SQL writes it. Nothing else may become part of `CREATE TABLE`.
  private static final String TYPE_NAME = "[A-Za-z_][\\w ]*(\\(\\d+(, ?\\d+)?\\))?(\\[\\])?";

  /// The number of rows between updates of the progress line while reading.
  private static final int PROGRESS_ROWS = 1_024;

  @Parameters(index = "0", paramLabel = "TABLE", description = "Table that receives the rows.")
  private String tableName = "";

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      arity = "0..1",
      description = "File to load. If omitted or -, standard input is read.")
  private Path file = Source.STANDARD_INPUT;

  @Option(
      names = "--create",
      description = "Create the table if it does not exist, with types that fit all rows.")
  private boolean creates;

  @Option(names = "--upsert", description = "Update the rows whose key already exists.")
  private boolean upserts;

  @Option(
      names = "--key",
      paramLabel = "COLUMN",
      split = ",",
      description = "Primary key for --create, or unique columns by which --upsert finds a row.")
  private List<String> key = new ArrayList<>();

  @Option(
      names = "--generate-key",
      description = "With --create, add a generated key even if the input has a column id.")
  private boolean generatesKey;

  @Option(
      names = "--type",
      paramLabel = "COLUMN=TYPE",
      description = "Read a column as this SQL type, and declare it so with --create. Repeatable.")
  private Map<String, String> types = new LinkedHashMap<>();

  @Option(names = "--ignore-unknown", description = "Skip the fields that are not columns.")
  private boolean ignoresUnknown;

  @Option(
      names = "--resume-after",
      paramLabel = "ROWS",
      description = "Skip this many rows, which an earlier run has loaded.")
  private long skippedRows;

  @Option(
      names = "--dry-run",
      description = "Check all rows and print any CREATE TABLE statement, but write nothing.")
  private boolean isDryRun;

  @Mixin private InputOptions input;
  @Spec private CommandSpec spec;

  /// The notices that have been printed. There are at most a few for each field.
  private final Set<String> noticed = ConcurrentHashMap.newKeySet();

  LoadCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    validateOptions();
    try (Source source = Source.open(file)) {
      VerdigrisClient node = GlobalOptions.of(spec).target().api();
      TargetTable table = TargetTable.read(node, tableName);
      if (table != null) {
        return load(node, source, new TableInference.Result(table, "", Map.of()));
      }
      if (!creates) {
        throw new CommandFailedException(
            "there is no table " + tableName + "; specify --create to create it from the input");
      }
      try (Source rewindable = source.rewindable()) {
        TableInference.Result inferred = infer(rewindable);
        rewindable.rewind();
        return load(node, rewindable, inferred);
      }
    } catch (LoadException failure) {
      return fail(new Outcome(0, null, List.of(), failure.problem()));
    }
  }

  private void validateOptions() {
    require(
        !file.equals(Source.STANDARD_INPUT) || !Terminal.isStandardInput(),
        "Missing FILE; specify a file, or pass the rows on standard input");
    require(skippedRows >= 0, "--resume-after must not be negative");
    require(
        input.headerLine == null || input.headerLine >= 0, "--header-line must not be negative");
    require(key.isEmpty() || creates || upserts, "--key requires --create or --upsert");
    require(
        !generatesKey || creates && key.isEmpty() && !upserts,
        "--generate-key requires --create, and excludes --key and --upsert");
    types
        .values()
        .forEach(
            type -> require(type.matches(TYPE_NAME), "--type: '" + type + "' is not a type name"));
  }

  private void require(boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }

  private TableInference.Result infer(Source source) throws IOException {
    require(!input.lacksNames(), "--create with --header-line 0 requires --columns");
    RecordReader records = input.open(source, file, _ -> false, this::notice);
    var progress = new StageProgress(spec.commandLine().getErr());
    try {
      var inference = new TableInference(records, numbers(records), reading(progress, source));
      TableInference.Result result = inference.table(tableName, key, generatesKey, types);
      inference.notices().forEach(this::notice);
      return result;
    } finally {
      progress.end();
    }
  }

  private static LongConsumer reading(StageProgress progress, Source source) {
    return rows -> {
      if (rows % PROGRESS_ROWS == 0) {
        progress.update("rows read" + source.progress(), rows);
      }
    };
  }

  private NumberReader.Context numbers(RecordReader records) {
    return new NumberReader.Context(
        input.decimal, records.impliesDecimalPoint(), records instanceof JsonRecords);
  }

  /// @param target the table, with empty SQL if it exists
  private int load(VerdigrisClient node, Source source, TableInference.Result target)
      throws IOException, InterruptedException {
    TargetTable table = target.table();
    boolean exists = target.sql().isEmpty();
    if (input.lacksNames()) {
      table.columns().stream()
          .filter(each -> !each.isGenerated())
          .forEach(each -> input.columns.add(each.name()));
    }
    RecordReader records =
        input.open(source, file, name -> exists && table.indexOf(name) >= 0, this::notice);
    List<Integer> conflictKey = conflictKey(table);
    var rows =
        new RowMapper(
            records,
            table,
            converters(table, numbers(records), target.marks()),
            new RowMapper.Rules(conflictKey, ignoresUnknown, skippedRows),
            this::notice);
    PrintWriter out = spec.commandLine().getOut();
    var progress = new StageProgress(spec.commandLine().getErr());
    if (isDryRun) {
      long count = check(rows, progress, source);
      out.print(exists ? "" : target.sql() + ";\n");
      out.flush();
      notice("checked " + count(count) + "; nothing was written");
      return ExitCode.OK;
    }
    // The report must be printed before the interruption lets the process exit.
    try (Interruption interruption = Interruption.install()) {
      Outcome outcome =
          new Loader(node, rows, new InsertStatements(table, conflictKey), this::notice)
              .run(
                  exists ? List.of() : List.of(Statement.of(target.sql())),
                  interruption::isRequested,
                  loaded -> progress.update("rows loaded" + source.progress(), loaded));
      progress.end();
      if (!exists && (outcome.failure() == null || outcome.rows() > 0)) {
        out.print(target.sql() + ";\n");
      }
      if (outcome.failure() == null) {
        out.print("Loaded " + count(outcome.rows()) + " into " + tableName + "\n");
      }
      out.flush();
      return outcome.failure() == null ? ExitCode.OK : fail(outcome);
    }
  }

  private static long check(RowMapper rows, StageProgress progress, Source source) {
    LongConsumer update = reading(progress, source);
    long count = 0;
    try {
      while (rows.next() != null) {
        update.accept(++count);
      }
      return count;
    } finally {
      progress.end();
    }
  }

  private List<Integer> conflictKey(TargetTable table) {
    if (!upserts) {
      return List.of();
    }
    List<Integer> columns =
        key.isEmpty()
            ? table.indexes(Column::isKey)
            : key.stream().map(name -> table.require(name, "--key")).toList();
    if (columns.isEmpty()) {
      throw new LoadException(
          "table " + tableName + " has no primary key; specify unique columns with --key");
    }
    return columns;
  }

  private List<ValueConverter> converters(
      TargetTable table, NumberReader.Context numbers, Map<String, DecimalMark> marks) {
    var specified = new HashMap<Integer, SqlType>();
    types.forEach(
        (name, type) -> specified.put(table.require(name, "--type"), TargetTable.type(type)));
    var converters = new ArrayList<ValueConverter>();
    for (Column column : table.columns()) {
      converters.add(
          new ValueConverter(
              column,
              specified.get(converters.size()),
              new NumberReader(numbers, marks.get(column.name())),
              input.dateOrder));
    }
    return converters;
  }

  /// Prints the cause of a failure, the state of the table, and how to continue.
  private int fail(Outcome outcome) {
    PrintWriter err = spec.commandLine().getErr();
    String name = file.equals(Source.STANDARD_INPUT) ? "standard input" : file.toString();
    err.println("verdigris: " + name + ": " + outcome.failure());
    Row last = outcome.last();
    long done = skippedRows + outcome.rows();
    String loaded =
        last == null
            ? "no rows were loaded"
            : "loaded " + count(outcome.rows()) + ", up to and including line " + last.line();
    if (outcome.inDoubt().isEmpty()) {
      err.println(
          "verdigris: "
              + loaded
              + (last == null
                  ? ""
                  : "; to continue, repeat the command with --resume-after " + done));
    } else {
      List<Row> rows = outcome.inDoubt();
      err.println(
          ("verdigris: %s for certain; the next %s (lines %d to %d) were sent, and either all or"
                  + " none of them were stored. Look for the row in line %d, and repeat the command"
                  + " with --resume-after %d if it is missing, or --resume-after %d if it exists")
              .formatted(
                  loaded,
                  count(rows.size()),
                  rows.getFirst().line(),
                  rows.getLast().line(),
                  rows.getLast().line(),
                  done,
                  done + rows.size()));
    }
    err.flush();
    return ExitCode.SOFTWARE;
  }

  private static String count(long rows) {
    return String.format(Locale.ROOT, "%,d %s", rows, rows == 1 ? "row" : "rows");
  }

  /// Prints each notice once, although the input may be read twice.
  private void notice(String text) {
    if (noticed.add(text)) {
      PrintWriter err = spec.commandLine().getErr();
      err.println((Terminal.isStandardError() ? "\r\u001b[K" : "") + "verdigris: " + text);
      err.flush();
    }
  }
}
