package dev.verdigris.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Changes what a running node writes into its log.
@Command(name = "log", description = "Change how much a running node logs.")
final class LogCommand extends CommandGroup {
  LogCommand() {}

  @Command(name = "set", description = "Log as a filter says, until `log reset` or a restart.")
  void set(
      @Parameters(paramLabel = "FILTER", description = "Such as debug, or info,http=debug")
          String filter) {
    ask("{\"Log\":{\"Set\":{\"filter\":" + PrettyJson.line(filter) + "}}}");
  }

  @Command(name = "reset", description = "Log as the configuration says.")
  void reset() {
    ask("{\"Log\":\"Reset\"}");
  }
}
