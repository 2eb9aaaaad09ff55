package dev.verdigris.crr.merge;

import dev.verdigris.crr.conflicts.ExpressionFailures;
import dev.verdigris.crr.discards.DiscardDetector;
import dev.verdigris.crr.discards.DiscardLog;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.ParkedVersion;
import dev.verdigris.crr.versions.ChunkBuffer;
import dev.verdigris.crr.versions.Chunks;
import dev.verdigris.crr.versions.CompleteVersion;
import dev.verdigris.crr.versions.LamportClock;
import dev.verdigris.crr.versions.VersionLog;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Seq;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.versionvector.ApplyDecision;
import dev.verdigris.versionvector.PendingVersionVector;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies changesets within the current transaction. The pending version vector records only what
/// that transaction has stored.
public final class RemoteWrites {
  /// The maximum number of parked versions. Any further unmergeable version remains a gap and is
  /// requested from peers repeatedly, while other versions continue to merge.
  public static final int PARKED_MAX = 10_000;

  private final EngineSql sql;
  private final Tables tables;
  private final Sites sites;
  private final Merger merger;
  private final VersionLog log;
  private final LamportClock lamportClock;
  private final DiscardLog discardLog;
  private final ChunkBuffer buffer;
  private final UnknownSchemaRegistry unknownSchema;
  private final ExpressionFailures expressionFailures;

  public RemoteWrites(
      EngineSql sql,
      Tables tables,
      Sites sites,
      Merger merger,
      VersionLog log,
      LamportClock lamportClock,
      DiscardLog discardLog,
      UnknownSchemaRegistry unknownSchema,
      ExpressionFailures expressionFailures) {
    this.expressionFailures = expressionFailures;
    this.sql = sql;
    this.tables = tables;
    this.sites = sites;
    this.merger = merger;
    this.log = log;
    this.lamportClock = lamportClock;
    this.discardLog = discardLog;
    this.buffer = new ChunkBuffer(sql);
    this.unknownSchema = unknownSchema;
  }

  /// The results of a merge attempt so far.
  ///
  /// @param parked the versions that could not be merged
  public record Effects(
      MergeRetryPolicy retryPolicy, MergedRows touched, List<ParkedVersion> parked) {}

  /// Starts a merge attempt.
  public Effects begin(MergeRetryPolicy retryPolicy) {

    return new Effects(retryPolicy, new MergedRows(log, tables), new ArrayList<>());
  }

  public void apply(PendingVersionVector pending, Changeset changeset, Effects effects)
      throws MergeAttemptException {
    switch (decide(pending, changeset)) {
      case ApplyDecision.AlreadyStored() -> {}
      case ApplyDecision.Merge merge -> {
        if (applyWhole(merge.changeset(), merge.supersedesBuffered(), effects)) {
          pending.recordStored(merge);
        }
      }
      case ApplyDecision.Buffer part -> {
        buffer.add(sites.ordinal(part.actor()), part.chunk());
        pending.recordStored(part);
      }
      case ApplyDecision.Complete complete -> {
        if (applyLastChunk(complete.lastChunk(), effects)) {
          pending.recordStored(complete);
        }
      }
      case ApplyDecision.Clear clear -> {
        long site = sites.ordinal(clear.actor());
        for (DbVersion version : clear.buffered()) {
          buffer.drop(site, version);
        }
        pending.recordStored(clear);
      }
    }
  }

  /// Two copies of a disk can give different transactions one number. Their chunks must not be joined, which would
  /// apply a part of each. The later chunk wins, because the other transaction may be lost with its writer.
  ///
  /// A version that was imported from Corrosion has no context, and its timestamp can differ between nodes.
  private ApplyDecision decide(PendingVersionVector pending, Changeset changeset) {
    if (changeset instanceof Changeset.Full chunk
        && !chunk.coversWholeTransaction()
        && chunk.context() != null
        && pending.get(chunk.actor()).partials().containsKey(chunk.version())) {
      long site = sites.ordinal(chunk.actor());
      if (buffer.hasOtherTransaction(site, chunk)) {
        buffer.drop(site, chunk.version());
        return pending.decideToReplaceChunks(chunk);
      }
    }
    return pending.decide(changeset);
  }

  /// Merges or parks a version that arrived in one piece.
  ///
  /// @param buffered whether the buffer has chunks of it, which are now redundant
  /// @return false if the version was rejected, in which case nothing has changed
  private boolean applyWhole(Changeset.Full version, boolean buffered, Effects effects)
      throws MergeAttemptException {
    long site = sites.ordinal(version.actor());
    Outcome outcome = mergeOrPark(site, CompleteVersion.of(version), effects);
    if (buffered && outcome != Outcome.REJECTED) {
      buffer.drop(site, version.version());
    }
    if (outcome == Outcome.PARKED) {
      Chunks.split(version).forEach(chunk -> buffer.add(site, chunk));
    }
    return outcome != Outcome.REJECTED;
  }

  /// Merges or parks a version whose last missing chunk has arrived.
  ///
  /// @return false if the version was rejected, in which case its other chunks stay buffered
  private boolean applyLastChunk(Changeset.Full lastChunk, Effects effects)
      throws MergeAttemptException {
    ActorId actor = lastChunk.actor();
    long site = sites.ordinal(actor);
    Outcome outcome =
        mergeOrPark(
            site,
            CompleteVersion.of(buffer, site, actor, lastChunk.version(), List.of(lastChunk)),
            effects);
    switch (outcome) {
      case MERGED -> buffer.drop(site, lastChunk.version());
      case PARKED -> buffer.add(site, lastChunk);
      case REJECTED -> {}
    }
    return outcome != Outcome.REJECTED;
  }

  private enum Outcome {
    MERGED,
    /// The caller must ensure that all chunks are in the buffer.
    PARKED,
    /// Nothing has changed: the version cannot be merged, and too many are parked.
    REJECTED
  }

  private Outcome mergeOrPark(long site, CompleteVersion version, Effects effects)
      throws MergeAttemptException {
    String reason = effects.retryPolicy().reasonToPark(version.actor(), version.number());
    if (reason == null) {
      reason = merge(site, version, effects);
    }
    if (reason == null) {
      return Outcome.MERGED;
    }
    boolean canPark = buffer.parkedCount() < PARKED_MAX;
    effects.parked().add(new ParkedVersion(version.actor(), version.number(), reason, canPark));
    if (!canPark) {
      return Outcome.REJECTED;
    }
    buffer.park(site, version.number(), reason);
    return Outcome.PARKED;
  }

  /// Merges a version.
  ///
  /// @return null on success; otherwise the reason for the failure, with nothing written
  private @Nullable String merge(long site, CompleteVersion version, Effects effects)
      throws MergeAttemptException {
    boolean savepoint = effects.retryPolicy().hasSavepoints();
    merger.beginVersion();
    try {
      resolve(version.slices());
    } catch (UnmergeableException e) {
      return e.reason();
    }
    if (savepoint) {
      sql.control("SAVEPOINT vg_version");
    }
    try {
      write(site, version, effects.touched());
      if (savepoint) {
        sql.connection().checkDeferredForeignKeys();
      }
    } catch (RuntimeException e) {
      undo(version, e, savepoint);
      effects.touched().dropVersion();
      if (e instanceof UnstorableRowException unstorable) {
        expressionFailures.prepare(unstorable.table(), unstorable.hidesRow());
        merger.clearCaches();
        return merge(site, version, effects);
      }
      if (e instanceof SqliteException failure
          && failure.extendedCode() == ResultCode.CONSTRAINT_FOREIGNKEY
          && sql.enforcesForeignKeys()) {
        sql.enforceForeignKeys(false); // a trigger has violated a deferred key of a local table
        return merge(site, version, effects);
      }
      return reason(e);
    }
    if (savepoint) {
      sql.control("RELEASE vg_version");
    }
    effects.touched().keepVersion(site, version.number().value());
    return null;
  }

  private void write(long site, CompleteVersion version, MergedRows touched) {
    lamportClock.observeMerged(version.timestamp(), version.context());
    VersionLog.RemoteVersion entries = log.beginRemote(site, version);
    var discards =
        new DiscardDetector(
            sql,
            sites,
            discardLog,
            site,
            version.number().value(),
            version.timestamp(),
            version.context());
    for (List<Change> slice : version.slices()) {
      if (!version.isOneSlice()) {
        resolveAgain(slice);
      }
      merger.merge(
          site,
          version.number().value(),
          slice,
          sql.recordsDiscards() ? discards : null,
          (table, row) -> {
            logRow(table, row, entries);
            if (table.isPresent()) {
              touched.add(table, row.getFirst().key());
            } else {
              touched.addAbsent(table);
            }
          });
    }
    entries.flush();
  }

  /// Resolves a slice again, because the merger retains only the last one.
  private void resolveAgain(List<Change> slice) {
    try {
      merger.resolve(slice);
    } catch (UnmergeableException e) {
      throw new IllegalStateException(
          "cannot look up the tables and columns of changes that were already validated: "
              + e.reason(),
          e);
    }
  }

  /// Adds a row to the version log, once for each of its sequence numbers. A version imported from
  /// Corrosion has several per row, because Corrosion numbers cells.
  private static void logRow(
      ReplicatedTable table, List<Change> row, VersionLog.RemoteVersion entries) {
    Seq lastLogged = null;
    boolean overwrites = false;
    for (Change change : row) {
      overwrites |= change.columnVersion() > 1 || change.causalLength() > 1;
    }
    for (Change change : row) {
      if (!change.seq().equals(lastLogged)) {
        lastLogged = change.seq();
        entries.add(lastLogged, table.id(), change.key(), overwrites);
      }
    }
  }

  /// Resolves the tables and columns of the changes, and registers unknown ones.
  ///
  /// @throws UnmergeableException with nothing written
  private void resolve(Iterable<List<Change>> slices) throws UnmergeableException {
    try {
      for (List<Change> slice : slices) {
        merger.resolve(slice);
      }
      return;
    } catch (UnmergeableException e) {
      if (!e.isUnknownName()) {
        throw e;
      }
    }
    sql.control("SAVEPOINT vg_names");
    try {
      for (List<Change> slice : slices) {
        unknownSchema.resolveOrRegister(merger, slice);
      }
    } catch (UnmergeableException e) {
      sql.control("ROLLBACK TO vg_names");
      tables.refresh();
      merger.clearCaches();
      throw e;
    } finally {
      sql.control("RELEASE vg_names");
    }
  }

  private static String reason(RuntimeException thrown) {
    return switch (thrown) {
      case SqliteException failure -> failure.message();
      case RowIgnoredException _, UnstorableRowException _ -> String.valueOf(thrown.getMessage());
      default -> thrown.toString();
    };
  }

  /// Rolls back the writes of a version that failed to merge.
  ///
  /// Database failures and transient errors affect the whole batch and are rethrown. Any other
  /// error is attributed to the version, since it would otherwise fail every batch that contains
  /// it.
  private void undo(CompleteVersion version, RuntimeException thrown, boolean savepoint)
      throws MergeAttemptException {
    if (thrown instanceof SqliteException failure
        && (failure.isFatal() || failure.isBusy() || failure.isInterrupted())) {
      throw thrown;
    }
    boolean ended = !sql.connection().inTransaction();
    if (ended || !savepoint) {
      throw new MergeAttemptException(version.actor(), version.number(), reason(thrown), ended);
    }
    sql.control("ROLLBACK TO vg_version");
    sql.control("RELEASE vg_version");
    sites.clearCache();
  }

  /// Retries the parked versions after a schema change.
  public void retryParked(Effects effects) throws MergeAttemptException {
    for (ChunkBuffer.Parked parked : buffer.parked()) {
      retry(parked, effects);
    }
  }

  private void retry(ChunkBuffer.Parked parked, Effects effects) throws MergeAttemptException {
    long site = parked.site();
    var version = CompleteVersion.of(buffer, site, sites.actor(site), parked.version(), List.of());
    buffer.unpark(site, parked.version()); // frees a slot in case it is parked again
    if (mergeOrPark(site, version, effects) == Outcome.MERGED) {
      buffer.drop(site, parked.version());
    }
  }
}
