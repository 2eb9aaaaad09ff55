package dev.verdigris.cli.support;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options of a command that prints a table on a terminal, and JSON into a pipe.
public final class ListFormat {
  @Option(names = "--table", description = "Print a table (default on a terminal).")
  private boolean isTable;

  @Option(names = "--json", description = "Print JSON (default otherwise).")
  private boolean isJson;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  ListFormat() {}

  public boolean isTable() {
    if (isTable && isJson) {
      throw new ParameterException(command.commandLine(), "Specify either --table or --json");
    }
    return isTable || (!isJson && GlobalOptions.of(command).isForPerson());
  }
}
