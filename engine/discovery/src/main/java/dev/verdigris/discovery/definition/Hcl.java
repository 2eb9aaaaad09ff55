package dev.verdigris.discovery.definition;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Parses HCL 1, the syntax of Consul's configuration files, into maps, lists and scalars
/// (`docs/design/dependencies.md#hcl-and-filters`). A block becomes a list of objects, because it
/// may be repeated. Nothing is evaluated.
final class Hcl {
  private static final int DEPTH_MAX = 14;

  private static final Pattern IDENTIFIER = Pattern.compile("[\\p{L}_][\\p{L}\\p{N}_.-]*+");
  private static final Pattern BOOLEAN = Pattern.compile("(?:true|false)\\b");
  private static final Pattern INTEGER =
      Pattern.compile("-?(?:0[xX]\\p{XDigit}++|\\d++)(?![\\w.])");
  private static final Pattern FLOAT =
      Pattern.compile("-?\\d++(?:\\.\\d*+)?(?:[eE][+-]?\\d++)?\\b");
  private static final Pattern HEREDOC = Pattern.compile("<<(-?)(\\w++)[ \\t]*+\\n");
  private static final Pattern ESCAPE =
      Pattern.compile(
          "[abfnrtv\\\\\"]|[0-3][0-7]{2}|x\\p{XDigit}{2}|u\\p{XDigit}{4}|U00(?:0\\p{XDigit}|10)\\p{XDigit}{4}");

  private final String text;
  private int offset;

  private Hcl(String text) {
    this.text = text;
  }

  static Map<String, Object> parse(String text) throws InvalidDefinitionException {
    return new Hcl(text.replace("\r\n", "\n")).members(0);
  }

  /// Reads up to the closing brace or, at depth 0, to the end of the text.
  private Map<String, Object> members(int depth) throws InvalidDefinitionException {
    var members = new LinkedHashMap<String, Object>();
    while (depth == 0 ? skipSpace() : !accept('}')) {
      String key = key();
      boolean isBlock = !accept('=') || isAt('{');
      if (isBlock) {
        if (!(members.get(key) instanceof Blocks)) {
          members.put(key, new Blocks());
        }
        ((Blocks) members.get(key)).add(block(depth + 1));
      } else {
        members.put(key, value(depth + 1));
      }
      accept(',');
    }
    return members;
  }

  /// The blocks that have the same key.
  private static final class Blocks extends ArrayList<Object> {
    private static final long serialVersionUID = 1;
  }

  /// Reads a block after its key. Each label adds a level.
  private Map<String, Object> block(int depth) throws InvalidDefinitionException {
    requireDepth(depth);
    if (accept('{')) {
      return members(depth);
    }
    if (!isAt('"') && !IDENTIFIER.matcher(text).region(offset, text.length()).lookingAt()) {
      throw expected("= or {");
    }
    return Map.of(key(), List.of(block(depth + 1)));
  }

  private String key() throws InvalidDefinitionException {
    if (accept('"')) {
      return string();
    }
    Matcher name = match(IDENTIFIER);
    if (name == null) {
      throw expected(offset == text.length() ? "}" : "a name");
    }
    return name.group();
  }

  private Object value(int depth) throws InvalidDefinitionException {
    requireDepth(depth);
    if (accept('"')) {
      return string();
    } else if (accept('{')) {
      return members(depth);
    } else if (accept('[')) {
      var elements = new ArrayList<Object>();
      while (!accept(']')) {
        elements.add(value(depth + 1));
        if (!accept(',') && !isAt(']')) {
          throw expected("a comma or ]");
        }
      }
      return elements;
    }
    Matcher heredoc = match(HEREDOC);
    return heredoc == null ? literal() : heredoc(heredoc.group(2), !heredoc.group(1).isEmpty());
  }

  private Object literal() throws InvalidDefinitionException {
    Matcher integer = match(INTEGER);
    if (integer != null) {
      try {
        return Long.decode(integer.group());
      } catch (NumberFormatException _) {
        offset = integer.start();
        throw expected("a 64-bit integer");
      }
    }
    Matcher number = match(FLOAT);
    if (number != null) {
      return Double.valueOf(number.group());
    }
    Matcher flag = match(BOOLEAN);
    if (flag == null) {
      throw expected("a value; put a string in double quotes");
    }
    return Boolean.valueOf(flag.group());
  }

  /// Reads a string after its opening quote. Inside `${` and `}`, everything is literal.
  private String string() throws InvalidDefinitionException {
    var value = new StringBuilder();
    int braces = 0;
    while (offset < text.length() && (braces > 0 || text.charAt(offset) != '\n')) {
      char c = text.charAt(offset++);
      if (c == '"' && braces == 0) {
        return value.toString();
      } else if (c == '\\' && braces == 0) {
        value.appendCodePoint(escape());
        continue;
      } else if (c == '{' && (braces > 0 || text.charAt(offset - 2) == '$')) {
        braces++;
      } else if (c == '}' && braces > 0) {
        braces--;
      }
      value.append(c);
    }
    throw expected("the closing quote of a string");
  }

  private int escape() throws InvalidDefinitionException {
    Matcher escape = match(ESCAPE);
    if (escape == null) {
      throw expected("an escape such as \\n; write a backslash as \\\\");
    }
    String code = escape.group();
    if (code.length() == 1) {
      return "\007\b\f\n\r\t\013\\\"".charAt("abfnrtv\\\"".indexOf(code));
    }
    return Character.isDigit(code.charAt(0))
        ? Integer.parseInt(code, 8)
        : Integer.parseInt(code.substring(1), 16);
  }

  private String heredoc(String marker, boolean isIndented) throws InvalidDefinitionException {
    Matcher end = Pattern.compile("(?md)^([ \\t]*+)" + marker + "[ \\t]*+$").matcher(text);
    if (!end.find(offset)) {
      throw expected("a line with " + marker + " after this text");
    }
    String body = text.substring(offset, end.start());
    String indent = end.group(1);
    offset = end.end();
    return isIndented && body.lines().allMatch(line -> line.startsWith(indent))
        ? body.lines()
            .map(line -> line.substring(indent.length()) + "\n")
            .collect(Collectors.joining())
        : body;
  }

  /// Skips spaces and comments, and returns whether more text follows.
  private boolean skipSpace() throws InvalidDefinitionException {
    while (offset < text.length()) {
      if (Character.isWhitespace(text.charAt(offset))) {
        offset++;
      } else if (text.startsWith("#", offset) || text.startsWith("//", offset)) {
        int end = text.indexOf('\n', offset);
        offset = end < 0 ? text.length() : end;
      } else if (text.startsWith("/*", offset)) {
        int end = text.indexOf("*/", offset + 2);
        if (end < 0) {
          throw expected("*/ after this comment");
        }
        offset = end + 2;
      } else {
        return true;
      }
    }
    return false;
  }

  private boolean isAt(char symbol) throws InvalidDefinitionException {
    return skipSpace() && text.charAt(offset) == symbol;
  }

  private boolean accept(char symbol) throws InvalidDefinitionException {
    boolean isFound = isAt(symbol);
    offset += isFound ? 1 : 0;
    return isFound;
  }

  private @Nullable Matcher match(Pattern token) {
    Matcher matcher = token.matcher(text).region(offset, text.length());
    if (!matcher.lookingAt()) {
      return null;
    }
    offset = matcher.end();
    return matcher;
  }

  private void requireDepth(int depth) throws InvalidDefinitionException {
    if (depth > DEPTH_MAX) {
      throw expected("at most " + DEPTH_MAX + " levels of nesting");
    }
  }

  /// The message has no part of the text, because an agent's configuration contains secrets.
  private InvalidDefinitionException expected(String what) {
    long line = 1 + text.chars().limit(offset).filter(c -> c == '\n').count();
    int column = offset - text.lastIndexOf('\n', offset - 1);
    return new InvalidDefinitionException(
        "invalid HCL at line " + line + ", column " + column + ": expected " + what);
  }
}
