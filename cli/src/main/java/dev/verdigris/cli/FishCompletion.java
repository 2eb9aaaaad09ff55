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
  private void add(CommandSpec command, String here) {
    List<CommandSpec> inner =
        command.subcommands().values().stream()
            .distinct()
            .map(CommandLine::getCommandSpec)
            .filter(one -> !one.usageMessage().hidden())
            .toList();
    String none =
        and(
            here,
            inner.isEmpty()
                ? ""
                : "not "
                    + SEEN
                    + inner.stream().map(CommandSpec::name).collect(Collectors.joining(" ")));
    for (CommandSpec one : inner) {
      line(none, "-f -a " + one.name(), one.usageMessage().description());
    }
    for (OptionSpec option : command.options()) {
      if (!option.hidden() && (here.isEmpty() || !option.inherited())) {
        line(here, names(option) + values(option), option.description());
      }
    }
    for (PositionalParamSpec operand : command.positionalParameters()) {
      if (operand.completionCandidates() != null) {
        line(here, values(operand).strip(), operand.description());
      }
    }
    for (CommandSpec one : inner) {
      add(one, and(here, SEEN + one.name()));
    }
  }

  private static String and(String one, String other) {
    return one + (one.isEmpty() || other.isEmpty() ? "" : "; and ") + other;
  }

  private void line(String condition, String what, String[] description) {
    script.append("complete -c ").append(program);
    if (!condition.isEmpty()) {
      script.append(" -n ").append(quoted(condition));
    }
    script
        .append(' ')
        .append(what)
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
