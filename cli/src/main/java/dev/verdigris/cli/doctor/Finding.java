package dev.verdigris.cli.doctor;

import dev.verdigris.cli.sql.TerminalText;
import dev.verdigris.node.status.ProblemCode;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A current or impending problem that `doctor` found.
///
/// @param problem the problem and its cause
/// @param fix the suggested remedy
/// @param explains the node's own problem of which this finding has the details, or null
public record Finding(Level level, String problem, String fix, @Nullable ProblemCode explains) {
  private static final int NAMES_SHOWN_MAX = 5;

  public enum Level {
    /// The problem is causing harm now.
    FAULT,
    /// The condition may be intentional, or may cause harm later.
    NOTICE
  }

  public Finding(Level level, String problem, String fix) {
    this(level, problem, fix, null);
  }

  Finding explaining(ProblemCode code) {
    return new Finding(level, problem, fix, code);
  }

  static Finding fault(String problem, String fix) {
    return new Finding(Level.FAULT, problem, fix);
  }

  static Finding notice(String problem, String fix) {
    return new Finding(Level.NOTICE, problem, fix);
  }

  /// Returns the first few names in order, and the number of the others.
  static String some(List<String> names) {
    return names.stream()
            .sorted()
            .limit(NAMES_SHOWN_MAX)
            .map(TerminalText::visible)
            .collect(Collectors.joining(", "))
        + (names.size() > NAMES_SHOWN_MAX
            ? " and " + (names.size() - NAMES_SHOWN_MAX) + " more"
            : "");
  }

  static String count(long number, String singular, String plural) {
    return number + " " + (number == 1 ? singular : plural);
  }
}
