package dev.verdigris.broadcast;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.time.Moment;
import java.util.TreeSet;

/// The state of one changeset while this node broadcasts it. `sends` and `due` may change only
/// while it is outside the [Backlog], which sorts by them.
final class BroadcastState {
  /// The origin's instruction: deliver to every member.
  static final RelayInstruction.Slice WHOLE_CLUSTER =
      new RelayInstruction.Slice(0, RelayInstruction.Slice.POSITION_MAX, 0);

  final long number;
  final Changeset.Full changeset;
  final long bytes;

  /// How this node must relay the changeset.
  final RelayInstruction instruction;

  final int sendsMax;

  /// Peers that this node has sent the changeset to or that do not need it.
  final TreeSet<ActorId> covered = new TreeSet<>();

  /// Whether the changeset has already waited for a batch, or is urgent.
  boolean isBatched;

  /// See [BulkClassifier].
  boolean isBulk;

  /// Whether the transaction was committed so long ago that peers may be syncing it.
  boolean isLate;

  int sends;
  Moment due;

  BroadcastState(
      long number,
      Changeset.Full changeset,
      RelayInstruction instruction,
      int sendsMax,
      Moment due) {
    this.number = number;
    this.changeset = changeset;
    this.bytes = changeset.estimatedBytes();
    this.instruction = instruction;
    this.sendsMax = sendsMax;
    this.due = due;
  }
}
