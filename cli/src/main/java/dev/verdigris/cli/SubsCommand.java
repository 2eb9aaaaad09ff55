package dev.verdigris.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The live queries of a node.
@Command(name = "subs", description = "Ask a node about its live queries.")
final class SubsCommand extends CommandGroup {
  SubsCommand() {}

  @Command(name = "list", description = "Print the live queries, and what each costs.")
  void list() {
    ask("{\"Subs\":\"List\"}");
  }

  @Command(name = "info", description = "Print what is known of one live query.")
  void info(
      @Option(
              names = "--hash",
              paramLabel = "HASH",
              description = "Of its text, as `list` prints it.")
          @Nullable String hash,
      @Option(
              names = "--id",
              paramLabel = "UUID",
              description = "Its id. The hash wins if both are given.")
          @Nullable String id) {
    ask(
        "{\"Subs\":{\"Info\":{\"hash\":"
            + PrettyJson.line(hash)
            + ",\"id\":"
            + PrettyJson.line(id)
            + "}}}");
  }
}
