package dev.verdigris.sql.parser;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.Over;
import dev.verdigris.sql.Over.Bound;
import dev.verdigris.sql.Over.Frame;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.lexer.TokenKind;
import java.util.ArrayList;
import java.util.List;

/// Parses window definitions.
final class WindowParser {
  private final Tokens tokens;
  private final SelectParser selects;

  WindowParser(Tokens tokens, SelectParser selects) {
    this.tokens = tokens;
    this.selects = selects;
  }

  /// Parses `OVER ...`.
  Over over() {
    int start = tokens.start();
    tokens.expect(TokenKind.OVER);
    if (tokens.is(TokenKind.LEFT_PAREN)) {
      return window();
    }
    return new Over.Named(tokens.name(), tokens.since(start));
  }

  /// Parses `WINDOW name AS (...), ...`.
  List<Select.NamedWindow> clause() {
    tokens.expect(TokenKind.WINDOW);
    var windows = new ArrayList<Select.NamedWindow>();
    do {
      int start = tokens.start();
      Name name = tokens.name();
      tokens.expect(TokenKind.AS);
      windows.add(new Select.NamedWindow(name, window(), tokens.since(start)));
    } while (tokens.accept(TokenKind.COMMA));
    return windows;
  }

  private Over.Window window() {
    int outer = tokens.enter();
    int start = tokens.start();
    tokens.expect(TokenKind.LEFT_PAREN);
    Name base = null;
    if (tokens.kind().isName() && !isFrame() && !tokens.is(TokenKind.PARTITION)) {
      base = tokens.name();
    }
    List<Expression> partitionBy = List.of();
    if (tokens.accept(TokenKind.PARTITION)) {
      tokens.expect(TokenKind.BY);
      partitionBy = selects.expressions().list();
    }
    List<OrderTerm> orderBy = selects.orderBy();
    Frame frame = isFrame() ? frame() : null;
    tokens.expect(TokenKind.RIGHT_PAREN);
    tokens.addLevel();
    tokens.leave(outer);
    return new Over.Window(base, partitionBy, orderBy, frame, tokens.since(start));
  }

  private boolean isFrame() {
    return switch (tokens.kind()) {
      case ROWS, RANGE, GROUPS -> true;
      default -> false;
    };
  }

  private Frame frame() {
    int start = tokens.start();
    Frame.Unit unit =
        switch (tokens.kind()) {
          case ROWS -> Frame.Unit.ROWS;
          case RANGE -> Frame.Unit.RANGE;
          default -> Frame.Unit.GROUPS;
        };
    tokens.consume();
    Bound first;
    Bound last = null;
    if (tokens.accept(TokenKind.BETWEEN)) {
      first = bound(TokenKind.PRECEDING);
      tokens.expect(TokenKind.AND);
      last = bound(TokenKind.FOLLOWING);
    } else {
      first = bound(TokenKind.PRECEDING);
    }
    return new Frame(unit, first, last, exclude(), tokens.since(start));
  }

  /// @param unbounded the only direction in which this end of the frame may be unbounded
  private Bound bound(TokenKind unbounded) {
    int start = tokens.start();
    if (tokens.accept(TokenKind.CURRENT)) {
      tokens.expect(TokenKind.ROW);
      return new Bound(Bound.Kind.CURRENT_ROW, null, tokens.since(start));
    }
    if (tokens.accept(TokenKind.UNBOUNDED)) {
      tokens.expect(unbounded);
      return new Bound(
          unbounded == TokenKind.PRECEDING
              ? Bound.Kind.UNBOUNDED_PRECEDING
              : Bound.Kind.UNBOUNDED_FOLLOWING,
          null,
          tokens.since(start));
    }
    Expression distance = selects.expressions().expression();
    boolean preceding = tokens.accept(TokenKind.PRECEDING);
    if (!preceding) {
      tokens.expect(TokenKind.FOLLOWING);
    }
    return new Bound(
        preceding ? Bound.Kind.PRECEDING : Bound.Kind.FOLLOWING, distance, tokens.since(start));
  }

  private Frame.Exclude exclude() {
    if (!tokens.accept(TokenKind.EXCLUDE)) {
      return Frame.Exclude.DEFAULT;
    }
    if (tokens.accept(TokenKind.NO)) {
      tokens.expect(TokenKind.OTHERS);
      return Frame.Exclude.NO_OTHERS;
    }
    if (tokens.accept(TokenKind.CURRENT)) {
      tokens.expect(TokenKind.ROW);
      return Frame.Exclude.CURRENT_ROW;
    }
    if (tokens.accept(TokenKind.GROUP)) {
      return Frame.Exclude.GROUP;
    }
    tokens.expect(TokenKind.TIES);
    return Frame.Exclude.TIES;
  }
}
