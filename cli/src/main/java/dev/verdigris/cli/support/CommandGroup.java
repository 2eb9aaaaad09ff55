package dev.verdigris.cli.support;

import dev.verdigris.admin.AdminRequest;
import java.io.PrintWriter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Base class for a command that only groups subcommands.
public abstract class CommandGroup implements Runnable {
  @Spec private CommandSpec spec;

  /// Reports a usage error, because no subcommand was given.
  @Override
  public final void run() {
    throw new ParameterException(spec.commandLine(), "Missing subcommand");
  }

  protected Target target() {
    return GlobalOptions.of(spec).target();
  }

  public final PrintWriter out() {
    return spec.commandLine().getOut();
  }

  /// Sends a request to the admin socket and prints the response.
  protected final void send(AdminRequest command) {
    AdminOutput.send(spec, command);
  }

  /// Like [#send], for a request that returns a list.
  ///
  /// @param emptyMessage the explanation to print to standard error if the list is empty
  protected final void sendAndPrintList(AdminRequest command, String emptyMessage) {
    if (!AdminOutput.send(spec, command)) {
      PrintWriter err = spec.commandLine().getErr();
      err.println("verdigris: " + emptyMessage);
      err.flush();
    }
  }

  /// Sends a request that returns a string, and prints the string without JSON formatting.
  protected final void sendAndPrintText(AdminRequest command) {
    AdminOutput.sendAndPrintText(spec, command);
  }
}
