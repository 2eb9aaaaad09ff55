package dev.verdigris.cli.doctor;

/// A current or impending problem that `doctor` found.
///
/// @param problem the problem and its cause
/// @param fix the suggested remedy
public record Finding(Level level, String problem, String fix) {
  public enum Level {
    /// The problem is causing harm now.
    FAULT,
    /// The condition may be intentional, or may cause harm later.
    NOTICE
  }

  static Finding fault(String problem, String fix) {
    return new Finding(Level.FAULT, problem, fix);
  }

  static Finding notice(String problem, String fix) {
    return new Finding(Level.NOTICE, problem, fix);
  }

  static String count(long number, String singular, String plural) {
    return number + " " + (number == 1 ? singular : plural);
  }
}
