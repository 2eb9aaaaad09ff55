package dev.verdigris.postgres.functions;

import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Which of the matches that start at the same position a regular expression selects. Java takes
/// the first that it finds; PostgreSQL takes the longest or the shortest.
///
/// Sources: postgresql.org/docs/current/functions-matching.html#POSIX-MATCHING-RULES.
enum MatchLength {
  FIRST,
  LONGEST,
  SHORTEST;

  /// An escape, a bracket expression, the start of a group, a quantifier, or any other character.
  private static final Pattern TOKEN =
      Pattern.compile(
          "(?s)\\\\.|\\[\\^?]?(?:\\[:\\w+:]|\\\\.|[^]])*+]|\\((?:\\?(?:<?[=!]|:|[a-z]+(?=\\))))?"
              + "|(?<quantifier>[*+?]|\\{\\d+(?<range>,\\d*)?})(?<lazy>\\?)?|.");

  /// A parenthesized expression, or the whole one, as far as it has been read.
  private static final class Group {
    final boolean isLookaround;

    /// The preference of the first atom that has one, apart from the last atom.
    MatchLength earlier = FIRST;

    MatchLength last = FIRST;

    Group(boolean isLookaround) {
      this.isLookaround = isLookaround;
    }

    MatchLength preference() {
      return earlier == FIRST ? last : earlier;
    }

    void addAtom(MatchLength preference) {
      earlier = preference();
      last = preference;
    }
  }

  /// Returns [#FIRST] unless the pattern has alternatives, a quantified group, or greedy as well as
  /// lazy quantifiers.
  static MatchLength of(String pattern) {
    var enclosing = new ArrayDeque<Group>();
    var group = new Group(false);
    var quantifiers = EnumSet.noneOf(MatchLength.class);
    boolean hasAlternatives = false;
    for (Matcher token = TOKEN.matcher(pattern); token.find(); ) {
      String text = token.group();
      if (text.startsWith("(")) {
        enclosing.push(group);
        group = new Group(text.endsWith("=") || text.endsWith("!"));
      } else if (text.equals(")") && !enclosing.isEmpty()) {
        MatchLength inner = group.isLookaround ? FIRST : group.preference();
        group = enclosing.pop();
        group.addAtom(inner);
      } else if (text.equals("|")) {
        hasAlternatives = true;
        group.earlier = LONGEST;
      } else if (token.group("quantifier") == null) {
        group.addAtom(FIRST);
      } else if (!text.startsWith("{") || token.group("range") != null) {
        group.last = token.group("lazy") == null ? LONGEST : SHORTEST;
        quantifiers.add(group.last);
        hasAlternatives |= token.start() > 0 && pattern.charAt(token.start() - 1) == ')';
      }
    }
    return hasAlternatives || quantifiers.size() > 1 ? group.preference() : FIRST;
  }
}
