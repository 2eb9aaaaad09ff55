package dev.verdigris.cli;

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

/// Tells SQL that begins with a comment, `-- like this`, from an option, and puts the SQL behind
/// all options and a `--`, where the parser looks for none.
final class SqlArguments implements IParameterPreprocessor {
  private static final String END_OF_OPTIONS = "--";

  SqlArguments() {}

  /// @param arguments those of the command, the first on top
  /// @return false, as the parser is to go on with what is there now
  @Override
  @SuppressWarnings("JdkObsolete") // picocli's own type
  public boolean preprocess(
      Stack<String> arguments, CommandSpec command, ArgSpec argument, Map<String, Object> info) {
    var others = new ArrayList<String>();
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
        others.add(next);
        if (option == null && isUnknown(next, command)) {
          unknown.add(next);
        }
        if (option != null && option.arity().min() > 0 && !arguments.isEmpty()) {
          others.add(arguments.pop());
        }
      }
    }
    if (operands.size() > 1 && !unknown.isEmpty()) {
      // One of the operands is its value.
      throw new UnmatchedArgumentException(command.commandLine(), unknown);
    }
    if (operands.size() > 1) {
      throw new ParameterException(
          command.commandLine(),
          "The SQL must be one argument, not " + operands.size() + ": put it in quotes");
    }
    if (!operands.isEmpty()) {
      others.add(END_OF_OPTIONS);
      others.addAll(operands);
    }
    Collections.reverse(others);
    arguments.addAll(others);
    return false;
  }

  /// The parser would take `-x` for an operand, that is for the SQL.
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

  /// An option has a name without blanks and, if it has a value, a `=` behind it. A comment that
  /// stands before a statement ends with its line.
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
