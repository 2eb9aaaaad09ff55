package dev.verdigris.script;

import dev.verdigris.script.Node.Block;
import dev.verdigris.script.Token.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Parses tokens into statements. [ExpressionParser] parses the expressions in them.
final class Parser {
  /// The maximum nesting depth of blocks and expressions.
  static final int DEPTH_MAX = 100;

  private static final Set<String> BLOCK_KEYWORDS =
      Set.of("if", "for", "while", "loop", "switch", "try");

  private final List<Token> tokens;
  private final Map<String, Value.Function> functions = new HashMap<>();
  private final ExpressionParser expressions = new ExpressionParser(this);
  private int next;
  private int depth;

  Parser(List<Token> tokens) {
    this.tokens = tokens;
  }

  /// Parses the whole template.
  Block script() {
    Position at = peek().at();
    var statements = new ArrayList<Node>();
    while (peek().kind() != Kind.END) {
      statement(statements, true);
    }
    return new Block(at, statements);
  }

  /// Returns the parsed function definitions, indexed by [#key].
  Map<String, Value.Function> functions() {
    return functions;
  }

  /// Returns the key of a function. Functions are overloaded by their parameter count.
  static String key(String name, int parameters) {
    return name + "/" + parameters;
  }

  Token peek() {
    return tokens.get(next);
  }

  Token take() {
    Token token = tokens.get(next);
    next = Math.min(next + 1, tokens.size() - 1);
    return token;
  }

  boolean skip(String symbol) {
    boolean isNext = peek().isSymbol(symbol);
    next += isNext ? 1 : 0;
    return isNext;
  }

  boolean skipName(String name) {
    boolean isNext = peek().isName(name);
    next += isNext ? 1 : 0;
    return isNext;
  }

  Token expect(String symbol) {
    if (!peek().isSymbol(symbol)) {
      throw unexpected("'" + symbol + "'");
    }
    return take();
  }

  String name(String expected) {
    if (peek().kind() != Kind.NAME || ExpressionParser.RESERVED.contains(peek().text())) {
      throw unexpected(expected);
    }
    return take().text();
  }

  ScriptException unexpected(String expected) {
    return new ScriptException(
        peek().at(), "expected " + expected + " but found " + peek().describe());
  }

  /// Must be called before parsing a construct that can nest, with [#leave] called afterwards.
  void enter() {
    depth++;
    if (depth > DEPTH_MAX) {
      throw tooDeep(peek().at());
    }
  }

  static ScriptException tooDeep(Position at) {
    return new ScriptException(at, "more than " + DEPTH_MAX + " nested expressions");
  }

  void leave() {
    depth--;
  }

  Block block() {
    return statementsUntilBrace(expect("{").at());
  }

  /// Parses the statements between an opening brace, which was already consumed, and its closing
  /// brace.
  Block statementsUntilBrace(Position at) {
    enter();
    var statements = new ArrayList<Node>();
    while (!peek().isSymbol("}")) {
      if (peek().kind() == Kind.END) {
        throw new ScriptException(at, "'{' is not closed");
      }
      statement(statements, false);
    }
    take();
    leave();
    return new Block(at, statements);
  }

  private void statement(List<Node> statements, boolean isOutermost) {
    Token first = peek();
    if (skip(";")) {
      return;
    }
    if (first.kind() == Kind.LITERAL) {
      take();
      statements.add(new Node.Write(first.at(), first.text()));
    } else if (first.kind() == Kind.OUTPUT) {
      take();
      Node value = expressions.parse();
      if (take().kind() != Kind.OUTPUT_END) {
        next--;
        throw unexpected("'%>'");
      }
      statements.add(new Node.Output(first.at(), value));
    } else if (first.isName("fn") || first.isName("private")) {
      skipName("private");
      if (!isOutermost) {
        throw new ScriptException(first.at(), "functions must be defined at the top level");
      }
      function();
    } else {
      statements.add(codeStatement(first));
      boolean needsNoSemicolon =
          first.isSymbol("{") || first.kind() == Kind.NAME && BLOCK_KEYWORDS.contains(first.text());
      Token end = peek();
      if (!skip(";")
          && !needsNoSemicolon
          && !end.isSymbol("}")
          && !end.atTagBoundary()
          && end.kind() != Kind.END) {
        throw unexpected("';'");
      }
    }
  }

  private void function() {
    Position at = take().at();
    String name = name("the name of the function");
    expect("(");
    List<String> parameters = parameters(")");
    var function = new Value.Function(name, parameters, block(), null);
    if (functions.putIfAbsent(key(name, parameters.size()), function) != null) {
      throw new ScriptException(
          at, "duplicate function " + name + " with " + parameters.size() + " parameters");
    }
  }

  /// Parses parameter names up to and including `end`.
  List<String> parameters(String end) {
    var parameters = new ArrayList<String>();
    while (!skip(end)) {
      String name = name("a parameter");
      if (parameters.contains(name)) {
        throw new ScriptException(peek().at(), "duplicate parameter " + name);
      }
      parameters.add(name);
      if (!peek().isSymbol(end)) {
        expect(",");
      }
    }
    return parameters;
  }

  private Node codeStatement(Token first) {
    Position at = first.at();
    if (first.kind() == Kind.NAME) {
      switch (first.text()) {
        case "let", "const" -> {
          take();
          String name = name("the name of a variable");
          Node value = skip("=") ? expressions.parse() : unit(at);
          return new Node.Let(at, name, value, first.text().equals("const"));
        }
        case "for" -> {
          return forLoop();
        }
        case "try" -> {
          return tryStatement();
        }
        case "import", "export" ->
            throw new ScriptException(
                at,
                "'" + first.text() + "' is not supported: a template cannot access other files");
        default -> {
          if (BLOCK_KEYWORDS.contains(first.text())) {
            return expressions.controlFlow(take()); // no operator may follow
          }
        }
      }
    }
    return first.isSymbol("{") ? block() : expressions.parse();
  }

  /// Parses `for x in items { }` or `for (x, i) in items { }`.
  Node forLoop() {
    Position at = take().at();
    boolean hasCounter = skip("(");
    String name = name("the name of a variable");
    String counter = null;
    if (hasCounter) {
      expect(",");
      counter = name("the name of a variable");
      expect(")");
    }
    if (!skipName("in")) {
      throw unexpected("'in'");
    }
    return new Node.For(at, name, counter, expressions.parse(), block());
  }

  private Node tryStatement() {
    Position at = take().at();
    Block body = block();
    if (!skipName("catch")) {
      throw unexpected("'catch'");
    }
    String name = null;
    if (skip("(")) {
      name = name("the name of a variable");
      expect(")");
    }
    return new Node.Try(at, body, name, block());
  }

  /// Parses the optional value of `break`, `return` or `throw`.
  Node valueIfAny(Position at) {
    Token end = peek();
    boolean endsStatement =
        end.isSymbol(";")
            || end.isSymbol("}")
            || end.isSymbol(",")
            || end.isSymbol(")")
            || end.atTagBoundary()
            || end.kind() == Kind.END;
    return endsStatement ? unit(at) : expressions.parse();
  }

  static Node unit(Position at) {
    return new Node.Literal(at, Value.Unit.UNIT);
  }

  /// Returns the token after the next one, or the last token at the end of the input.
  Token peekSecond() {
    return tokens.get(Math.min(next + 1, tokens.size() - 1));
  }
}
