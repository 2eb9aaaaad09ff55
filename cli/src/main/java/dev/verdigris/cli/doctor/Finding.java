package dev.verdigris.cli.doctor;

/// Something that is wrong, or will be.
///
/// @param problem what it is and where it comes from
/// @param fix what to do
public record Finding(Level level, String problem, String fix) {
  public enum Level {
    /// Does harm now.
    FAULT,
    /// May be meant, or will do harm.
    NOTICE
  }

  static Finding fault(String problem, String fix) {
    return new Finding(Level.FAULT, problem, fix);
  }

  static Finding notice(String problem, String fix) {
    return new Finding(Level.NOTICE, problem, fix);
  }

  static String count(long number, String one, String more) {
    return number + " " + (number == 1 ? one : more);
  }
}
