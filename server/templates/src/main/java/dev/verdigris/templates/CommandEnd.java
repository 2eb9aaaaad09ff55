package dev.verdigris.templates;

import java.time.Duration;

/// The outcome of a template's command.
public sealed interface CommandEnd {
  /// No command had to run.
  record None() implements CommandEnd {}

  /// @param status the exit status; 0 for success
  record Exited(int status) implements CommandEnd {}

  /// The command was terminated because it was still running after `limit`.
  record TimedOut(Duration limit) implements CommandEnd {}

  /// The program does not exist or is not executable.
  record NotStarted(String reason) implements CommandEnd {}

  default boolean isSuccess() {
    return switch (this) {
      case None _ -> true;
      case Exited(int status) -> status == 0;
      case TimedOut _, NotStarted _ -> false;
    };
  }

  /// Describes the outcome as a phrase that follows the words "the command".
  default String describe() {
    return switch (this) {
      case None _ -> "was not needed";
      case Exited(int status) -> "ended with exit status " + status;
      case TimedOut(Duration limit) ->
          "ran for more than " + limit.toSeconds() + " s and was terminated";
      case NotStarted(String reason) -> "could not be started: " + reason;
    };
  }
}
