package dev.verdigris.postgres.functions;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds the successive matches of a regular expression, each with the [MatchLength] that
/// PostgreSQL selects.
final class Matches {
  private static final int FAILED_ENDS_MAX = 32;

  private final String text;
  private final Matcher matcher;
  private final MatchLength length;
  private int next;

  Matches(Pattern pattern, MatchLength length, String text) {
    this.text = text;
    this.length = length;
    this.matcher = matcher(pattern, text);
  }

  /// Returns whether there is any match, which is quicker than selecting one.
  boolean any() {
    return matcher.reset().find();
  }

  /// Returns the next match, which is valid until the next call, or null if there is none.
  @Nullable Matcher next() {
    if (next > text.length() || !matcher.region(next, text.length()).find()) {
      return null;
    }
    int start = matcher.start();
    int end =
        switch (length) {
          case FIRST -> matcher.end();
          case LONGEST -> longest(start, matcher.end());
          case SHORTEST -> shortest(start, matcher.end());
        };
    next = end > start ? end : after(end);
    return length == MatchLength.FIRST || matches(start, end) ? matcher : null;
  }

  /// Java selects the first alternative that matches, so this tries the following ends one by one.
  /// Each try reads the whole match, so after a few failures one search covers all the rest.
  @SuppressWarnings("JdkObsolete") // nothing else tells whether more text could match
  private int longest(int start, int found) {
    int longest = found;
    for (int end = after(found); end <= text.length(); end = after(end)) {
      if (matches(start, end)) {
        longest = end;
      } else if (!matcher.hitEnd()) { // more text cannot help
        break;
      } else if (end - longest >= FAILED_ENDS_MAX) {
        end = findEndAfter(start, end);
        if (end < 0) {
          break;
        }
        longest = end;
      }
    }
    return longest;
  }

  /// Returns the end of some match that begins at `start` and ends after `index`, or -1.
  private int findEndAfter(int start, int index) {
    Pattern pattern = matcher.pattern();
    String close = (pattern.flags() & Pattern.COMMENTS) == 0 ? ")" : "\n)";
    String leavesLess = "(?!(?s:.){" + text.codePointCount(index, text.length()) + "})";
    Matcher longer =
        matcher(Pattern.compile("(?:" + pattern + close + leavesLess, pattern.flags()), text);
    return longer.region(start, text.length()).lookingAt() ? longer.end() : -1;
  }

  private static Matcher matcher(Pattern pattern, String text) {
    return pattern
        .matcher(new BudgetedCharSequence(text))
        .useTransparentBounds(true)
        .useAnchoringBounds(false);
  }

  private int shortest(int start, int found) {
    int end = start;
    while (end < found && !matches(start, end)) {
      end = after(end);
    }
    return end;
  }

  private boolean matches(int start, int end) {
    return matcher.region(start, end).matches();
  }

  private int after(int index) {
    return index + (index < text.length() ? Character.charCount(text.codePointAt(index)) : 1);
  }
}
