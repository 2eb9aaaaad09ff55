package dev.verdigris.script;

import dev.verdigris.script.Token.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Parses expressions. In Rhai, these include `if`, `switch`, loops and blocks.
final class ExpressionParser {
  /// Keywords that cannot be used as variable names.
  static final Set<String> RESERVED =
      Set.of(
          "true",
          "false",
          "let",
          "const",
          "if",
          "else",
          "switch",
          "do",
          "while",
          "until",
          "loop",
          "for",
          "in",
          "continue",
          "break",
          "return",
          "throw",
          "try",
          "catch",
          "fn",
          "private",
          "import",
          "export",
          "as");

  /// Operator precedence. A higher number binds more tightly.
  private static final Map<String, Integer> PRECEDENCE =
      Map.ofEntries(
          Map.entry("||", 30),
          Map.entry("|", 30),
          Map.entry("^", 30),
          Map.entry("&&", 60),
          Map.entry("&", 60),
          Map.entry("==", 90),
          Map.entry("!=", 90),
          Map.entry("in", 110),
          Map.entry("!in", 110),
          Map.entry("<", 130),
          Map.entry("<=", 130),
          Map.entry(">", 130),
          Map.entry(">=", 130),
          Map.entry("??", 135),
          Map.entry("..", 140),
          Map.entry("..=", 140),
          Map.entry("+", 150),
          Map.entry("-", 150),
          Map.entry("*", 180),
          Map.entry("/", 180),
          Map.entry("%", 180),
          Map.entry("**", 190),
          Map.entry("<<", 210),
          Map.entry(">>", 210));

  private static final int LOWEST_PRECEDENCE = 1;

  private static final Set<String> ASSIGNMENTS =
      Set.of("=", "+=", "-=", "*=", "/=", "%=", "**=", "<<=", ">>=", "&=", "|=", "^=");

  private final Parser parser;

  ExpressionParser(Parser parser) {
    this.parser = parser;
  }

  Node parse() {
    parser.enter();
    Node value = binary(LOWEST_PRECEDENCE);
    Token token = parser.peek();
    if (token.kind() == Kind.SYMBOL && ASSIGNMENTS.contains(token.text())) {
      boolean isAssignable =
          value instanceof Node.Variable
              || value instanceof Node.Index
              || value instanceof Node.Property;
      if (!isAssignable) {
        throw new ScriptException(
            token.at(), "the left side of '" + token.text() + "' is not assignable");
      }
      parser.take();
      String operator = token.text().substring(0, token.text().length() - 1);
      value = new Node.Assign(token.at(), value, operator.isEmpty() ? null : operator, parse());
    }
    parser.leave();
    return value;
  }

  private Node binary(int minPrecedence) {
    Node left =
        isRange(parser.peek()) ? new Node.Literal(parser.peek().at(), new Value.Int(0)) : unary();
    while (true) {
      Token token = parser.peek();
      boolean isNotIn = token.isSymbol("!") && parser.peekSecond().isName("in");
      String operator = isNotIn ? "!in" : token.text();
      int precedence =
          token.kind() == Kind.SYMBOL || token.isName("in")
              ? PRECEDENCE.getOrDefault(operator, 0)
              : 0;
      if (precedence < minPrecedence || token.atTagBoundary()) {
        return left;
      }
      parser.take();
      if (isNotIn) {
        parser.take();
      }
      boolean isOpenEnded =
          operator.equals("..") && (parser.peek().isSymbol("]") || parser.peek().isSymbol(")"));
      Node right =
          isOpenEnded
              ? new Node.Literal(token.at(), new Value.Int(Long.MAX_VALUE))
              : operator.equals("**") ? exponent(precedence) : binary(precedence + 1);
      left = new Node.Binary(token.at(), operator, left, right);
    }
  }

  /// Parses the right operand of `**`. That operator groups to the right, so a chain of it nests.
  private Node exponent(int precedence) {
    parser.enter();
    Node exponent = binary(precedence);
    parser.leave();
    return exponent;
  }

  /// Returns whether a range without a start, such as `..3`, begins at this token.
  private static boolean isRange(Token token) {
    return (token.isSymbol("..") || token.isSymbol("..=")) && !token.atTagBoundary();
  }

  private Node unary() {
    Token token = parser.peek();
    if (token.isSymbol("-") || token.isSymbol("+") || token.isSymbol("!")) {
      parser.take();
      Token number = parser.peek();
      boolean isOneToken =
          number.at().line() == token.at().line()
              && number.at().column() == token.at().column() + 1;
      if (token.isSymbol("-") && number.kind() == Kind.INTEGER && isOneToken) {
        parser.take(); // the minimum integer has no positive counterpart
        return postfix(new Node.Literal(token.at(), integer(number, "-")));
      }
      parser.enter();
      var value = new Node.Unary(token.at(), token.text(), unary());
      parser.leave();
      return value;
    }
    return postfix(primary());
  }

  /// Parses the postfix operators after a value: `.name`, `.call()` and `[index]`.
  private Node postfix(Node base) {
    Node value = base;
    while (true) {
      Token token = parser.peek();
      if (token.atTagBoundary()) {
        return value;
      }
      if (parser.skip(".") || parser.skip("?.")) {
        boolean isSafe = token.isSymbol("?.");
        if (parser.peek().kind() != Kind.NAME) {
          throw parser.unexpected("a name");
        }
        Token name = parser.take();
        value =
            parser.skip("(")
                ? new Node.Call(name.at(), value, name.text(), list(")"), isSafe)
                : new Node.Property(name.at(), value, name.text(), isSafe);
      } else if (parser.skip("[") || parser.skip("?[")) {
        Node index = parse();
        parser.expect("]");
        value = new Node.Index(token.at(), value, index, token.isSymbol("?["));
      } else {
        return value;
      }
    }
  }

  private List<Node> list(String end) {
    var items = new ArrayList<Node>();
    while (!parser.skip(end)) {
      items.add(parse());
      if (!parser.peek().isSymbol(end)) {
        parser.expect(",");
      }
    }
    return items;
  }

  private Node primary() {
    Token token = parser.peek();
    Position at = token.at();
    return switch (token.kind()) {
      case INTEGER -> new Node.Literal(at, integer(parser.take(), ""));
      case DECIMAL ->
          new Node.Literal(at, new Value.Real(Double.parseDouble(parser.take().text())));
      case STRING -> new Node.Literal(at, new Value.Text(parser.take().text()));
      case CHARACTER -> new Node.Literal(at, new Value.Char(parser.take().text().codePointAt(0)));
      case NAME -> keywordOrName(token);
      case SYMBOL -> bracketed(token);
      case LITERAL, OUTPUT, OUTPUT_END, END -> throw parser.unexpected("a value");
    };
  }

  private static Value integer(Token token, String sign) {
    String digits = token.text();
    int radix =
        switch (digits.length() > 1 ? digits.charAt(1) : '0') {
          case 'x', 'X' -> 16;
          case 'o', 'O' -> 8;
          case 'b', 'B' -> 2;
          default -> 10;
        };
    try {
      return new Value.Int(
          radix == 10
              ? Long.parseLong(sign + digits)
              : Long.parseUnsignedLong(digits.substring(2), radix) * (sign.isEmpty() ? 1 : -1));
    } catch (NumberFormatException _) {
      throw new ScriptException(token.at(), digits + " is not a valid 64-bit integer");
    }
  }

  private Node bracketed(Token token) {
    Position at = token.at();
    return switch (token.text()) {
      case "(" -> {
        parser.take();
        if (parser.skip(")")) {
          yield Parser.unit(at);
        }
        Node value = parse();
        parser.expect(")");
        yield value;
      }
      case "[" -> {
        parser.take();
        yield new Node.ArrayOf(at, list("]"));
      }
      case "#{" -> map();
      case "{" -> parser.block();
      case "`" -> interpolated();
      case "|", "||" -> {
        parser.take();
        List<String> names = token.isSymbol("||") ? List.of() : parser.parameters("|");
        yield new Node.Closure(at, names, parse());
      }
      default -> throw parser.unexpected("a value");
    };
  }

  private Node map() {
    Position at = parser.take().at();
    var keys = new ArrayList<String>();
    var values = new ArrayList<Node>();
    while (!parser.skip("}")) {
      Token key = parser.take();
      if (key.kind() != Kind.NAME && key.kind() != Kind.STRING) {
        throw new ScriptException(key.at(), "expected a key but found " + key.describe());
      }
      if (keys.contains(key.text())) {
        throw new ScriptException(key.at(), "duplicate key " + key.text());
      }
      keys.add(key.text());
      parser.expect(":");
      values.add(parse());
      if (!parser.peek().isSymbol("}")) {
        parser.expect(",");
      }
    }
    return new Node.MapOf(at, keys, values);
  }

  private Node interpolated() {
    Position at = parser.take().at();
    var parts = new ArrayList<Node>();
    while (!parser.skip("`")) {
      Token part = parser.take();
      if (part.kind() == Kind.STRING) {
        parts.add(new Node.Literal(part.at(), new Value.Text(part.text())));
      } else {
        parts.add(parser.statementsUntilBrace(part.at())); // after `${`
      }
    }
    return new Node.Interpolated(at, parts);
  }

  private Node keywordOrName(Token token) {
    Position at = token.at();
    switch (token.text()) {
      case "if", "switch", "while", "loop", "do" -> {
        return controlFlow(parser.take());
      }
      case "for" -> {
        return parser.forLoop();
      }
      default -> parser.take();
    }
    return switch (token.text()) {
      case "true" -> new Node.Literal(at, new Value.Bool(true));
      case "false" -> new Node.Literal(at, new Value.Bool(false));
      case "break" -> new Node.Break(at, parser.valueIfAny(at));
      case "return" -> new Node.Return(at, parser.valueIfAny(at));
      case "throw" -> new Node.Throw(at, parser.valueIfAny(at));
      case "continue" -> new Node.Continue(at);
      case String word when RESERVED.contains(word) ->
          throw new ScriptException(at, "expected a value but found '" + word + "'");
      case String module when parser.skip("::") -> {
        if (!module.equals("global")) {
          throw new ScriptException(at, "'" + module + "::' is not supported; only 'global::' is");
        }
        yield new Node.Global(at, parser.name("the name of a constant"));
      }
      case String name when parser.skip("(") -> new Node.Call(at, null, name, list(")"), false);
      case String name -> new Node.Variable(at, name);
    };
  }

  /// Parses an `if`, `switch` or loop expression whose keyword has already been consumed.
  Node controlFlow(Token keyword) {
    parser.enter();
    Position at = keyword.at();
    Node value =
        switch (keyword.text()) {
          case "if" -> {
            Node condition = parse();
            Node then = parser.block();
            Node otherwise =
                !parser.skipName("else")
                    ? Parser.unit(at)
                    : parser.peek().isName("if") ? keywordOrName(parser.peek()) : parser.block();
            yield new Node.If(at, condition, then, otherwise);
          }
          case "switch" -> switchExpression(at);
          case "while" -> new Node.Loop(at, parse(), true, true, parser.block());
          case "loop" ->
              new Node.Loop(
                  at, new Node.Literal(at, new Value.Bool(true)), true, true, parser.block());
          default -> { // do { } while condition, do { } until condition
            Node body = parser.block();
            boolean isWhile = parser.skipName("while");
            if (!isWhile && !parser.skipName("until")) {
              throw parser.unexpected("'while' or 'until'");
            }
            yield new Node.Loop(at, parse(), false, isWhile, body);
          }
        };
    parser.leave();
    return value;
  }

  private Node switchExpression(Position at) {
    Node subject = parse();
    parser.expect("{");
    var cases = new ArrayList<Node.Case>();
    while (!parser.skip("}")) {
      var patterns = new ArrayList<Node>();
      if (!parser.skipName("_")) {
        do {
          patterns.add(binary(PRECEDENCE.getOrDefault("|", 0) + 1));
        } while (parser.skip("|"));
      }
      Node condition = parser.skipName("if") ? parse() : null;
      parser.expect("=>");
      boolean isBlock = parser.peek().isSymbol("{");
      cases.add(new Node.Case(patterns, condition, parse()));
      if (!parser.skip(",") && !isBlock && !parser.peek().isSymbol("}")) {
        throw parser.unexpected("','");
      }
    }
    return new Node.Switch(at, subject, cases);
  }
}
