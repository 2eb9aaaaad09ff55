package dev.verdigris.node.peers;

import dev.verdigris.model.Changeset;
import dev.verdigris.net.BiStream;
import dev.verdigris.net.MalformedFrameException;
import dev.verdigris.protocol.SyncMessage;
import java.io.IOException;

/// What sync sessions need from the comparison of replicas. Thread-safe.
public interface ContentGuard {
  /// Runs the responding side of a verification session, and returns when it has ended.
  void serve(SyncMessage.Start start, BiStream stream)
      throws MalformedFrameException, IOException, InterruptedException;

  /// Returns false while the database is known to be corrupt or to differ from its peers.
  boolean allowsSnapshots();

  /// Returns whether a changeset contains a row that is or may be wrong. A peer that requests it
  /// must get it from another node.
  boolean withholds(Changeset changeset);
}
