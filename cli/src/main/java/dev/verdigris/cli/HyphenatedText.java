package dev.verdigris.cli;

import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.OverwrittenOptionException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/// Handles free text that starts with a hyphen, and that the parser has taken for an option.
final class HyphenatedText {
  /// The commands whose last operand can be any text, including `--help`.
  private static final Set<String> TAKE_ANY_TEXT = Set.of("verdigris kv put", "verdigris db lock");

  private HyphenatedText() {}

  /// Returns whether an argument has a form such as `--reason=-h`, which picocli rejects by
  /// default. Other command lines keep that default, so that a forgotten value does not consume the
  /// next option.
  static boolean isAttachedToOption(String[] arguments) {
    return Arrays.stream(arguments).anyMatch(each -> each.matches("(?s)--[a-z-]+=-\\D.*"));
  }

  /// Rejects a request for the help or the version that is probably text, such as `-h db`. The command
  /// would do nothing, and exit with 0.
  static void rejectAccidentalHelp(ParseResult root) {
    boolean isExact =
        root.originalArgs().stream().anyMatch(each -> each.matches("-[hV]+|--help|--version"));
    for (ParseResult parsed = root; parsed != null; parsed = parsed.subcommand()) {
      CommandSpec command = parsed.commandSpec();
      boolean followsOperand =
          TAKE_ANY_TEXT.contains(command.qualifiedName()) && !parsed.matchedPositionals().isEmpty();
      if ((parsed.isUsageHelpRequested() || parsed.isVersionHelpRequested())
          && (!isExact || followsOperand)) {
        throw new UnmatchedArgumentException(
            command.commandLine(),
            "An argument was read as --help or --version, so nothing was done");
      }
    }
  }

  /// Returns how to pass such text, if it may have caused a usage error.
  static Optional<String> advice(ParameterException failure, String[] arguments) {
    CommandSpec command = failure.getCommandLine().getCommandSpec();
    if (failure instanceof MissingParameterException missing
        && missing.getMissing().getFirst() instanceof OptionSpec option) {
      return String.valueOf(failure.getMessage()).contains("but found")
          ? Optional.of("If that is the value, write " + option.longestName() + "=VALUE.")
          : Optional.empty();
    }
    boolean mayBeOperand =
        (failure instanceof UnmatchedArgumentException
                || failure instanceof MissingParameterException
                || failure instanceof OverwrittenOptionException)
            && !command.positionalParameters().isEmpty()
            && Arrays.stream(arguments).anyMatch(each -> mayBeText(each, command));
    return mayBeOperand
        ? Optional.of(
            "To pass text that starts with a hyphen, put the options first, then `--`, then the"
                + " text.")
        : Optional.empty();
  }

  private static boolean mayBeText(String argument, CommandSpec command) {
    OptionSpec option = command.optionsMap().get(argument);
    return option == null ? argument.startsWith("-") : option.usageHelp() || option.versionHelp();
  }
}
