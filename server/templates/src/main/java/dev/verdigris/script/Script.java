package dev.verdigris.script;

import java.util.Map;
import java.util.function.Consumer;

/// A template that was understood, and can be run any number of times.
public final class Script {
  private final Node body;
  private final Map<String, Value.Function> functions;

  private Script(Node body, Map<String, Value.Function> functions) {
    this.body = body;
    this.functions = functions;
  }

  /// @throws ScriptException if the template makes no sense
  public static Script parse(String template) {
    var parser = new Parser(Lexer.read(template));
    return new Script(parser.script(), Map.copyOf(parser.functions()));
  }

  /// Runs the template; it sees nothing but what `functions` give it.
  ///
  /// @param printed is given what `print` prints
  /// @return all that it writes
  /// @throws ScriptException if it fails, or meets a limit
  public String run(Functions functions, Limits limits, Consumer<String> printed) {
    return new Interpreter(this.functions, functions, limits, printed).run(body);
  }
}
