package dev.verdigris.cli.query;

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

/// The options that supply SQL parameter values. Positional values are bound in command-line order
/// across all these options, so each value is recorded as soon as it is parsed.
final class ParameterOptions {
  private final ParameterValues values = new ParameterValues();

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  ParameterOptions() {}

  ParameterValues values() {
    return values;
  }

  boolean isEmpty() {
    return values.isEmpty();
  }

  @Option(
      names = "--param",
      paramLabel = "TEXT",
      arity = "1",
      description = "Bind the next positional parameter to a TEXT value. Repeatable.")
  void text(List<String> all) {
    acceptLatest(all, values::add);
  }

  @Option(
      names = "--param-json",
      paramLabel = "JSON",
      arity = "1",
      description =
          "Bind the next positional parameter to a JSON value: 5, 1.5, null, \"text\", or [0,255]"
              + " for a BLOB. Repeatable.")
  void json(List<String> all) {
    acceptLatest(all, text -> values.add(JsonValue.read(text)));
  }

  @Option(
      names = "--param-blob",
      paramLabel = "HEX",
      arity = "1",
      description =
          "Bind the next positional parameter to a BLOB in hexadecimal, such as 00ff. Repeatable.")
  void blob(List<String> all) {
    acceptLatest(all, text -> values.add(JsonValue.blob(text)));
  }

  @Option(
      names = "--named",
      paramLabel = "NAME=TEXT",
      arity = "1",
      description = "Bind the parameter :NAME to a TEXT value. Repeatable.")
  void namedText(List<String> all) {
    acceptLatest(all, assignment -> values.addNamed(assignment, text -> text));
  }

  @Option(
      names = "--named-json",
      paramLabel = "NAME=JSON",
      arity = "1",
      description = "Bind the parameter :NAME to a JSON value, as with --param-json. Repeatable.")
  void namedJson(List<String> all) {
    acceptLatest(all, assignment -> values.addNamed(assignment, JsonValue::read));
  }

  /// Passes the most recent value of an option to `consumer`.
  ///
  /// @param all the option's values so far; picocli first calls the setter with none
  private void acceptLatest(@Nullable List<String> all, Consumer<String> consumer) {
    if (all == null || all.isEmpty()) {
      return;
    }
    try {
      consumer.accept(all.getLast());
    } catch (SqlInputException invalid) {
      throw new ParameterException(command.commandLine(), invalid.getMessage(), invalid);
    }
  }
}
