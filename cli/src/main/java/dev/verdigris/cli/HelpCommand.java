package dev.verdigris.cli;

import java.util.Iterator;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Prints the help for a command. `verdigris help db check` is equivalent to `verdigris db check
/// --help`.
@Command(name = "help", description = "Show the help for a command.")
final class HelpCommand implements Runnable {
  /// The command names that shell completion offers.
  static final class Names implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Commands.ALL.keySet().iterator();
    }
  }

  @Parameters(
      paramLabel = "COMMAND",
      completionCandidates = Names.class,
      description = "The command, such as: db check")
  private List<String> names = List.of();

  @Spec private CommandSpec spec;

  HelpCommand() {}

  @Override
  public void run() {
    CommandLine command = spec.root().commandLine();
    for (String name : names) {
      CommandLine next = command.getSubcommands().get(name);
      if (next == null) {
        throw new ParameterException(
            command,
            "Unknown command '" + command.getCommandSpec().qualifiedName() + " " + name + "'");
      }
      command = next;
    }
    command.usage(spec.commandLine().getOut());
  }
}
