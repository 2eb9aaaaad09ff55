package dev.verdigris.healthprotocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Timestamp;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/// A statement that a node announces. It replaces that node's earlier statement on the same subject.
public sealed interface HealthEntry {
  /// The most UTF-8 bytes of an ID, and of a check's ID and output together. One entry then always
  /// fits in a datagram.
  int TEXT_BYTES_MAX = 960;

  /// The most UTF-8 bytes of an output that are announced.
  int OUTPUT_BYTES_MAX = 512;

  /// The most UTF-8 bytes of an instance ID, and of an ID and the output that [#truncate] leaves.
  /// Peers reject a longer instance ID.
  int ID_BYTES_MAX = 912;

  /// Returns whether an entry can carry an ID. Only a forged row has a longer one.
  static boolean canCarry(String id) {
    return id.length() <= ID_BYTES_MAX / 3 || utf8Length(id) <= ID_BYTES_MAX;
  }

  /// The node supervises its instances under this membership generation, or has left.
  record Presence(Timestamp generation, boolean hasLeft) implements HealthEntry {}

  /// Describes the host of this run. It precedes the [Presence], and does not expire either. A node that
  /// announces none has a catalog.
  ///
  /// @param bootId changes when the host reboots; empty if the platform has none
  /// @param hasCatalog false for a node without discovery, which can test only hosts
  record HostInfo(String bootId, boolean hasCatalog) implements HealthEntry {}

  /// A change that the node's rows will also show. A receiver applies it until they do.
  sealed interface Change extends HealthEntry {}

  /// The status of one of the node's checks.
  ///
  /// @param changedAtMillis the Unix time of the change. It grows with each change of the check, and
  ///     so orders this entry and the check's row
  record CheckResult(String checkId, CheckStatus status, long changedAtMillis, String output)
      implements Change {}

  /// The start or the end of a maintenance.
  ///
  /// @param instance empty for the node
  /// @param changedAtMillis as in [CheckResult]
  record Maintenance(String instance, boolean isOn, long changedAtMillis, String reason)
      implements Change {}

  /// Whether an ID is registered, and for which endpoint. The results that follow it in the log
  /// belong to that registration.
  ///
  /// @param endpointHash a hash of the instance's name, address and port; 0 to match any
  record Registration(String instance, boolean isRegistered, long endpointHash) implements Change {}

  /// Asks another node to remove one of its instances.
  ///
  /// @param seenHash a hash of the whole instance, as the requesting node saw it
  /// @param requestedAtMillis the hybrid time of the request
  record DeregistrationRequest(
      ActorId owner, String instance, long seenHash, long requestedAtMillis)
      implements HealthEntry {}

  /// The node is stopping on purpose, and expects to return.
  ///
  /// @param instance empty for all instances that have no entry of their own. That entry comes last
  /// @param keepMillis for how long an open port may stand in for the instance's checks
  record Restart(String instance, long keepMillis) implements HealthEntry {}

  /// Whether one of the node's instances still has a status from before the node started.
  record Unchecked(String instance, boolean isUnchecked) implements HealthEntry {}

  /// What the node found when it probed an instance of another node.
  ///
  /// @param atMillis the Unix time, by the prober's clock, at which the finding last changed
  record Observation(ActorId owner, String instance, Finding finding, long atMillis)
      implements HealthEntry {}

  /// The node cannot reach some member that others can. Each receiver tests whether it reaches the node.
  record BrokenLink() implements HealthEntry {}

  /// An entry of a later release, which this node only stores and passes on.
  ///
  /// @param subject the bytes that identify the statement among those of its kind, in [#CHARSET]
  /// @param fields the remaining bytes, likewise
  record Unknown(int kind, String subject, String fields) implements HealthEntry {
    /// Maps each byte to one character.
    public static final Charset CHARSET = StandardCharsets.ISO_8859_1;

    /// The most bytes that follow the kind. One entry then always fits in a datagram.
    public static final int BYTES_MAX = 960;
  }

  /// The status of a check. The order is part of the wire format.
  enum CheckStatus {
    PASSING,
    WARNING,
    CRITICAL
  }

  /// The result of a peer's probes. The order is part of the wire format.
  enum Finding {
    /// The peer has no result, or no longer probes the instance.
    WITHDRAWN,
    /// The instance's port is open, and for now that is enough.
    OPEN,
    /// The instance's port is open, and it passes the checks that peers can run.
    PASSING,
    /// The instance's port is open, but it fails a check. It may pass again.
    FAILING,
    /// The instance's port is open, but no longer stands in for checks that the peer cannot run.
    EXPIRED,
    /// The instance accepts no connection.
    UNREACHABLE,
    /// The instance accepts no connection, and its owner is silent.
    LOST;

    /// Returns whether this is the evidence that the instance's definition asks for.
    public boolean confirms() {
      return this == OPEN || this == PASSING;
    }
  }

  /// Returns as much of a check's output or a maintenance's reason as is announced with an ID.
  static String truncate(String output, String id) {
    byte[] text = output.getBytes(StandardCharsets.UTF_8);
    int end = Math.clamp(ID_BYTES_MAX - utf8Length(id), 0, OUTPUT_BYTES_MAX);
    if (text.length <= end) {
      return output;
    }
    while ((text[end] & 0xc0) == 0x80) { // inside a character
      end--;
    }
    return new String(text, 0, end, StandardCharsets.UTF_8);
  }

  /// Returns an upper bound of the entry's encoded size, with its sequence number.
  default int sizeBytes() {
    return switch (this) {
      case Presence _, BrokenLink _ -> 20;
      case HostInfo info -> 16 + utf8Length(info.bootId);
      case CheckResult result -> 28 + utf8Length(result.checkId) + utf8Length(result.output);
      case Maintenance each -> 28 + utf8Length(each.instance) + utf8Length(each.reason);
      case Registration each -> 28 + utf8Length(each.instance);
      case DeregistrationRequest each -> 50 + utf8Length(each.instance);
      case Restart each -> 28 + utf8Length(each.instance);
      case Unchecked unchecked -> 16 + utf8Length(unchecked.instance);
      case Observation observation -> 43 + utf8Length(observation.instance);
      case Unknown unknown -> 16 + unknown.subject.length() + unknown.fields.length();
    };
  }

  private static int utf8Length(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }
}
