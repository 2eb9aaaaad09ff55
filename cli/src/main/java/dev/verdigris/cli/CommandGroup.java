package dev.verdigris.cli;

import java.io.PrintWriter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// A command that only holds others.
abstract class CommandGroup implements Runnable {
  @Spec private CommandSpec spec;

  /// Without a subcommand there is nothing to do: fails like any other incomplete command line.
  @Override
  public final void run() {
    throw new ParameterException(spec.commandLine(), "Which command?");
  }

  protected Target target() {
    return GlobalOptions.of(spec).target();
  }

  protected final PrintWriter out() {
    return spec.commandLine().getOut();
  }

  /// Asks the node and prints what it answers.
  protected final void ask(String command) {
    AdminOutput.ask(spec, command);
  }

  /// As [#ask], for a list.
  ///
  /// @param empty what it means that there is none, for people
  protected final void askForList(String command, String empty) {
    if (!AdminOutput.ask(spec, command)) {
      PrintWriter err = spec.commandLine().getErr();
      err.println("verdigris: " + empty);
      err.flush();
    }
  }

  /// Asks the node for a text and prints it as it is.
  protected final void askForText(String command) {
    AdminOutput.askForText(spec, command);
  }
}
