package dev.verdigris.cli;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Renders the help texts of all commands as the Markdown of `docs/reference/cli.md`.
final class CommandReference {
  private CommandReference() {}

  static String render(CommandLine root) {
    var page = new StringBuilder("\n## Global options\n");
    appendArguments(page, root.getCommandSpec().options().stream());
    page.append("\n## Commands\n\n| Command | Purpose |\n|---|---|\n");
    for (CommandSpec command : subcommands(root.getCommandSpec())) {
      String firstSentence = description(command).split("(?<=\\.) ", 2)[0];
      page.append(
          "| [`%1$s`](#verdigris-%1$s) | %2$s |\n".formatted(command.name(), cell(firstSentence)));
    }
    subcommands(root.getCommandSpec()).forEach(command -> appendCommand(page, command, "##"));
    return page.toString();
  }

  private static void appendCommand(StringBuilder page, CommandSpec command, String heading) {
    List<CommandSpec> subcommands = subcommands(command);
    page.append(
        "\n%s `%s`\n\n%s\n".formatted(heading, command.qualifiedName(), description(command)));
    appendArguments(
        page,
        Stream.concat(
            command.positionalParameters().stream(),
            command.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp())
                // The order of options that are declared on methods differs between JVM runs.
                .sorted(Comparator.comparing(option -> option.longestName()))));
    String path = command.qualifiedName().substring("verdigris ".length());
    List<String> examples = Examples.BY_COMMAND.getOrDefault(path, List.of());
    if (!examples.isEmpty()) {
      page.append("\n```\n").append(String.join("\n", examples)).append("\n```\n");
    }
    subcommands.forEach(subcommand -> appendCommand(page, subcommand, "###"));
  }

  private static void appendArguments(StringBuilder page, Stream<? extends ArgSpec> arguments) {
    String rows =
        arguments
            .filter(argument -> !argument.hidden() && !argument.inherited())
            .map(argument ->
                "| %s | %s |\n"
                    .formatted(syntax(argument), cell(String.join(" ", argument.description()))))
            .collect(Collectors.joining());
    if (!rows.isEmpty()) {
      page.append("\n| Argument | Description |\n|---|---|\n").append(rows);
    }
  }

  private static String syntax(ArgSpec argument) {
    if (argument instanceof OptionSpec option) {
      String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
      return "`" + String.join("`, `", option.names()) + value + "`";
    }
    String label = argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
    return "`" + (argument.arity().min() == 0 ? "[" + label + "]" : label) + "`";
  }

  private static List<CommandSpec> subcommands(CommandSpec command) {
    return command.subcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .filter(subcommand -> !subcommand.usageMessage().hidden())
        .distinct()
        .toList();
  }

  /// Picocli stores a command's description as a format string.
  private static String description(CommandSpec command) {
    String format = String.join(" ", command.usageMessage().description());
    return String.format(Locale.ROOT, format).replace('\n', ' ');
  }

  private static String cell(String text) {
    return text.replace('\n', ' ').replace("|", "\\|");
  }
}
