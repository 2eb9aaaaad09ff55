package dev.verdigris.discovery.history;

import dev.verdigris.discovery.history.HistoryEntry.Gap;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The changes that wait to be stored. A full queue drops further ones, and records the gap. Thread-safe.
public final class HistoryQueue {
  /// The size of a change without its texts. It shares the names with the catalog.
  private static final int CHANGE_BYTES = 200;

  /// @param gap follows the changes
  public record Batch(List<InstanceChange> changes, @Nullable Gap gap) {}

  private final long bytesMax;
  private List<InstanceChange> changes = new ArrayList<>();
  private long bytes;
  private @Nullable Gap gap;
  private long dropped;
  private OptionalLong startedMillis = OptionalLong.empty();

  public HistoryQueue(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Records when this node began to answer lookups.
  public synchronized void start(long atMillis) {
    startedMillis = OptionalLong.of(atMillis);
  }

  public synchronized OptionalLong startedMillis() {
    return startedMillis;
  }

  /// @param source is called only if the queue is not full
  public synchronized void add(long atMillis, Supplier<InstanceChange> source) {
    if (bytes < bytesMax) {
      InstanceChange change = source.get();
      changes.add(change);
      bytes += CHANGE_BYTES + change.reason().length() + change.detail().length();
    } else {
      dropped++;
      gap =
          new Gap(
              gap == null ? atMillis : gap.sinceMillis(),
              atMillis,
              "instances changed faster than this node could store the changes");
    }
  }

  public synchronized Batch take() {
    var batch = new Batch(changes, gap);
    changes = new ArrayList<>();
    bytes = 0;
    gap = null;
    return batch;
  }

  /// Returns the total number of dropped changes.
  public synchronized long dropped() {
    return dropped;
  }
}
