package dev.verdigris.cli.kv;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Lets the value of `kv put` start with a hyphen, unless it is one of the command's options. It moves
/// the key and the value after all options and a `--` separator.
final class PutArguments implements IParameterPreprocessor {
  PutArguments() {}

  /// @param arguments the command's arguments, with the first on top of the stack
  /// @return false, so that picocli goes on to parse them
  @Override
  @SuppressWarnings("JdkObsolete") // required by picocli's interface
  public boolean preprocess(
      Stack<String> arguments, CommandSpec command, ArgSpec argument, Map<String, Object> info) {
    var options = new ArrayList<String>();
    var operands = new ArrayList<String>();
    Iterator<String> remaining = arguments.reversed().iterator();
    while (remaining.hasNext()) {
      String next = remaining.next();
      OptionSpec option = command.optionsMap().get(next.split("=", 2)[0]);
      if (option == null) {
        operands.add(next);
        continue;
      }
      options.add(next);
      if (option.arity().min() > 0 && !next.contains("=") && remaining.hasNext()) {
        options.add(remaining.next());
      }
    }
    if (operands.size() == 2 && !operands.getFirst().startsWith("-") && !arguments.contains("--")) {
      arguments.clear();
      arguments.addAll(operands.reversed());
      arguments.push("--");
      arguments.addAll(options.reversed());
    }
    return false;
  }
}
