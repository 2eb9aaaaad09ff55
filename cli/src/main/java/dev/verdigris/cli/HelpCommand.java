package dev.verdigris.cli;

import dev.verdigris.cli.support.CliCommand;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.UnmatchedArgumentException;

/// Prints the help for a command. `verdigris help db check` is equivalent to `verdigris db check
/// --help`.
@Command(name = "help", description = "Show the help for a command.")
final class HelpCommand extends CliCommand implements Runnable {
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

  @Option(
      names = "--all",
      description =
          "List all commands and global options, including superseded commands and those for"
              + " debugging.")
  private boolean all;

  HelpCommand() {}

  @Override
  public void run() {
    CommandLine command = spec().root().commandLine();
    for (String name : names) {
      CommandLine next = command.getSubcommands().get(name);
      if (next == null) {
        throw new UnmatchedArgumentException(command, List.of(name));
      }
      command = next;
    }
    if (all) {
      out().print(HelpText.complete(command));
      out().flush();
    } else {
      command.usage(out());
    }
  }
}
