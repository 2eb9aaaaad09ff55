package dev.verdigris.stability;

import dev.verdigris.model.ActorId;
import java.time.Duration;

/// Who keeps tombstones from being forgotten.
///
/// @param until what was deleted before this may be forgotten as far as the member goes; seconds
///     since 1970, 0 if nothing
/// @param absent how long the member has been away, as far as we have seen
public record Blocker(ActorId member, Why why, long until, Duration absent) {
  public enum Why {
    /// It is away.
    AWAY,
    /// Since our start we have not had all that it holds.
    NOT_SYNCED,
    /// It does not say yet what it holds: its first day, or an earlier release.
    SILENT,
    /// We ourselves hold versions that are parked.
    PARKED,
    /// Nothing is wrong: news takes its time.
    BEHIND
  }
}
