package dev.verdigris.crr.reap;

import dev.verdigris.crr.capture.LastWriteWins;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.versions.EpochTable;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.RangeSet;
import dev.verdigris.verify.InitialLengths;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.function.Predicate;

/// Keeps a broadcast from bringing back a row whose tombstone this node may have collected. Unlike a sync
/// server, its sender has not been checked for staleness. Sync delivers what is filtered out.
public final class PushFilter {
  private PushFilter() {}

  /// Returns a batch without the pushed changesets that update or reissue such a row, and without the pushed DDL that would
  /// overtake them.
  ///
  /// @param epochs must already have those that came with the batch
  /// @param pushed positions in `batch`
  public static List<Changeset> apply(
      EngineSql sql, Tables tables, EpochTable epochs, List<Changeset> batch, RangeSet pushed) {
    if (pushed.isEmpty() || tables.knownLengths().equals(InitialLengths.NONE)) {
      return batch;
    }
    Predicate<ActorId> reissuing = epochs.reissuingActors();
    var reviving = new BitSet();
    var firstOmitted = new HashMap<ActorId, Long>();
    for (int i = 0; i < batch.size(); i++) {
      if (pushed.contains(i)
          && batch.get(i) instanceof Changeset.Full full
          && mayRevive(sql, tables, full, reissuing)) {
        reviving.set(i);
        firstOmitted.merge(full.actor(), full.version().value(), Math::min);
      }
    }
    if (reviving.isEmpty()) {
      return batch;
    }
    var kept = new ArrayList<Changeset>(batch.size());
    for (int i = 0; i < batch.size(); i++) {
      boolean isOvertakingDdl =
          pushed.contains(i)
              && batch.get(i) instanceof Changeset.Full full
              && full.version().value() > firstOmitted.getOrDefault(full.actor(), Long.MAX_VALUE)
              && full.changesSchema();
      if (!reviving.get(i) && !isOvertakingDdl) {
        kept.add(batch.get(i));
      }
    }
    return kept;
  }

  private static boolean mayRevive(
      EngineSql sql, Tables tables, Changeset.Full changeset, Predicate<ActorId> reissuing) {
    Change checked = null;
    for (Change change : changeset.changes()) {
      if (change.causalLength() < tables.knownLengths().of(change.table())
          && (mayBeUpdate(change) || reissuing.test(changeset.actor()))
          && (checked == null || !checked.isOfSameRow(change))) {
        checked = change;
        ReplicatedTable table = tables.findByIdentity(change.table(), change.key().valueCount());
        ClockRow clock = table == null ? null : ClockRow.find(sql, table, change.key());
        if (clock == null || clock.causalLength() < change.causalLength()) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean mayBeUpdate(Change change) {
    return !change.isRow()
        && (change.columnVersion() > 1 || LastWriteWins.appliesTo(change.table()));
  }
}
