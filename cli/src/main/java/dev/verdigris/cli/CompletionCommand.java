package dev.verdigris.cli;

import dev.verdigris.cli.support.CliCommand;
import java.io.PrintWriter;
import java.util.Locale;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Prints a shell completion script.
@Command(name = "completion", description = "Print a shell completion script.")
final class CompletionCommand extends CliCommand implements Runnable {
  enum Shell {
    BASH,
    ZSH,
    FISH;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Parameters(paramLabel = "SHELL", description = "One of bash, zsh or fish.")
  private Shell shell = Shell.BASH;

  CompletionCommand() {}

  @Override
  public void run() {
    CommandLine root = spec().root().commandLine();
    PrintWriter out = out();
    out.print(
        switch (shell) {
          case BASH, ZSH -> AutoComplete.bash(spec().root().name(), root);
          case FISH -> FishCompletion.of(root.getCommandSpec());
        });
    out.flush();
  }
}
