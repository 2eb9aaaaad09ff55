package dev.verdigris.script;

import java.util.Map;
import java.util.function.Consumer;

/// A parsed template, which can be run any number of times.
public final class Script {
  private final Node.Block body;
  private final Map<String, Value.Function> functions;

  private Script(Node.Block body, Map<String, Value.Function> functions) {
    this.body = body;
    this.functions = functions;
  }

  /// @throws ScriptException if the template has a syntax error
  public static Script parse(String template) {
    var parser = new Parser(Lexer.read(template));
    return new Script(parser.script(), Map.copyOf(parser.functions()));
  }

  /// Runs the template, which can access only what `functions` provide.
  ///
  /// @param printSink receives the output of `print`
  /// @return the rendered output
  /// @throws ScriptException if the script fails or exceeds a limit
  public String run(Functions functions, Limits limits, Consumer<String> printSink) {
    try (var memory = new MemoryAccount(MemoryBudget.STANDALONE)) {
      return run(functions, limits, memory, printSink);
    }
  }

  /// Like [#run(Functions, Limits, Consumer)], with memory that is shared with other scripts.
  public String run(
      Functions functions, Limits limits, MemoryAccount memory, Consumer<String> printSink) {
    return new Interpreter(this.functions, functions, limits, memory, printSink).run(body);
  }
}
