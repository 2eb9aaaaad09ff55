package dev.verdigris.crr.merge;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.versions.ChunkBuffer;
import dev.verdigris.crr.versions.Chunks;
import dev.verdigris.crr.versions.VersionLog;
import dev.verdigris.crr.versions.WholeVersion;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Seq;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.versionvector.ApplyDecision;
import dev.verdigris.versionvector.PendingVersionVector;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Takes in changesets within the transaction under way, and records in the draft of the book only
/// what stands in that transaction.
public final class RemoteWrites {
  /// Versions that are parked at once. One more is not taken in: it stays a gap, which its
  /// holders are asked to fill again and again, while all that can be merged is.
  static final int PARKED_MAX = 10_000;

  private final EngineSql sql;
  private final Tables tables;
  private final Sites sites;
  private final Merger merger;
  private final VersionLog log;
  private final ChunkBuffer buffer;
  private final UnknownSchemaRegistry absence;

  public RemoteWrites(
      EngineSql sql,
      Tables tables,
      Sites sites,
      Merger merger,
      VersionLog log,
      UnknownSchemaRegistry absence) {
    this.sql = sql;
    this.tables = tables;
    this.sites = sites;
    this.merger = merger;
    this.log = log;
    this.buffer = new ChunkBuffer(sql);
    this.absence = absence;
  }

  /// What an attempt at a batch has done so far.
  ///
  /// @param parked the versions that could not be merged
  public record Effects(MergeRetryPolicy caution, MergedRows touched, List<ParkedVersion> parked) {}

  /// Begins an attempt.
  public Effects begin(MergeRetryPolicy caution) {
    return new Effects(caution, new MergedRows(log, tables), new ArrayList<>());
  }

  public void take(PendingVersionVector draft, Changeset changeset, Effects effects)
      throws AttemptFailed {
    switch (draft.place(changeset)) {
      case ApplyDecision.AlreadyHeld() -> {}
      case ApplyDecision.Merge merge -> {
        if (whole(merge.whole(), merge.supersedesBuffered(), effects)) {
          draft.stored(merge);
        }
      }
      case ApplyDecision.Buffer part -> {
        buffer.add(sites.ordinal(part.actor()), part.chunk());
        draft.stored(part);
      }
      case ApplyDecision.Complete complete -> {
        if (complete(complete.lastPiece(), effects)) {
          draft.stored(complete);
        }
      }
      case ApplyDecision.Clear clear -> {
        long site = sites.ordinal(clear.actor());
        for (DbVersion version : clear.buffered()) {
          buffer.drop(site, version);
        }
        draft.stored(clear);
      }
    }
  }

  /// @param buffered whether pieces of it wait, which it makes superfluous
  /// @return false if the version is not taken in; nothing has changed then
  private boolean whole(Changeset.Full whole, boolean buffered, Effects effects)
      throws AttemptFailed {
    long site = sites.ordinal(whole.actor());
    Outcome outcome = settle(site, WholeVersion.of(whole), effects);
    if (buffered && outcome != Outcome.LEFT) {
      buffer.drop(site, whole.version());
    }
    if (outcome == Outcome.PARKED) {
      Chunks.split(whole).forEach(chunk -> buffer.add(site, chunk));
    }
    return outcome != Outcome.LEFT;
  }

  /// @return false if the version is not taken in; then its other pieces go on waiting
  private boolean complete(Changeset.Full lastPiece, Effects effects) throws AttemptFailed {
    ActorId actor = lastPiece.actor();
    long site = sites.ordinal(actor);
    Outcome outcome =
        settle(
            site,
            WholeVersion.of(buffer, site, actor, lastPiece.version(), List.of(lastPiece)),
            effects);
    switch (outcome) {
      case MERGED -> buffer.drop(site, lastPiece.version());
      case PARKED -> buffer.add(site, lastPiece);
      case LEFT -> {}
    }
    return outcome != Outcome.LEFT;
  }

  private enum Outcome {
    MERGED,
    /// The caller sees to it that the buffer has all of it.
    PARKED,
    /// Nothing has changed: it cannot be merged, and too many are parked.
    LEFT
  }

  private Outcome settle(long site, WholeVersion whole, Effects effects) throws AttemptFailed {
    String reason = effects.caution().reasonToPark(whole.actor(), whole.number());
    if (reason == null) {
      reason = merge(site, whole, effects);
    }
    if (reason == null) {
      return Outcome.MERGED;
    }
    boolean hasRoom = buffer.parkedCount() < PARKED_MAX;
    effects.parked().add(new ParkedVersion(whole.actor(), whole.number(), reason, hasRoom));
    if (!hasRoom) {
      return Outcome.LEFT;
    }
    buffer.park(site, whole.number(), reason);
    return Outcome.PARKED;
  }

  /// @return why it could not be merged, with nothing of it written; null if it was
  private @Nullable String merge(long site, WholeVersion whole, Effects effects)
      throws AttemptFailed {
    boolean savepoint = effects.caution().hasSavepoints();
    try {
      resolve(whole.slices());
    } catch (Unmergeable e) {
      return e.reason();
    }
    if (savepoint) {
      sql.control("SAVEPOINT vg_version");
    }
    try {
      write(site, whole, effects.touched());
      if (savepoint) {
        sql.connection().requireReferences();
      }
    } catch (RuntimeException e) {
      undo(whole, e, savepoint);
      effects.touched().dropVersion();
      return reason(e);
    }
    if (savepoint) {
      sql.control("RELEASE vg_version");
    }
    effects.touched().keepVersion(site, whole.number().value());
    return null;
  }

  private void write(long site, WholeVersion whole, MergedRows touched) {
    VersionLog.RemoteVersion entries = log.remote(site, whole);
    for (List<Change> slice : whole.slices()) {
      if (!whole.isOneSlice()) {
        resolveAgain(slice);
      }
      merger.merge(
          site,
          whole.number().value(),
          slice,
          (table, row) -> {
            list(table, row, entries);
            if (table.isPresent()) {
              touched.add(table, row.getFirst().key());
            }
          });
    }
    entries.end();
  }

  /// The merger knows only the slice that it has resolved last.
  private void resolveAgain(List<Change> slice) {
    try {
      merger.resolve(slice);
    } catch (Unmergeable e) {
      throw new IllegalStateException("resolved before: " + e.reason(), e);
    }
  }

  /// Lists a row at its position; at each of them if it has several, as in a version taken over
  /// from Corrosion, where cells are counted.
  private static void list(
      ReplicatedTable table, List<Change> row, VersionLog.RemoteVersion entries) {
    Seq listed = null;
    boolean overwrites = false;
    for (Change change : row) {
      overwrites |= change.columnVersion() > 1 || change.causalLength() > 1;
    }
    for (Change change : row) {
      if (!change.seq().equals(listed)) {
        listed = change.seq();
        entries.add(listed, table.id(), change.key(), overwrites);
      }
    }
  }

  /// Looks up the names that changes use, and learns those never heard of.
  ///
  /// @throws Unmergeable with nothing written
  private void resolve(Iterable<List<Change>> slices) throws Unmergeable {
    try {
      for (List<Change> slice : slices) {
        merger.resolve(slice);
      }
      return;
    } catch (Unmergeable e) {
      if (!e.namesStranger()) {
        throw e;
      }
    }
    sql.control("SAVEPOINT vg_names");
    try {
      for (List<Change> slice : slices) {
        learn(slice);
      }
    } catch (Unmergeable e) {
      sql.control("ROLLBACK TO vg_names");
      tables.refresh();
      merger.forget();
      throw e;
    } finally {
      sql.control("RELEASE vg_names");
    }
  }

  private void learn(List<Change> slice) throws Unmergeable {
    try {
      merger.resolve(slice);
    } catch (Unmergeable e) {
      if (!e.namesStranger()) {
        throw e;
      }
      absence.learn(slice);
      merger.forget();
      merger.resolve(slice);
    }
  }

  private static String reason(RuntimeException thrown) {
    return switch (thrown) {
      case SqliteException failure -> failure.message();
      case RowLeftOut left -> String.valueOf(left.getMessage());
      default -> thrown.toString();
    };
  }

  /// Undoes what a version has written that cannot be merged.
  ///
  /// What is wrong with the database or the moment is the batch's to bear and is thrown on. What
  /// nobody foresaw is the version's: it would do so each time it came, to all that came with it.
  private void undo(WholeVersion whole, RuntimeException thrown, boolean savepoint)
      throws AttemptFailed {
    if (thrown instanceof SqliteException failure
        && (failure.isFatal() || failure.isBusy() || failure.isInterrupted())) {
      throw thrown;
    }
    boolean ended = !sql.connection().inTransaction();
    if (ended || !savepoint) {
      throw new AttemptFailed(whole.actor(), whole.number(), reason(thrown), ended);
    }
    sql.control("ROLLBACK TO vg_version");
    sql.control("RELEASE vg_version");
    sites.forget();
  }

  /// Tries the parked versions again, as the schema has changed.
  public void retryParked(Effects effects) throws AttemptFailed {
    for (ChunkBuffer.Parked parked : buffer.parked()) {
      long site = parked.site();
      var whole = WholeVersion.of(buffer, site, sites.actor(site), parked.version(), List.of());
      buffer.unpark(site, parked.version()); // so that there is room for it
      if (settle(site, whole, effects) == Outcome.MERGED) {
        buffer.drop(site, parked.version());
      }
    }
  }
}
