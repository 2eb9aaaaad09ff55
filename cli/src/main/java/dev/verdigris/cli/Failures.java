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

/// Converts an exception to a message on standard error and an exit code.
final class Failures {
  private static final int UNAUTHORIZED = 401;

  private Failures() {}

  /// Reports a usage error and returns exit code 2.
  static int ofUsage(ParameterException failure, String[] arguments) {
    CommandLine command = failure.getCommandLine();
    PrintWriter err = command.getErr();
    String word = unknownCommand(failure);
    say(
        err,
        word == null
            ? String.valueOf(failure.getMessage())
            : "Unknown command '"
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

  /// @return the unknown command name, or null if the error has a different cause
  private static @Nullable String unknownCommand(ParameterException failure) {
    if (!(failure instanceof UnmatchedArgumentException unmatched)
        || failure.getCommandLine().getSubcommands().isEmpty()) {
      return null;
    }
    String first = unmatched.getUnmatched().getFirst();
    return first.startsWith("-") ? null : first;
  }

  /// Reports a failed command and returns exit code 1. Only unexpected exceptions print a stack
  /// trace.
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
                  + "; check that the agent is running, or specify its address with --api-addr");
      case ClientException refused when refused.status() == UNAUTHORIZED ->
          say(
              err,
              refused.getMessage() + "; set " + Target.TOKEN_VARIABLE + " to a valid token");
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
