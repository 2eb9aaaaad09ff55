package dev.verdigris.templates;

import java.time.Duration;

/// The outcome of a template's check or command.
sealed interface CommandEnd {
  /// @param status the exit status; 0 for success
  /// @param errors the end of the error output, as one line
  record Exited(int status, String errors) implements CommandEnd {}

  /// The command was terminated because it was still running after `limit`.
  record TimedOut(Duration limit, String errors) implements CommandEnd {}

  /// The program does not exist or is not executable.
  record NotStarted(String reason) implements CommandEnd {}

  default boolean isSuccess() {
    return this instanceof Exited exited && exited.status() == 0;
  }

  /// Describes the outcome as a phrase that follows the words "the command".
  default String describe() {
    return switch (this) {
      case Exited(int status, String errors) -> "ended with exit status " + status + detail(errors);
      case TimedOut(Duration limit, String errors) ->
          "ran for more than " + limit.toSeconds() + " s and was terminated" + detail(errors);
      case NotStarted(String reason) -> "could not be started: " + reason;
    };
  }

  private static String detail(String errors) {
    return errors.isEmpty() ? "" : ": " + errors;
  }
}
