package dev.verdigris.migration;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keeps reading Consul after an import, and copies the changes once the agent has stopped.
///
/// It reads on two virtual threads, because a request hangs for seconds when Consul loses its leader. They
/// write nothing, so that the take-overs of several servers do not overwrite each other meanwhile.
final class ImportFollower implements AutoCloseable {
  private static final Duration KEYS_INTERVAL = Duration.ofMillis(100);

  /// Tokens, queries and external nodes take many requests, and rarely change.
  private static final Duration OTHERS_INTERVAL = Duration.ofSeconds(2);

  private interface Read {
    void run() throws IOException;
  }

  private final HostMove move;
  private final ClusterImport.Result imported;
  private final ImportLedger ledger;
  private final KeyScanner scanner;
  private final List<Thread> threads = new ArrayList<>();
  private volatile KeyChanges keys = KeyChanges.NONE;
  private volatile List<Dataset> others;
  private volatile @Nullable String overflow;
  private volatile boolean isClosed;

  ImportFollower(HostMove move, ClusterImport.Result imported) {
    this.move = move;
    this.imported = imported;
    this.ledger = imported.ledger();
    this.scanner = new KeyScanner(imported.keys());
    this.others = imported.others();
  }

  /// Returns when the keys have been read once.
  void start() throws IOException {
    readKeys();
    threads.add(Thread.startVirtualThread(() -> repeat(KEYS_INTERVAL, this::readKeys)));
    threads.add(Thread.startVirtualThread(() -> repeat(OTHERS_INTERVAL, this::readOthers)));
  }

  void readKeys() throws IOException {
    KeyChanges next = keys.update(imported.keys(), scanner);
    keys = next;
  }

  void readOthers() throws IOException {
    others =
        ClusterImport.readOthers(
            move.consul(), imported.hosts(), imported.acls(), new Progress(_ -> {}));
  }

  private void repeat(Duration interval, Read read) {
    while (!isClosed) {
      try {
        Thread.sleep(interval);
        read.run();
      } catch (KeyChanges.TooLargeException tooLarge) {
        overflow = tooLarge.getMessage();
        return;
      } catch (IOException _) {
        // The agent may be stopping. `finish` reports the time of the last success.
      } catch (InterruptedException _) {
        return;
      }
    }
  }

  /// Stops reading, and copies the changes to the node.
  ///
  /// @return why some of them were not copied; null if all were
  @Nullable String finish() throws IOException {
    close();
    KeyChanges lastKeys = keys;
    List<Dataset> lastOthers = others;
    Duration window = Duration.between(lastKeys.completeUntil(), Instant.now());
    int conflicts = copyKeys(lastKeys);
    for (int i = 0; i < lastOthers.size(); i++) {
      conflicts += copy(imported.others().get(i), lastOthers.get(i));
    }
    move.report()
        .line(
            "Followed Consul's keys until %s, %d ms before its agent had stopped; %d had changed."
                .formatted(
                    lastKeys.completeUntil().truncatedTo(ChronoUnit.MILLIS),
                    window.toMillis(),
                    lastKeys.hashes().size()));
    if (overflow != null) {
      return overflow + "; to copy them, move the host back with --undo";
    }
    return conflicts == 0 ? null : "the items with a conflict keep the value of Verdigris";
  }

  /// Another host's agent may have stopped later, and its take-over then has newer values.
  private int copyKeys(KeyChanges changes) throws IOException {
    if (changes.hashes().isEmpty()) {
      return 0;
    }
    NodeKeys ours = NodeKeys.read(move.node(), changes.hashes().keySet());
    if (ledger.followedIndex() > changes.index()) {
      return 0;
    }
    ImportPlan plan =
        ImportPlan.of(changes.hashes(), ours.hashes(), ours.recorded(), ledger.source(), false);
    ImportRecorder outcomes = begin(Keys.KIND, plan, changes.hashes());
    imported.keys().apply(move.node(), plan, outcomes, changes.values().values()::forEach);
    ledger.recordFollowedIndex(changes.index());
    return outcomes.conflicts();
  }

  private int copy(Dataset first, Dataset last) throws IOException {
    Map<String, String> before = first.inConsul();
    Map<String, String> after = last.inConsul();
    var changed = new HashSet<>(before.keySet());
    changed.addAll(after.keySet());
    changed.removeIf(name -> Objects.equals(before.get(name), after.get(name)));
    if (changed.isEmpty()) {
      return 0;
    }
    Map<String, ImportPlan.Recorded> recorded = ImportLedger.read(move.node(), last.kind());
    ImportPlan plan =
        ImportPlan.of(after, last.readNode(move.node()), recorded, ledger.source(), false);
    plan.retain(changed);
    ImportRecorder outcomes = begin(last.kind(), plan, after);
    last.apply(move.node(), plan, outcomes);
    ledger.flush();
    return outcomes.conflicts();
  }

  private ImportRecorder begin(String kind, ImportPlan plan, Map<String, String> inConsul) {
    var outcomes = new ImportRecorder(kind, ledger, move.report(), move.progress());
    plan.conflicts().forEach(outcomes::conflicted);
    plan.settled().forEach(name -> outcomes.copied(name, inConsul.get(name)));
    return outcomes;
  }

  @Override
  public void close() {
    isClosed = true;
    threads.forEach(Thread::interrupt);
  }
}
