package dev.verdigris.cli;

import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.devcluster.TopologyException;
import dev.verdigris.cli.input.InputException;
import dev.verdigris.cli.nodes.NodeFailed;
import dev.verdigris.client.ClientException;
import dev.verdigris.config.ConfigException;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.files.FileProblem;
import dev.verdigris.node.storage.BackupRefused;
import java.io.IOException;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/// Turns what went wrong into a line on the standard error and an exit code.
final class Failures {
  private static final int UNAUTHORIZED = 401;

  private Failures() {}

  /// A command line that makes no sense: 2.
  static int ofUsage(ParameterException failure, String[] arguments) {
    CommandLine command = failure.getCommandLine();
    PrintWriter err = command.getErr();
    String word = unknownCommand(failure);
    say(
        err,
        word == null
            ? String.valueOf(failure.getMessage())
            : "There is no command '"
                + command.getCommandSpec().qualifiedName()
                + " "
                + word
                + "'");
    if (!UnmatchedArgumentException.printSuggestions(failure, err)) {
      err.println("Try '" + command.getCommandSpec().qualifiedName() + " --help'.");
    }
    err.flush();
    return ExitCode.USAGE;
  }

  /// @return null if it is not the command that makes no sense
  private static @Nullable String unknownCommand(ParameterException failure) {
    if (!(failure instanceof UnmatchedArgumentException unmatched)
        || failure.getCommandLine().getSubcommands().isEmpty()) {
      return null;
    }
    String first = unmatched.getUnmatched().getFirst();
    return first.startsWith("-") ? null : first;
  }

  /// A command that failed: 1. Only a failure nobody thought of shows its stack.
  static int ofCommand(Exception failure, CommandLine command, ParseResult parsed) {
    return ofCommand(failure, command.getOut(), command.getErr());
  }

  static int ofCommand(Exception failure, PrintWriter out, PrintWriter err) {
    out.flush();
    switch (failure) {
      case OutputClosed _ -> {}
      case ClientException absent
          when String.valueOf(absent.getMessage()).endsWith(": Connection refused") ->
          say(
              err,
              absent.getMessage()
                  + "; is the agent running? Give its address with"
                  + " --api-addr");
      case ClientException refused when refused.status() == UNAUTHORIZED ->
          say(
              err,
              refused.getMessage() + ": put one that the node knows into " + Target.TOKEN_VARIABLE);
      case CommandFailed _,
          ClientException _,
          ConfigException _,
          AgentException _,
          TlsException _,
          InputException _,
          TopologyException _,
          NodeFailed _,
          BackupRefused _ ->
          say(err, String.valueOf(failure.getMessage()));
      case IOException inFiles -> say(err, FileProblem.named(inFiles));
      case InterruptedException _ -> say(err, "interrupted");
      default -> {
        say(err, "this is a bug in verdigris: " + failure);
        failure.printStackTrace(err);
      }
    }
    err.flush();
    return ExitCode.SOFTWARE;
  }

  private static void say(PrintWriter err, String message) {
    err.println("verdigris: " + message.strip());
  }
}
