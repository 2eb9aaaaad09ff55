package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a driver tells a node: something came in, something is done, time has passed.
public sealed interface Input {
  record Received(Message message) implements Input {}

  record TimerFired(TimerKey key) implements Input {}

  /// Transactions of our own are durable.
  ///
  /// @param own what we hold of ourselves after the last one
  /// @param changes those of them that are to be broadcast and are [Produced] with this
  record Committed(ActorVersions own, List<Changeset.Full> changes) implements Input {
    public Committed {
      changes = List.copyOf(changes);
    }

    public Committed(ActorVersions own) {
      this(own, List.of());
    }
  }

  /// A chunk of a transaction of our own, read back after its commit, to be broadcast.
  record Produced(Changeset.Full chunk) implements Input {}

  /// The last [Effect.Apply] is durable.
  ///
  /// @param books what is now held of every actor that the batch moved; empty if all of it was
  ///     held already
  /// @param parked whether versions are parked in the database
  record Applied(SortedMap<ActorId, ActorVersions> books, boolean parked) implements Input {
    public Applied {
      books = Collections.unmodifiableSortedMap(new TreeMap<>(books));
    }

    public Applied(SortedMap<ActorId, ActorVersions> books) {
      this(books, false);
    }
  }

  /// The last [Effect.Apply] has failed as a whole: nothing was changed, and sync will bring the
  /// changes again.
  record ApplyFailed() implements Input {}

  /// An operator has had the books read again, in order with what is [Applied].
  ///
  /// @param books of others than ourselves
  record BooksRead(SortedMap<ActorId, ActorVersions> books) implements Input {
    public BooksRead {
      books = Collections.unmodifiableSortedMap(new TreeMap<>(books));
    }
  }

  /// From now on the store begins rows of which nothing is known with this causal length.
  record LivesBegin(long from) implements Input {}

  /// A peer opened a sync with us.
  ///
  /// @param snapshotBytes see [SyncMessage.State#snapshotBytes]
  record SyncAccepted(SyncId session, SyncMessage.Start first, long snapshotBytes)
      implements Input {
    public SyncAccepted(SyncId session, SyncMessage.Start first) {
      this(session, first, 0);
    }
  }

  record SyncReceived(SyncId session, SyncMessage message) implements Input {}

  /// The last [Effect.Serve] or [Effect.GiveSnapshot] of the session is sent.
  record SyncServed(SyncId session) implements Input {}

  /// The stream is over: the other side ended it ([SyncEnd#DONE]) or it broke.
  record SyncClosed(SyncId session, SyncEnd end) implements Input {}

  /// @param unresolved configured peers that gave no address, and why
  record BootstrapResolved(List<NodeAddress> addresses, SortedMap<String, String> unresolved)
      implements Input {
    public BootstrapResolved {
      addresses = List.copyOf(addresses);
      unresolved = Collections.unmodifiableSortedMap(new TreeMap<>(unresolved));
    }

    public BootstrapResolved(List<NodeAddress> addresses) {
      this(addresses, Collections.emptySortedMap());
    }
  }

  /// A connection to an address has come up.
  record Reached(NodeAddress address) implements Input {}

  /// An attempt to connect has failed, or a connection was lost.
  ///
  /// @param why for people
  record NotReached(NodeAddress address, String why) implements Input {}

  /// An operator asks for a new identity.
  record Rejoin() implements Input {}

  /// An operator moves us to another cluster; takes a new identity as well.
  record MoveTo(ClusterId cluster) implements Input {}

  /// Say goodbye: we are about to stop.
  record Leave() implements Input {}
}
