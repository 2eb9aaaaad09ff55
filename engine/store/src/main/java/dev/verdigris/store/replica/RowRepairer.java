package dev.verdigris.store.replica;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.merge.MergeRetryPolicy;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.verify.RowRepairs;
import dev.verdigris.deletion.LocalRows;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.verify.RowRepair;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import dev.verdigris.verify.VerifyResponse.RepairResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// Writes the repairs that verification has decided on. Constraints, the cluster schema and the
/// change feed treat a repaired row like a merged one.
public final class RowRepairer {
  private final TransactionManager transactions;
  private final Engine engine;
  private final ChangeMerger merger;

  RowRepairer(TransactionManager transactions, Engine engine, ChangeMerger merger) {
    this.transactions = transactions;
    this.engine = engine;
    this.merger = merger;
  }

  /// Writes the repairs in one transaction or, if that fails, each in its own.
  ///
  /// @param onCommitted receives the side effects of each transaction
  /// @param onFailed receives the reason for each repair that was rolled back
  public VerifyResponse.Repaired repair(
      VerifyRequest.Repair request,
      Consumer<RemoteResult> onCommitted,
      Consumer<RuntimeException> onFailed) {
    var results = new ArrayList<RepairResult>();
    try {
      results.addAll(writeWithIntactIndexes(request.table(), request.repairs(), onCommitted));
    } catch (RuntimeException _) {
      for (RowRepair repair : request.repairs()) {
        try {
          results.addAll(write(request.table(), List.of(repair), onCommitted));
        } catch (RuntimeException failure) {
          onFailed.accept(failure);
          results.add(RepairResult.FAILED);
        }
      }
    }
    return new VerifyResponse.Repaired(results);
  }

  /// A value that was altered in the table no longer matches its index entries, and SQLite then
  /// refuses to update or delete the row.
  private List<RepairResult> writeWithIntactIndexes(
      TableRef ref, List<RowRepair> repairs, Consumer<RemoteResult> onCommitted) {
    try {
      return write(ref, repairs, onCommitted);
    } catch (SqliteException failure) {
      ReplicatedTable table = engine.tables().findByIdentity(ref.name(), ref.keyColumns());
      if (failure.code() != ResultCode.CORRUPT || table == null || !table.isPresent()) {
        throw failure;
      }
      transactions.inTransaction(
          () -> engine.sql().connection().exec("REINDEX main." + Names.quoted(table.name())));
      return write(ref, repairs, onCommitted);
    }
  }

  private List<RepairResult> write(
      TableRef table, List<RowRepair> repairs, Consumer<RemoteResult> onCommitted) {
    RowRepairs rows = engine.repairs();
    return commit(
        changed ->
            repairs.stream()
                .map(repair ->
                    rows.repair(table, repair, changed)
                        ? RepairResult.WRITTEN
                        : RepairResult.OUTDATED)
                .toList(),
        onCommitted);
  }

  /// See [LocalRows#resolve].
  public LocalRows.Outcome resolveAbsent(
      List<LocalRows.Finding> findings, Consumer<RemoteResult> onCommitted) {
    return commit(
        changed ->
            findings.stream()
                .map(each -> engine.absentRows().resolve(each.table(), each.absent(), changed))
                .reduce(LocalRows.Outcome.NONE, LocalRows.Outcome::plus),
        onCommitted);
  }

  private <T> T commit(Function<Consumer<RowKey>, T> work, Consumer<RemoteResult> onCommitted) {
    var attempts = new ArrayList<T>();
    RemoteResult committed =
        transactions.runWithRetries(
            MergeRetryPolicy.withSavepoints(),
            _ -> {
              engine.refresh();
              Engine.ApplyResult merged =
                  transactions.inMergeMode(
                      () -> engine.repair(changed -> attempts.add(work.apply(changed))));
              transactions.recordMergedRows(merged);
              boolean hasParked = engine.hasParked();
              transactions.commit();
              return RemoteResult.of(Collections.emptySortedMap(), merged, hasParked);
            });
    onCommitted.accept(merger.applySchemaChanges(committed));
    return attempts.getLast();
  }
}
