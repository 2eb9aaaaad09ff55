package dev.verdigris.cli;

import dev.verdigris.cli.sql.JsonValue;
import dev.verdigris.cli.sql.ParameterValues;
import dev.verdigris.cli.sql.SqlInputException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Values for the parameters of SQL. Those without a name count in the order of the command line,
/// whichever option each comes with, so the parser hands them over one by one.
final class ParameterOptions {
  private final ParameterValues values = new ParameterValues();

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  ParameterOptions() {}

  ParameterValues values() {
    return values;
  }

  boolean areNone() {
    return values.isEmpty();
  }

  @Option(
      names = "--param",
      paramLabel = "TEXT",
      arity = "1",
      description = "Value of the next parameter, bound as TEXT; may be repeated.")
  void text(List<String> all) {
    last(all, values::add);
  }

  @Option(
      names = "--param-json",
      paramLabel = "JSON",
      arity = "1",
      description =
          "Value of the"
              + " next parameter: 5, 1.5, null, \"text\", or [0,255] for a BLOB; may be repeated.")
  void json(List<String> all) {
    last(all, text -> values.add(JsonValue.read(text)));
  }

  @Option(
      names = "--param-blob",
      paramLabel = "HEX",
      arity = "1",
      description = "Value of the" + " next parameter, bound as a BLOB: 00ff; may be repeated.")
  void blob(List<String> all) {
    last(all, text -> values.add(JsonValue.blob(text)));
  }

  @Option(
      names = "--named",
      paramLabel = "NAME=TEXT",
      arity = "1",
      description = "Value of the parameter :NAME, bound as TEXT; may be repeated.")
  void namedText(List<String> all) {
    last(all, assignment -> values.addNamed(assignment, text -> text));
  }

  @Option(
      names = "--named-json",
      paramLabel = "NAME=JSON",
      arity = "1",
      description = "Value of the parameter :NAME, as in --param-json; may be repeated.")
  void namedJson(List<String> all) {
    last(all, assignment -> values.addNamed(assignment, JsonValue::read));
  }

  /// @param all that the option was given so far; the parser also begins with none
  private void last(@Nullable List<String> all, Consumer<String> taking) {
    if (all == null || all.isEmpty()) {
      return;
    }
    try {
      taking.accept(all.getLast());
    } catch (SqlInputException wrong) {
      throw new ParameterException(command.commandLine(), wrong.getMessage(), wrong);
    }
  }
}
