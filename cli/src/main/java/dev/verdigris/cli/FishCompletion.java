package dev.verdigris.cli;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Generates a completion script for fish, with one line for each command and option and the
/// condition under which it applies.
final class FishCompletion {
  private static final String SEEN = "__fish_seen_subcommand_from ";

  private final StringBuilder script = new StringBuilder();
  private final String program;

  private FishCompletion(String program) {
    this.program = program;
  }

  static String of(CommandSpec root) {
    var completion = new FishCompletion(root.name());
    completion.add(root, "");
    return completion.script.toString();
  }

  /// @param condition the fish condition that is true once this command has been typed; empty for
  ///     the root command
  private void add(CommandSpec command, String condition) {
    List<CommandSpec> subcommands =
        command.subcommands().values().stream()
            .distinct()
            .map(CommandLine::getCommandSpec)
            .filter(subcommand -> !subcommand.usageMessage().hidden())
            .toList();
    String noSubcommandYet =
        and(
            condition,
            subcommands.isEmpty()
                ? ""
                : "not "
                    + SEEN
                    + subcommands.stream().map(CommandSpec::name).collect(Collectors.joining(" ")));
    for (CommandSpec subcommand : subcommands) {
      line(noSubcommandYet, "-f -a " + subcommand.name(), subcommand.usageMessage().description());
    }
    for (OptionSpec option : command.options()) {
      if (!option.hidden() && (condition.isEmpty() || !option.inherited())) {
        line(condition, names(option) + values(option), option.description());
      }
    }
    for (PositionalParamSpec operand : command.positionalParameters()) {
      if (operand.completionCandidates() != null) {
        line(condition, values(operand).strip(), operand.description());
      }
    }
    for (CommandSpec subcommand : subcommands) {
      add(subcommand, and(condition, SEEN + subcommand.name()));
    }
  }

  private static String and(String left, String right) {
    return left + (left.isEmpty() || right.isEmpty() ? "" : "; and ") + right;
  }

  private void line(String condition, String completion, String[] description) {
    script.append("complete -c ").append(program);
    if (!condition.isEmpty()) {
      script.append(" -n ").append(quoted(condition));
    }
    script
        .append(' ')
        .append(completion)
        .append(" -d ")
        .append(quoted(String.join(" ", description)))
        .append('\n');
  }

  private static String names(OptionSpec option) {
    return List.of(option.names()).stream()
        .map(name -> name.startsWith("--") ? "-l " + name.substring(2) : "-s " + name.substring(1))
        .collect(Collectors.joining(" "));
  }

  private static String values(ArgSpec option) {
    if (option.arity().max() == 0) {
      return "";
    }
    if (option.completionCandidates() == null) {
      return " -r";
    }
    return " -x -a "
        + quoted(
            StreamSupport.stream(option.completionCandidates().spliterator(), false)
                .map(value -> value.toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(" ")));
  }

  private static String quoted(String text) {
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }
}
