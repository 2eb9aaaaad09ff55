package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.NodeAddress;
import java.util.List;

/// A one-way message from one node to another. Any reply is a separate message.
public sealed interface Message {
  /// A SWIM packet. It is sent as one datagram, so it may be lost, duplicated or reordered.
  ///
  /// @param sender the sender's current identity
  /// @param incarnation the sender's incarnation; a higher one refutes a suspicion
  /// @param to the recipient's actor ID, or [ActorId#NIL] if only its address is known
  /// @param toAddress the recipient's address as known to the sender
  /// @param body the request or response
  /// @param updates piggybacked membership updates, as many as fit
  /// @param localityUpdates piggybacked zone assignments, as many as fit
  /// @param protocolVersion the sender's [ProtocolVersion]
  record SwimPacket(
      Identity sender,
      long incarnation,
      ActorId to,
      NodeAddress toAddress,
      SwimBody body,
      List<MemberUpdate> updates,
      List<LocalityUpdate> localityUpdates,
      int protocolVersion)
      implements Message {
    public SwimPacket {
      updates = List.copyOf(updates);
      localityUpdates = List.copyOf(localityUpdates);
    }

    /// Creates a packet that states no protocol version.
    public SwimPacket(
        Identity sender,
        long incarnation,
        ActorId to,
        NodeAddress toAddress,
        SwimBody body,
        List<MemberUpdate> updates,
        List<LocalityUpdate> localityUpdates) {
      this(
          sender,
          incarnation,
          to,
          toAddress,
          body,
          updates,
          localityUpdates,
          ProtocolVersion.UNSTATED);
    }

    public SwimPacket(
        Identity sender,
        long incarnation,
        ActorId to,
        NodeAddress toAddress,
        SwimBody body,
        List<MemberUpdate> updates) {
      this(sender, incarnation, to, toAddress, body, updates, List.of());
    }
  }

  /// Broadcast traffic, sent on a unidirectional stream: eagerly pushed changesets, the IDs of
  /// rumors that the sender has (Plumtree's IHAVE) and the IDs of rumors that it requests (GRAFT).
  ///
  /// @param sender the node that sends this message; each changeset identifies its own origin
  /// @param advertised rumors that the recipient can request
  /// @param requested rumors that the recipient should send to the sender
  /// @param epochs the epochs of the rumors, as far as the sender knows them
  /// @param isBatch whether one of the rumors has already waited for others, or is urgent. The
  ///     recipient then relays and merges all of them at once
  record Push(
      ActorId sender,
      ClusterId cluster,
      List<Rumor> rumors,
      List<RumorId> advertised,
      List<RumorId> requested,
      List<Epoch> epochs,
      boolean isBatch)
      implements Message {
    public Push {
      rumors = List.copyOf(rumors);
      advertised = List.copyOf(advertised);
      requested = List.copyOf(requested);
      epochs = List.copyOf(epochs);
    }

    public Push(
        ActorId sender,
        ClusterId cluster,
        List<Rumor> rumors,
        List<RumorId> advertised,
        List<RumorId> requested) {
      this(sender, cluster, rumors, advertised, requested, List.of(), false);
    }

    public Push(ActorId sender, ClusterId cluster, List<Rumor> rumors) {
      this(sender, cluster, rumors, List.of(), List.of());
    }

    public Push withEpochs(List<Epoch> others) {
      return new Push(sender, cluster, rumors, advertised, requested, others, isBatch);
    }
  }

  /// A request or report about which writes a node has stored, sent on a unidirectional stream.
  record Progress(Identity sender, ProgressBody body) implements Message {}

  /// A changeset that is being broadcast, with instructions for relaying it.
  record Rumor(Changeset.Full changeset, RelayInstruction instruction) {}
}
