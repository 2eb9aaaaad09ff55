package dev.verdigris.cli.query;

import dev.verdigris.cli.output.Terminal;
import dev.verdigris.cli.sql.SqlInputException;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.node.files.TextFile;
import dev.verdigris.sql.lexer.StatementText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The options that supply the SQL statements for `query` and `exec`.
final class StatementOptions {
  private static final String STANDARD_INPUT = "-";
  private static final String INTERRUPTED = "interrupted";
  private static final Pattern SEQUENCE_WRITE =
      Pattern.compile("(?:DELETE FROM|INSERT INTO) \"?sqlite_sequence\\b");

  @Parameters(
      paramLabel = "SQL",
      arity = "0..1",
      description = "SQL to run, in quotes. If omitted or -, the SQL is read from standard input.")
  private @Nullable String sql;

  @Option(names = "--file", paramLabel = "FILE", description = "Read the SQL from this file.")
  private @Nullable Path file;

  @Mixin private ParameterOptions parameters;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "Cancel the statement or transaction after this time.")
  private @Nullable Long timeoutSeconds;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  StatementOptions() {}

  /// Returns whether the command line specifies neither SQL nor parameters.
  boolean isUnspecified() {
    return sql == null && file == null && parameters.isEmpty();
  }

  /// Returns one or more statements. Call this only once, because it may consume standard input.
  List<Statement> statements() throws IOException {
    String text = text();
    List<StatementText> statements = StatementText.split(text);
    if (statements.isEmpty()) {
      throw new CommandFailedException(
          file != null
              ? "there is no SQL in " + file
              : sql == null || sql.equals(STANDARD_INPUT)
                  ? "there is no SQL on standard input"
                  : "the SQL is empty");
    }
    try {
      return parameters.values().bindTo(withoutDumpBoilerplate(statements));
    } catch (SqlInputException invalid) {
      throw new ParameterException(command.commandLine(), invalid.getMessage(), invalid);
    }
  }

  private String text() throws IOException {
    if (file != null) {
      if (sql != null) {
        throw new ParameterException(
            command.commandLine(),
            "Specify the SQL either as an argument or with --file, not both");
      }
      return file.toString().equals(STANDARD_INPUT) ? readStandardInput() : TextFile.read(file);
    }
    if (sql == null && Terminal.isStandardInput()) {
      throw new ParameterException(
          command.commandLine(), "Missing SQL; pass it as a quoted argument or on standard input");
    }
    return sql == null || sql.equals(STANDARD_INPUT) ? readStandardInput() : sql;
  }

  private static String readStandardInput() throws IOException {
    byte[] bytes = System.in.readNBytes(TextFile.BYTES_MAX + 1);
    if (bytes.length > TextFile.BYTES_MAX) {
      throw new CommandFailedException(
          "the SQL on standard input exceeds the limit of "
              + TextFile.BYTES_MAX / (1024 * 1024)
              + " MiB");
    }
    return TextFile.decode(bytes, "the standard input");
  }

  /// Removes statements that are redundant here, so that an SQLite dump can be loaded. An enclosing
  /// `BEGIN` and `COMMIT`, which may follow leading `PRAGMA` statements, is removed because all
  /// statements run in one transaction anyway. Writes to `sqlite_sequence` are removed because
  /// nodes generate keys themselves.
  private static List<StatementText> withoutDumpBoilerplate(List<StatementText> statements) {
    var remaining = new ArrayList<>(statements);
    remaining.removeIf(statement -> SEQUENCE_WRITE.matcher(statement.text()).lookingAt());
    int begin = 0;
    while (begin < remaining.size() && remaining.get(begin).verb().equals("PRAGMA")) {
      begin++;
    }
    if (remaining.size() > begin + 2
        && remaining.get(begin).verb().equals("BEGIN")
        && List.of("COMMIT", "END").contains(remaining.getLast().verb())) {
      remaining.removeLast();
      remaining.remove(begin);
    }
    return remaining;
  }

  @Nullable Duration timeout() {
    if (timeoutSeconds != null && timeoutSeconds < 0) {
      throw new ParameterException(command.commandLine(), "--timeout must not be negative");
    }
    return timeoutSeconds == null ? null : Duration.ofSeconds(timeoutSeconds);
  }

  /// Adds an explanation to the bare `interrupted` error that a node returns when a statement times
  /// out.
  RuntimeException explainTimeout(ClientException failure) {
    if (!INTERRUPTED.equals(failure.getMessage())) {
      return failure;
    }
    return new CommandFailedException(
        INTERRUPTED
            + (timeoutSeconds == null
                ? ", probably by the default timeout of 60 s; use --timeout to allow more time"
                : ": the statement exceeded the --timeout of " + timeoutSeconds + " s"));
  }
}
