package dev.verdigris.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/// Selects the commands that the help lists: by default what most users need, and otherwise all.
final class HelpText {
  /// The root's help. With the next prompt, it fits a terminal of 80 by 24 characters.
  private static final String SHORT =
      """
      Usage: verdigris COMMAND [OPTIONS]
      Service discovery without servers or a quorum, on a replicated SQLite database.

      Set up    demo        Try a local cluster
                init        Create a cluster on its first host
                join        Add this host to a cluster
                join-token  Create a token for `join`
                agent       Run a node; `agent --dev` needs no configuration
      Use       service     Register, list and explain services
                template    Render files, such as a proxy's routes, from queries
                kv          Read and write keys
                query       Read rows with SQL
                exec        Write rows with SQL
      Check     members     List the hosts and their state
                status      Show the state of this node
                doctor      Find out what to fix
                console     Open the web console
      Manage    reload      Apply changed configuration and schema files
                node        Remove a host, or leave the cluster
                user        Add users and tokens
                backup      Back up the database

      `verdigris help COMMAND` explains one. `verdigris help --all` lists all.
      """;

  /// The subcommands that are superseded. Shell completion and the manual's reference still have them.
  private static final List<String> SUPERSEDED =
      List.of(
          "cluster members",
          "cluster membership-states",
          "cluster remove",
          "cluster confirm-members");

  private static final String COMMAND_LIST = UsageMessageSpec.SECTION_KEY_COMMAND_LIST;

  private HelpText() {}

  /// Makes the help of `root` and its subcommands short.
  static void shorten(CommandLine root) {
    UsageMessageSpec usage = root.getCommandSpec().usageMessage();
    usage.sectionKeys(List.of(COMMAND_LIST));
    usage.sectionMap().put(COMMAND_LIST, _ -> SHORT);
    for (CommandLine command : root.getSubcommands().values()) {
      command.getHelpSectionMap().put(COMMAND_LIST, HelpText::currentCommands);
    }
  }

  /// Returns the help of `command` with all its subcommands.
  static String complete(CommandLine command) {
    UsageMessageSpec usage = command.getCommandSpec().usageMessage();
    if (command.getParent() != null) {
      usage.sectionMap().put(COMMAND_LIST, Help::commandList);
      return command.getUsageMessage();
    }
    var keys = new ArrayList<>(new UsageMessageSpec().sectionKeys());
    keys.remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
    keys.remove(COMMAND_LIST);
    keys.add(keys.indexOf(UsageMessageSpec.SECTION_KEY_DESCRIPTION) + 1, COMMAND_LIST);
    usage.sectionKeys(keys);
    usage.sectionMap().put(COMMAND_LIST, HelpText::commandsByTask);
    return command.getUsageMessage();
  }

  private static String currentCommands(Help help) {
    Map<String, Help> listed = new LinkedHashMap<>(help.subcommands());
    listed.keySet().removeIf(name -> SUPERSEDED.contains(help.commandSpec().name() + " " + name));
    return help.commandList(listed);
  }

  private static String commandsByTask(Help root) {
    var text = new StringBuilder();
    for (Commands.Group group : Commands.GROUPS) {
      var listed = new LinkedHashMap<String, Help>();
      group
          .commands()
          .forEach(
              each -> listed.compute(each.getKey(), (name, _) -> root.subcommands().get(name)));
      text.append("%n%s:%n%s".formatted(group.heading(), root.commandList(listed)));
    }
    return text
        + "%nSuperseded; see `verdigris help --all cluster`:%n  verdigris %s%n%nGlobal options:%n"
            .formatted(String.join("\n  verdigris ", SUPERSEDED));
  }
}
