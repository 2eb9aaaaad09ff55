package dev.verdigris.discovery.admin;

import dev.verdigris.access.AuditEvent.Action;
import dev.verdigris.access.AuditEvent.Target;
import dev.verdigris.access.AuditLog;
import dev.verdigris.admin.AdminHandler;
import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.component.Auditor;
import dev.verdigris.component.Component;
import dev.verdigris.node.lifecycle.Scheduler;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.database.DeletedKeys;
import dev.verdigris.store.database.ProtectedRecords;
import dev.verdigris.store.database.Store;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/// Maintains the node's record of deleted keys, and executes the requests for it. Thread-safe.
public final class KeyRecovery implements AdminHandler<DeletedKeysRequest> {
  private static final System.Logger LOG = Component.logger(KeyRecovery.class);
  private static final Duration MAINTENANCE_INTERVAL = Duration.ofMinutes(5);

  /// Of deletions that are further apart, some were probably intended.
  private static final Duration ONE_MISTAKE_MAX = Duration.ofMinutes(1);

  private final DeletedKeys deleted;
  private final Supplier<AuditLog> audit;
  private final ProtectedRecords records;
  private final AtomicBoolean areErasuresRequested = new AtomicBoolean();
  private volatile Duration retention;

  /// Starts to record deletions. Create it before the node merges the changes of its peers. On a
  /// full disk, the node starts anyway.
  ///
  /// @param retention how long to keep a deleted value; zero to keep none
  public KeyRecovery(Store store, Duration retention, Supplier<AuditLog> audit) {
    this.audit = audit;
    this.retention = retention;
    deleted = store.deletedKeys();
    records = store.protectedRecords();
    attempt(this::switchRecording);
  }

  /// Applies the limits and the erasures of other nodes until `resources` is closed.
  public void start(Scheduler scheduler, ShutdownStack resources) {
    resources.add(
        "deleted keys",
        scheduler.repeat("deleted-keys", Duration.ZERO, MAINTENANCE_INTERVAL, this::maintain));
    resources.add("erased keys", records.onChange(this::requestErasures)::run);
  }

  /// Does not block.
  private void requestErasures() {
    if (!areErasuresRequested.getAndSet(true)) {
      Thread.ofVirtual().name("erased-keys").start(this::applyErasures);
    }
  }

  private synchronized void applyErasures() {
    areErasuresRequested.set(false);
    attempt(deleted::applyErasures);
  }

  /// Also removes the values that are older than the new retention.
  public void setRetention(Duration newRetention) {
    if (!newRetention.equals(retention)) {
      retention = newRetention;
      maintain();
    }
  }

  private synchronized void maintain() {
    attempt(this::switchRecording);
    attempt(deleted::applyErasures);
    attempt(() -> deleted.prune(Instant.now(), retention));
  }

  private void switchRecording() {
    if (retention.isZero()) {
      deleted.stopRecording();
    } else {
      deleted.startRecording();
    }
  }

  private static void attempt(Runnable work) {
    try {
      work.run();
    } catch (SqliteException | StoreException failure) {
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot maintain the record of deleted keys, will retry reason={0}",
          failure.getMessage());
    }
  }

  @Override
  public void handle(DeletedKeysRequest request, Replies replies) throws IOException {
    attempt(deleted::applyErasures); // A deletion may have arrived after its erasure.
    List<DeletedKeys.Entry> selected = select(deleted.list(request.key()), request);
    // Before a recovery, which removes entries.
    Instant completeSince =
        deleted.oldestTimeIfFull().map(oldest -> oldest.plus(ONE_MISTAKE_MAX)).orElse(Instant.MIN);
    List<DeletedKeys.Entry> result =
        switch (request.action()) {
          case LIST -> selected;
          case RECOVER -> recover(selected, request, Auditor.ofAdmin(audit.get(), replies));
          case ERASE -> erase(selected, request, Auditor.ofAdmin(audit.get(), replies));
        };
    for (DeletedKeys.Entry each : result) {
      replies.send(
          new DeletedKeysRequest.Reply(
              each.key(), each.deletedAt(), each.deletedAt().isBefore(completeSince)));
    }
  }

  private List<DeletedKeys.Entry> recover(
      List<DeletedKeys.Entry> selected, DeletedKeysRequest request, Auditor auditor) {
    List<DeletedKeys.Entry> written = deleted.recover(selected);
    if (!written.isEmpty()) {
      Target target = Target.named(request.key() + (request.isPrefix() ? "*" : ""));
      auditor.record(Action.RECOVER_KEYS, target, keys(written.size()));
    }
    return written;
  }

  private List<DeletedKeys.Entry> erase(
      List<DeletedKeys.Entry> selected, DeletedKeysRequest request, Auditor auditor) {
    if (request.isPrefix() || request.since() != null) {
      throw new IllegalArgumentException(
          "Erase applies to one key; omit since, and set recurse to false");
    }
    deleted.erase(request.key(), Instant.now());
    auditor.record(Action.DELETE_KEYS, Target.named(request.key()), "erased its kept value");
    return selected;
  }

  /// @param withPrefix oldest first
  /// @throws IllegalArgumentException if a recovery would undo separate deletions without a time
  static List<DeletedKeys.Entry> select(
      List<DeletedKeys.Entry> withPrefix, DeletedKeysRequest request) {
    Instant since =
        Objects.requireNonNullElse(request.since(), Instant.EPOCH).truncatedTo(ChronoUnit.SECONDS);
    List<DeletedKeys.Entry> selected =
        withPrefix.stream()
            .filter(each -> request.isPrefix() || each.key().equals(request.key()))
            .filter(each -> !each.deletedAt().isBefore(since))
            .toList();
    if (request.action() == DeletedKeysRequest.Action.RECOVER && request.since() == null) {
      Optional<String> refusal =
          refusalWithoutTime(selected.stream().map(DeletedKeys.Entry::deletedAt).toList());
      if (refusal.isPresent()) {
        throw new IllegalArgumentException(refusal.get());
      }
    }
    return selected;
  }

  /// Returns why a recovery without `--since` is rejected, or nothing if it is accepted.
  ///
  /// @param deletions the time at which each selected key was deleted, oldest first
  public static Optional<String> refusalWithoutTime(List<Instant> deletions) {
    List<Instant> newest =
        deletions.stream()
            .filter(each -> !each.plus(ONE_MISTAKE_MAX).isBefore(deletions.getLast()))
            .toList();
    if (newest.size() == deletions.size()) {
      return Optional.empty();
    }
    return Optional.of(
        "these keys were deleted more than a minute apart, some perhaps on purpose; add --since "
            + newest.getFirst()
            + " for the "
            + keys(newest.size())
            + " deleted last, or --since "
            + deletions.getFirst()
            + " for all "
            + deletions.size()
            + " that --dry-run lists");
  }

  private static String keys(int count) {
    return count + (count == 1 ? " key" : " keys");
  }
}
