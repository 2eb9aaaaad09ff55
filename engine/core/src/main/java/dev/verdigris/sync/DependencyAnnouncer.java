package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Dependencies;
import dev.verdigris.protocol.SyncMessage;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Lists the versions that a sync server has stored during one session. They may have overwritten cells
/// of the versions that it serves, and the client does not know them from the server's state. Confined
/// to the thread that serves the session.
public final class DependencyAnnouncer {
  private final ActorId self;
  private ActorRecords announced;

  /// @param baseline see [dev.verdigris.protocol.Effect.ServeChanges#baseline]
  public DependencyAnnouncer(ActorId self, ActorRecords baseline) {
    this.self = self;
    announced = baseline;
  }

  /// Returns the message that must precede the changesets that have just been read, if there is one.
  ///
  /// @param readable includes every version that the read may have seen
  public SyncMessage.@Nullable DependsOn announce(SortedMap<ActorId, ActorVersions> readable) {
    ActorRecords current = ActorRecords.of(readable);
    Dependencies added = Dependencies.of(current.completeVersionsBeyond(announced));
    announced = current;
    return added.isEmpty() ? null : new SyncMessage.DependsOn(added.limited(self));
  }
}
