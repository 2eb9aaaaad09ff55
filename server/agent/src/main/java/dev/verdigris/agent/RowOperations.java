package dev.verdigris.agent;

import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.admin.BlameReply;
import dev.verdigris.admin.BlameRow;
import dev.verdigris.admin.RecoverRows;
import dev.verdigris.backup.Recover;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.storage.BackupProgress;
import dev.verdigris.node.storage.BackupRejectedException;
import dev.verdigris.store.RowBlame;
import dev.verdigris.store.database.Store;
import dev.verdigris.store.database.TableRecovery;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Executes the admin commands that inspect or recover rows.
final class RowOperations {
  private static final long PROGRESS_INTERVAL_MILLIS = 500;

  private final Store store;
  private final Path database;
  private final Supplier<Map<ActorId, String>> nodeNames;

  RowOperations(Store store, Path database, Supplier<Map<ActorId, String>> nodeNames) {
    this.store = store;
    this.nodeNames = nodeNames;
    this.database = database;
  }

  void blame(BlameRow request, Replies replies) throws IOException {
    RowBlame row = store.blame(request.table(), request.key());
    if (row == null) {
      String hint =
          store.hasHiddenKey(request.table())
              ? ". For this table, specify the row's vg_row_id, even if a primary key was added"
                  + " later"
              : "";
      throw new IllegalArgumentException(
          "table '%s' has no row with key %s on this node: it never existed, has not arrived yet, or was deleted so long ago that its tombstone was collected%s"
              .formatted(request.table(), String.join(", ", request.key()), hint));
    }
    var key = new ArrayList<@Nullable Object>();
    row.key().forEach(value -> key.add(json(value)));
    Map<ActorId, String> names = nodeNames.get();
    List<BlameReply.Cell> cells =
        row.cells().stream()
            .map(cell ->
                new BlameReply.Cell(
                    cell.column(),
                    json(cell.value()),
                    cell.columnVersion(),
                    json(cell.write(), names)))
            .toList();
    replies.send(
        new BlameReply(
            row.table(), key, row.causalLength(), json(row.deletion(), names), cells, row.notes()));
  }

  private static BlameReply.@Nullable Write json(
      RowBlame.@Nullable Write write, Map<ActorId, String> names) {
    if (write == null) {
      return null;
    }
    Timestamp time = write.time();
    return new BlameReply.Write(
        write.actor().toUuidString(),
        write.isLocal(),
        write.address(),
        names.get(write.actor()),
        write.version(),
        time == null ? null : Instant.ofEpochMilli(time.unixMillis()).toString());
  }

  private static @Nullable Object json(SqlValue value) {
    return switch (value) {
      case SqlValue.Null _ -> null;
      case SqlValue.Int(var number) -> number;
      case SqlValue.Real(var number) -> number;
      case SqlValue.Text(var utf8) -> new String(utf8, StandardCharsets.UTF_8);
      case SqlValue.Blob(var bytes) -> Map.of("hex", HexFormat.of().formatHex(bytes));
    };
  }

  /// Runs a recovery and reports its progress periodically. It is cancelled if the client disconnects.
  void recover(RecoverRows request, Replies replies) throws IOException, InterruptedException {
    var recovery =
        new TableRecovery(
            store,
            new TableRecovery.Request(
                request.table(),
                request.where(),
                request.isDryRun(),
                request.onlyMissing(),
                request.dropped()));
    var stage = new AtomicReference<>("inspecting the backup");
    BackupProgress progress =
        (current, _) -> {
          if (recovery.isStopped()) {
            throw new BackupRejectedException("the recovery was cancelled");
          }
          stage.set(current);
        };
    var task =
        new FutureTask<>(() -> Recover.run(Path.of(request.from()), database, recovery, progress));
    Thread.ofPlatform().name("recover").daemon().start(task);
    try {
      while (true) {
        try {
          TableRecovery.Report report = task.get(PROGRESS_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
          replies.send(
              new RecoverRows.Result(
                  report.table(),
                  request.isDryRun(),
                  report.selected(),
                  report.inserted(),
                  report.updated(),
                  report.ignoredColumns(),
                  report.newColumns(),
                  report.unwrittenColumns()));
          return;
        } catch (TimeoutException _) {
          replies.send(
              new RecoverRows.Progress(
                  Objects.requireNonNull(stage.get()), recovery.rowsCompared()));
        }
      }
    } catch (ExecutionException failure) {
      Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
      throw new IllegalStateException(FailureReason.of(cause) + ". No row was changed", cause);
    } finally {
      recovery.stop();
    }
  }
}
