package dev.verdigris.cli.query;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/// Distinguishes SQL that starts with a comment (`-- like this`) from an option. It moves the SQL
/// after all options and a `--` separator, so that picocli treats it as an operand.
final class SqlArguments implements IParameterPreprocessor {
  private static final String END_OF_OPTIONS = "--";

  SqlArguments() {}

  /// @param arguments the command's arguments, with the first on top of the stack
  /// @return false, so that picocli goes on to parse the rearranged arguments
  @Override
  @SuppressWarnings("JdkObsolete") // required by picocli's interface
  public boolean preprocess(
      Stack<String> arguments, CommandSpec command, ArgSpec argument, Map<String, Object> info) {
    var rearranged = new ArrayList<String>();
    var operands = new ArrayList<String>();
    var unknown = new ArrayList<String>();
    while (!arguments.isEmpty()) {
      String next = arguments.pop();
      OptionSpec option = command.findOption(next);
      if (next.equals(END_OF_OPTIONS)) {
        while (!arguments.isEmpty()) {
          operands.add(arguments.pop());
        }
      } else if (option == null
          && (!next.startsWith("-") || next.equals("-") || isSql(next, command))) {
        operands.add(next);
      } else {
        requireKnown(next, command);
        rearranged.add(next);
        if (option == null && isUnknown(next, command)) {
          unknown.add(next);
        }
        if (option != null && option.arity().min() > 0 && !arguments.isEmpty()) {
          rearranged.add(arguments.pop());
        }
      }
    }
    if (operands.size() > 1 && !unknown.isEmpty()) {
      // One of the operands is probably the value of the unknown option.
      throw new UnmatchedArgumentException(command.commandLine(), unknown);
    }
    if (operands.size() > 1) {
      throw new ParameterException(
          command.commandLine(),
          "The SQL must be one argument, not " + operands.size() + "; enclose it in quotes");
    }
    if (!operands.isEmpty()) {
      rearranged.add(END_OF_OPTIONS);
      rearranged.addAll(operands);
    }
    Collections.reverse(rearranged);
    arguments.addAll(rearranged);
    return false;
  }

  /// Rejects an unknown short option such as `-x`, which picocli would otherwise treat as the SQL.
  private static void requireKnown(String argument, CommandSpec command) {
    if (argument.length() > 1
        && argument.startsWith("-")
        && !argument.startsWith("--")
        && !command.posixOptionsMap().containsKey(argument.charAt(1))) {
      throw new ParameterException(command.commandLine(), "Unknown option: '" + argument + "'");
    }
  }

  private static boolean isUnknown(String argument, CommandSpec command) {
    return argument.startsWith("--")
        && command.findOption(argument.replaceFirst("=.*", "")) == null;
  }

  /// Returns whether an argument that starts with `--` is SQL. An option name contains no
  /// whitespace, whereas a comment before a statement contains at least a line break.
  private static boolean isSql(String argument, CommandSpec command) {
    if (!argument.startsWith("--")) {
      return false;
    }
    int equals = argument.indexOf('=');
    String name = equals < 0 ? argument : argument.substring(0, equals);
    return command.findOption(name) == null
        && (name.chars().anyMatch(Character::isWhitespace) || argument.contains("\n"));
  }
}
