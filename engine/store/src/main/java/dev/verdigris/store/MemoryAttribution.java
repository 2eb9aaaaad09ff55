package dev.verdigris.store;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/// Divides the growth of the process's native memory among the statements that caused it.
///
/// New memory belongs to the threads that touched it first, so growth is divided by page faults.
/// Frees cannot be observed per thread. They are deducted from stopped statements first, then from
/// the memory that belongs to no statement, and then from all statements in proportion.
///
/// @param <K> identifies a statement
final class MemoryAttribution<K> {
  private final Map<K, Long> charges = new HashMap<>();

  /// The growth that was caused by replication, the JVM, or statements that have ended.
  private long otherBytes;

  /// Accounts for one interval.
  ///
  /// @param growth negative if memory was freed
  /// @param faults the page faults of each statement that is still running
  /// @param processFaults the page faults of all threads
  void update(long growth, Map<K, Long> faults, long processFaults, Predicate<K> isStopped) {
    otherBytes += sum(statement -> !faults.containsKey(statement));
    charges.keySet().retainAll(faults.keySet());
    if (growth >= 0) {
      long total = Math.max(processFaults, faults.values().stream().mapToLong(n -> n).sum());
      otherBytes += growth;
      faults.forEach((statement, count) -> {
        long share = count == 0 ? 0 : (long) ((double) growth * count / total);
        charges.merge(statement, share, Long::sum);
        otherBytes -= share;
      });
    } else {
      long freed = deduct(-growth, isStopped);
      long fromOthers = Math.min(freed, otherBytes);
      otherBytes -= fromOthers;
      deduct(freed - fromOthers, _ -> true);
    }
  }

  long bytes(K statement) {
    return charges.getOrDefault(statement, 0L);
  }

  /// @return the bytes that the selected statements did not have
  private long deduct(long bytes, Predicate<K> selected) {
    long held = sum(selected);
    double kept = held <= bytes ? 0 : (double) (held - bytes) / held;
    charges.replaceAll(
        (statement, charge) -> selected.test(statement) ? Math.round(charge * kept) : charge);
    return Math.max(0, bytes - held);
  }

  private long sum(Predicate<K> selected) {
    return charges.keySet().stream().filter(selected).mapToLong(this::bytes).sum();
  }
}
