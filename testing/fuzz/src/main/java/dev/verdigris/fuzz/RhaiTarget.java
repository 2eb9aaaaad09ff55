package dev.verdigris.fuzz;

import dev.verdigris.script.Functions;
import dev.verdigris.script.Limits;
import dev.verdigris.script.Script;
import dev.verdigris.script.ScriptException;
import dev.verdigris.script.Value;
import java.util.List;

/// Templates, which are parsed and then run. Every query returns the same rows.
final class RhaiTarget extends TextTarget {
  /// Far below the real limits, so that an endless loop takes only milliseconds.
  private static final Limits LIMITS = new Limits(50_000, 100_000, 100_000, 10_000);

  private static final Value ROWS =
      new Value.Table(
          List.of("id", "title", "value"),
          List.of(
              List.of(new Value.Int(1), new Value.Text("a, \"é\""), new Value.Real(0.5, true)),
              List.of(new Value.Int(-2), Value.Unit.UNIT, new Value.Blob(new byte[] {0, -1}))));

  private static final Functions HOST = call -> call.name().equals("sql") ? ROWS : null;

  @Override
  List<String> exampleFiles() {
    return List.of(
        "server/templates/src/test/resources/**.{rhai,tsv}",
        "server/templates/src/test/java/dev/verdigris/script/*.java",
        "examples/nginx/*.rhai");
  }

  @Override
  boolean checkText(String text) {
    try {
      Script.parse(text).run(HOST, LIMITS, _ -> {});
      return true;
    } catch (ScriptException _) {
      return false;
    }
  }
}
