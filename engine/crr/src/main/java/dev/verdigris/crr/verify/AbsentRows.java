package dev.verdigris.crr.verify;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.crr.capture.LastWriteWins;
import dev.verdigris.crr.discards.MissedDeletionLog;
import dev.verdigris.crr.merge.TableRows;
import dev.verdigris.crr.references.Deletions;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.GcMarks;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.RangeSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.versions.EpochTable;
import dev.verdigris.deletion.AbsentRow;
import dev.verdigris.deletion.LocalRows;
import dev.verdigris.fork.ContestedVersions;
import dev.verdigris.model.ActorId;
import dev.verdigris.verify.LiveKey;
import dev.verdigris.verify.MergedVersions;
import dev.verdigris.verify.RowState;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.VerifyResponse;
import java.util.ArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Removes or lists the local rows that a peer has reported as absent, within the current transaction,
/// which must be in merge mode.
///
/// A removal leaves no tombstone and creates no version. If the peer lacked the row only because it is
/// waiting for an update, that update therefore still brings the row back.
public final class AbsentRows {
  private final EngineSql sql;
  private final Tables tables;
  private final Sites sites;
  private final Deletions deletions;
  private final MissedDeletionLog log;

  public AbsentRows(
      EngineSql sql, Tables tables, Sites sites, Deletions deletions, MissedDeletionLog log) {
    this.sql = sql;
    this.tables = tables;
    this.sites = sites;
    this.deletions = deletions;
    this.log = log;
  }

  /// See [LocalRows#resolve].
  ///
  /// @param changed receives the removed rows that clients could see
  public LocalRows.Outcome resolve(
      TableRef ref, VerifyResponse.Absent absent, Consumer<RowKey> changed) {
    ReplicatedTable table = tables.findByIdentity(ref.name(), ref.keyColumns());
    if (table == null) {
      return LocalRows.Outcome.NONE;
    }
    Predicate<Stamp> applied = absent.versions()::contains;
    Predicate<Stamp> contested = contestedVersions(absent)::contains;
    Predicate<ActorId> reissuing = new EpochTable(sql, sites).reissuingActors();
    var states = new RowStates(sql, sites, table);
    var rows = new TableRows(sql, sites, table, deletions.appliesTo(table) ? deletions : null);
    String deleteClock = new RangeSql(table).deleteClock();
    long removed = 0;
    long undecided = 0;
    for (LiveKey asked : absent.rows()) {
      RowState row = states.read(asked.key());
      if (row.causalLength() != asked.causalLength()) {
        continue; // deleted or replaced since the request
      }
      AbsentRow verdict = AbsentRow.judge(row, applied, contested);
      if (verdict == AbsentRow.DELETED) {
        log.addRemoved(table, row, applied.negate().or(contested));
        rows.remove(row.key());
        KeyBinder.bind(sql.get(deleteClock), row.key()).run();
        if (table.isPresent()) {
          changed.accept(new RowKey(table.name(), row.key()));
        }
        removed++;
      } else if (verdict == AbsentRow.UNDECIDED
          || LastWriteWins.appliesTo(table)
          || row.stamps().stream().map(Stamp::site).anyMatch(reissuing)) {
        // Every KV write looks like an insert, and a reissued insert looks like a new one.
        if (AbsentRow.showsInsert(row)) {
          log.addRevivedOrNew(table, row);
        } else {
          log.addRevived(table, row);
        }
        undecided++;
      }
    }
    if (removed > 0) {
      new GcMarks(sql).setComparing(true);
    }
    return new LocalRows.Outcome(removed, undecided);
  }

  /// Each node may know only its own branch of a fork.
  private MergedVersions contestedVersions(VerifyResponse.Absent absent) {
    var epochs = new ArrayList<>(absent.epochs());
    var stored = new EpochTable(sql, sites);
    absent.versions().byActor().keySet().forEach(writer -> epochs.addAll(stored.load(writer)));
    return new MergedVersions(ContestedVersions.of(epochs));
  }
}
