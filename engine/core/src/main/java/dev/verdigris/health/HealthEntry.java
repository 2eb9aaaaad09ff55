package dev.verdigris.health;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Timestamp;
import java.nio.charset.StandardCharsets;

/// A statement that a node announces. It replaces that node's earlier statement on the same subject.
public sealed interface HealthEntry {
  /// The most UTF-8 bytes of an ID, and of a check's ID and output together. One entry then always
  /// fits in a datagram.
  int TEXT_BYTES_MAX = 960;

  /// Returns whether an entry can carry an ID. Only a forged row has a longer one.
  static boolean canCarry(String id) {
    return id.length() <= TEXT_BYTES_MAX / 3 || utf8Length(id) <= TEXT_BYTES_MAX;
  }

  /// The node supervises its instances under this membership generation, or has left.
  record Presence(Timestamp generation, boolean hasLeft) implements HealthEntry {}

  /// The status of one of the node's checks.
  ///
  /// @param changedAtMillis the Unix time of the change. It grows with each change of the check, and
  ///     so orders this entry and the check's row
  record CheckResult(String checkId, CheckStatus status, long changedAtMillis, String output)
      implements HealthEntry {
    private static final int OUTPUT_BYTES_MAX = 512;

    /// Returns this result with as much of its output as is announced.
    CheckResult truncated() {
      byte[] text = output.getBytes(StandardCharsets.UTF_8);
      int end = Math.min(OUTPUT_BYTES_MAX, TEXT_BYTES_MAX - utf8Length(checkId));
      if (text.length <= end) {
        return this;
      }
      while ((text[end] & 0xc0) == 0x80) { // inside a character
        end--;
      }
      return new CheckResult(
          checkId, status, changedAtMillis, new String(text, 0, end, StandardCharsets.UTF_8));
    }
  }

  /// Whether one of the node's instances still has a status from before the node started.
  record Unchecked(String instance, boolean isUnchecked) implements HealthEntry {}

  /// What the node found when it probed an instance of another node.
  ///
  /// @param atMillis the Unix time, by the prober's clock, at which the finding last changed
  record Observation(ActorId owner, String instance, Finding finding, long atMillis)
      implements HealthEntry {}

  /// The status of a check. The order is part of the wire format.
  enum CheckStatus {
    PASSING,
    WARNING,
    CRITICAL
  }

  /// The result of a peer's probes. The order is part of the wire format.
  enum Finding {
    /// The peer no longer probes the instance.
    WITHDRAWN,
    REACHABLE,
    /// The instance accepts no connection, but its owner may still respond.
    UNREACHABLE,
    /// The instance accepts no connection, and its owner is silent.
    LOST
  }

  /// Returns an upper bound of the entry's encoded size, with its sequence number.
  default int sizeBytes() {
    return switch (this) {
      case Presence _ -> 20;
      case CheckResult result -> 28 + utf8Length(result.checkId) + utf8Length(result.output);
      case Unchecked unchecked -> 16 + utf8Length(unchecked.instance);
      case Observation observation -> 42 + utf8Length(observation.instance);
    };
  }

  private static int utf8Length(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }
}
