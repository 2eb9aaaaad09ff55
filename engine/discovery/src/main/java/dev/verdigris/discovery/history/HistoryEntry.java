package dev.verdigris.discovery.history;

import java.util.List;
import java.util.stream.Collectors;

/// An entry of the history. Times are Unix times by this node's clock.
public sealed interface HistoryEntry {

  /// One change of an instance, or the summary of several if it flaps.
  ///
  /// @param event equal for the changes that have a similar cause and time
  /// @param sinceMillis the time of the first change
  /// @param last the last change, with the state before the first
  /// @param between the causes of each interruption in a summary; empty if release 0.6.0 wrote it
  record Changes(long event, long sinceMillis, long count, InstanceChange last, List<Cause> between)
      implements HistoryEntry {
    /// Returns whether the last change modified the registration.
    public boolean isModification() {
      return RegistrationDifference.begins(last.reason());
    }

    public String describeInterruptions() {
      return between.stream().map(Cause::describe).collect(Collectors.joining("; then "));
    }
  }

  /// A period whose changes are missing.
  record Gap(long sinceMillis, long untilMillis, String reason) implements HistoryEntry {}
}
