package dev.verdigris.templates;

import java.time.Duration;

/// How a command ended that was run for a file.
public sealed interface CommandEnd {
  /// None was to be run.
  record None() implements CommandEnd {}

  /// @param status 0 if all went well
  record Exited(int status) implements CommandEnd {}

  /// It was still running after `limit`, and was ended.
  record TimedOut(Duration limit) implements CommandEnd {}

  /// There is no such program, or it may not be run.
  record NotStarted(String reason) implements CommandEnd {}

  default boolean isWell() {
    return switch (this) {
      case None _ -> true;
      case Exited(int status) -> status == 0;
      case TimedOut _, NotStarted _ -> false;
    };
  }

  /// For people, behind the words "the command".
  default String described() {
    return switch (this) {
      case None _ -> "was not needed";
      case Exited(int status) -> "ended with exit status " + status;
      case TimedOut(Duration limit) ->
          "ran for more than " + limit.toSeconds() + " s and was ended";
      case NotStarted(String reason) -> "could not be started: " + reason;
    };
  }
}
