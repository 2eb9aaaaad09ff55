package dev.verdigris.cli;

import dev.verdigris.cli.sql.SqlInputException;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.node.files.TextFile;
import dev.verdigris.sql.StatementText;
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

/// The statements of `query` and `exec`.
final class StatementOptions {
  private static final String STANDARD_INPUT = "-";
  private static final String INTERRUPTED = "interrupted";
  private static final Pattern OF_SEQUENCES =
      Pattern.compile("(?:DELETE FROM|INSERT INTO) \"?sqlite_sequence\\b");

  @Parameters(
      paramLabel = "SQL",
      arity = "0..1",
      description =
          "SQL, in quotes. If it is -, " + "or not there, it is read from the standard input.")
  private @Nullable String sql;

  @Option(names = "--file", paramLabel = "FILE", description = "Read the SQL from this file.")
  private @Nullable Path file;

  @Mixin private ParameterOptions parameters;

  @Option(names = "--timeout", paramLabel = "SECONDS", description = "How long the node may take.")
  private @Nullable Long timeoutSeconds;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  StatementOptions() {}

  /// Whether nothing says where the SQL is, nor what its parameters are.
  boolean isLeftOpen() {
    return sql == null && file == null && parameters.areNone();
  }

  /// At least one. To be asked for once: the standard input has an end.
  List<Statement> statements() throws IOException {
    String text = text();
    List<StatementText> statements = StatementText.split(text);
    if (statements.isEmpty()) {
      throw new CommandFailed(
          file != null
              ? "there is no SQL in " + file
              : sql == null || sql.equals(STANDARD_INPUT)
                  ? "there is no SQL on the standard input"
                  : "the SQL is empty");
    }
    try {
      return parameters.values().bindTo(withoutFrame(statements));
    } catch (SqlInputException wrong) {
      throw new ParameterException(command.commandLine(), wrong.getMessage(), wrong);
    }
  }

  private String text() throws IOException {
    if (file != null) {
      if (sql != null) {
        throw new ParameterException(
            command.commandLine(), "Give the SQL or a --file with it, not both");
      }
      return file.toString().equals(STANDARD_INPUT) ? piped() : TextFile.read(file);
    }
    if (sql == null && Terminal.isStandardInput()) {
      throw new ParameterException(
          command.commandLine(), "Which SQL? Give it in quotes, or" + " pipe it in");
    }
    return sql == null || sql.equals(STANDARD_INPUT) ? piped() : sql;
  }

  private static String piped() throws IOException {
    byte[] bytes = System.in.readNBytes(TextFile.BYTES_MAX + 1);
    if (bytes.length > TextFile.BYTES_MAX) {
      throw new CommandFailed(
          "the standard input has more than "
              + TextFile.BYTES_MAX / (1024 * 1024)
              + " MiB: that is no statement");
    }
    return TextFile.decode(bytes, "the standard input");
  }

  /// `BEGIN` and `COMMIT` around all others say what holds anyway. Dumps of SQLite have a
  /// `PRAGMA` before them, and say where `AUTOINCREMENT` goes on, which nodes know by themselves.
  private static List<StatementText> withoutFrame(List<StatementText> statements) {
    var left = new ArrayList<>(statements);
    left.removeIf(statement -> OF_SEQUENCES.matcher(statement.text()).lookingAt());
    int begin = 0;
    while (begin < left.size() && left.get(begin).verb().equals("PRAGMA")) {
      begin++;
    }
    if (left.size() > begin + 2
        && left.get(begin).verb().equals("BEGIN")
        && List.of("COMMIT", "END").contains(left.getLast().verb())) {
      left.removeLast();
      left.remove(begin);
    }
    return left;
  }

  @Nullable Duration timeout() {
    if (timeoutSeconds != null && timeoutSeconds < 0) {
      throw new ParameterException(
          command.commandLine(), "--timeout takes no negative number of seconds");
    }
    return timeoutSeconds == null ? null : Duration.ofSeconds(timeoutSeconds);
  }

  /// A node that ends a statement at its time limit says `interrupted`, and not why.
  RuntimeException explained(ClientException failure) {
    if (!INTERRUPTED.equals(failure.getMessage())) {
      return failure;
    }
    return new CommandFailed(
        INTERRUPTED
            + (timeoutSeconds == null
                ? ", as after 60 seconds: --timeout gives it longer"
                : ": it was not done within --timeout, " + timeoutSeconds + " s"));
  }
}
