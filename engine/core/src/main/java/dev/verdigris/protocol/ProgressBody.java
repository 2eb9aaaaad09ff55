package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.Position;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The content of a [Message.Progress].
public sealed interface ProgressBody {
  /// The most positions in one message.
  int POSITIONS_MAX = 4_096;

  /// The most members in one message, which is more than a member list holds.
  int MEMBERS_MAX = 16_384;

  /// Requests an [Ack] for each position as soon as the recipient has stored it.
  record AckRequest(List<Position> positions) implements ProgressBody {
    public AckRequest {
      positions = List.copyOf(positions);
    }
  }

  /// The sender has committed these positions to its database.
  record Ack(List<Position> positions) implements ProgressBody {
    public Ack {
      positions = List.copyOf(positions);
    }
  }

  /// Asks the recipient to send an [AckRequest] to each of the members, and to forward their responses.
  record IndirectAckRequest(Position position, List<ActorId> members) implements ProgressBody {
    public IndirectAckRequest {
      members = List.copyOf(members);
    }
  }

  /// These members have acknowledged the position to the sender.
  record ForwardedAcks(Position position, List<ActorId> members) implements ProgressBody {
    public ForwardedAcks {
      members = List.copyOf(members);
    }
  }

  /// Requests a [RecoveryReport], which the recipient sends only if it has no contested version of `forked` left to reissue.
  ///
  /// @param contested the number of contested versions that the sender knows
  /// @param epochs the epochs of `forked`, which reveal the fork to a recipient that does not know it yet
  record RecoveryRequest(ActorId forked, long contested, List<Epoch> epochs)
      implements ProgressBody {
    public RecoveryRequest {
      epochs = List.copyOf(epochs);
    }
  }

  /// @param contested repeated from the request
  /// @param stored for each actor, the version up to which the sender has stored all
  record RecoveryReport(ActorId forked, long contested, SortedMap<ActorId, Long> stored)
      implements ProgressBody {
    public RecoveryReport {
      stored = Collections.unmodifiableSortedMap(new TreeMap<>(stored));
    }
  }
}
