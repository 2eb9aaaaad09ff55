package dev.verdigris.cli;

import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.agent.AgentCommand;
import dev.verdigris.cli.devcluster.TopologyException;
import dev.verdigris.cli.input.InputException;
import dev.verdigris.cli.nodes.NodeFailedException;
import dev.verdigris.cli.output.OutputClosedException;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.Privileges;
import dev.verdigris.cli.support.Target;
import dev.verdigris.client.ClientException;
import dev.verdigris.config.ConfigException;
import dev.verdigris.migration.MigrationException;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.files.FileProblem;
import dev.verdigris.node.storage.BackupRejectedException;
import dev.verdigris.pki.PkiException;
import dev.verdigris.text.Secrets;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/// Converts an exception to a message on standard error and an exit code.
final class ErrorReporter {
  private static final int UNAUTHORIZED = 401;

  private ErrorReporter() {}

  /// Reports a usage error and returns exit code 2.
  static int reportUsageError(ParameterException failure, String[] arguments) {
    CommandLine command = failure.getCommandLine();
    PrintWriter err = command.getErr();
    String word = unknownCommand(failure);
    printError(
        err,
        word == null
            ? String.valueOf(failure.getMessage())
            : "Unknown command '" + command.getCommandSpec().qualifiedName() + " " + word + "'");
    HyphenatedText.advice(failure, arguments).ifPresent(err::println);
    String synonym = word != null && command.getParent() == null ? Synonyms.ADVICE.get(word) : null;
    if (synonym != null) {
      err.println(synonym);
    } else if (!UnmatchedArgumentException.printSuggestions(failure, err)) {
      err.println("Try '" + command.getCommandSpec().qualifiedName() + " --help'.");
    }
    err.flush();
    return ExitCode.USAGE;
  }

  /// @return the unknown command name, or null if the error has a different cause
  private static @Nullable String unknownCommand(ParameterException failure) {
    if (!(failure instanceof UnmatchedArgumentException unmatched)
        || unmatched.getUnmatched().isEmpty()
        || failure.getCommandLine().getSubcommands().isEmpty()) {
      return null;
    }
    String first = unmatched.getUnmatched().getFirst();
    return first.startsWith("-") ? null : first;
  }

  /// Reports a failed command and returns exit code 1. Only unexpected exceptions print a stack
  /// trace.
  static int reportFailure(Exception failure, CommandLine command, ParseResult parsed) {
    boolean runsNode = command.getCommand() instanceof AgentCommand;
    return reportFailure(failure, command.getOut(), command.getErr(), !runsNode);
  }

  /// @param suggestsSudo false for a node, which as root would create files that its own user cannot open
  static int reportFailure(
      Exception failure, PrintWriter out, PrintWriter err, boolean suggestsSudo) {
    UnaryOperator<String> advised =
        message ->
            suggestsSudo && Privileges.needsRoot(message)
                ? message.strip() + "; run the command with sudo"
                : message;
    out.flush();
    switch (failure) {
      case OutputClosedException _ -> {}
      case ClientException unreachable
          when String.valueOf(unreachable.getMessage()).endsWith(": Connection refused") ->
          printError(
              err,
              unreachable.getMessage()
                  + "; check that the agent is running, or specify its address with --api-addr");
      case ClientException rejected when rejected.status() == UNAUTHORIZED ->
          printError(
              err, rejected.getMessage() + "; set " + Target.TOKEN_VARIABLE + " to a valid token");
      case CommandFailedException _,
          ClientException _,
          ConfigException _,
          AgentException _,
          TlsException _,
          PkiException _,
          MigrationException _,
          InputException _,
          TopologyException _,
          NodeFailedException _,
          BackupRejectedException _ ->
          printError(err, advised.apply(FailureReason.of(failure)));
      case IOException ioFailure ->
          printError(err, advised.apply(FileProblem.describeWithPath(ioFailure)));
      case InterruptedException _ -> printError(err, "interrupted");
      default -> {
        printError(err, "this is a bug in verdigris: " + failure);
        failure.printStackTrace(err);
      }
    }
    err.flush();
    return ExitCode.SOFTWARE;
  }

  private static void printError(PrintWriter err, String message) {
    err.println("verdigris: " + Secrets.redactUrls(message.strip()));
  }
}
