package dev.verdigris.consul.component;

import dev.verdigris.consul.ConsulSync;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.SqlValue;
import dev.verdigris.node.runtime.MergeListener;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Notifies the sync when a peer delivers changes to this host's Consul rows, such as the rows that
/// the host wrote before it lost its disk. They may have won against the current ones.
final class OwnRowsListener implements MergeListener {
  private volatile @Nullable ConsulSync sync;

  void setSync(@Nullable ConsulSync current) {
    sync = current;
  }

  @Override
  public void merged(Changeset.Full changeset, Duration lag, long nanos) {
    ConsulSync current = sync;
    if (current == null) {
      return;
    }
    Change previous = null;
    for (Change change : changeset.changes()) {
      if ((previous == null || !change.isOfSameRow(previous))
          && ConsulSync.writesTo(change.table())
          && belongsTo(change, current.node())) {
        current.onRowsChangedElsewhere();
        return;
      }
      previous = change;
    }
  }

  private static boolean belongsTo(Change change, String node) {
    try {
      List<SqlValue> key = change.key().unpack();
      return !key.isEmpty() && key.getFirst().equals(SqlValue.of(node));
    } catch (MalformedMessageException _) {
      return false; // the merge has not applied such a change
    }
  }
}
