package dev.verdigris.sim.stats;

import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntPredicate;

/// Records when each measured transaction was committed on each node. All latency statistics are
/// derived from this.
public final class Deliveries {
  private static final int NOT_YET = -1;
  private static final double NANOS_PER_MICRO = 1e3;
  private static final double MICROS_PER_MILLI = 1e3;

  private final int nodes;
  private final long[] committedNanos;
  private final int[] originOf;

  /// The delay since the original commit, by transaction and node.
  private final int[][] afterMicros;

  private final int[] open;
  private final BitSet[] seen;
  private long copies;
  private long firstCopies;
  private long sends;
  private long longHaulSends;

  public Deliveries(int messages, int nodes) {
    this.nodes = nodes;
    committedNanos = new long[messages];
    originOf = new int[messages];
    Arrays.fill(originOf, NOT_YET);
    afterMicros = new int[messages][];
    open = new int[messages];
    seen = new BitSet[messages];
  }

  /// Returns whether the transaction is measured rather than part of the warm-up.
  public boolean isMeasured(int message) {
    return message >= 0 && message < originOf.length;
  }

  public int messages() {
    return originOf.length;
  }

  public void committed(int message, int origin, long nowNanos) {
    committedNanos[message] = nowNanos;
    originOf[message] = origin;
    afterMicros[message] = new int[nodes];
    Arrays.fill(afterMicros[message], NOT_YET);
    afterMicros[message][origin] = 0;
    open[message] = nodes - 1;
    seen[message] = new BitSet(nodes);
    seen[message].set(origin);
  }

  public boolean isCommitted(int message) {
    return originOf[message] >= 0;
  }

  public boolean hasReached(int message, int node) {
    return afterMicros[message][node] >= 0;
  }

  /// Returns whether every node has committed the transaction.
  public boolean isCommittedOnAllNodes(int message) {
    return open[message] == 0;
  }

  public void applied(int message, int node, long nowNanos) {
    if (!hasReached(message, node)) {
      afterMicros[message][node] = (int) ((nowNanos - committedNanos[message]) / NANOS_PER_MICRO);
      open[message]--;
    }
  }

  /// Records the arrival of a copy of the transaction's first chunk.
  public void copied(int message, int node) {
    copies++;
    if (!seen[message].get(node)) {
      seen[message].set(node);
      firstCopies++;
    }
  }

  public void sent(boolean longHaul) {
    sends++;
    longHaulSends += longHaul ? 1 : 0;
  }

  // Statistics over the nodes that the `counts` predicate selects.

  /// Returns the commit-to-apply latency in milliseconds of every transaction on every other node.
  public Distribution perNode(IntPredicate counts) {
    var values = new double[messages() * nodes];
    int size = 0;
    for (int message = 0; message < messages(); message++) {
      for (int node = 0; isCommitted(message) && node < nodes; node++) {
        if (node != originOf[message] && counts.test(node) && hasReached(message, node)) {
          values[size++] = afterMicros[message][node] / MICROS_PER_MILLI;
        }
      }
    }
    return Distribution.of(Arrays.copyOf(values, size));
  }

  /// Returns the commit-to-apply latency in milliseconds at the last node, for every transaction
  /// that reached all nodes.
  public Distribution allNodes(IntPredicate counts) {
    var values = new double[messages()];
    int size = 0;
    for (int message = 0; message < messages(); message++) {
      if (missing(message, counts) == 0 && isCommitted(message)) {
        int last = 0;
        for (int node = 0; node < nodes; node++) {
          last = counts.test(node) ? Math.max(last, afterMicros[message][node]) : last;
        }
        values[size++] = last / MICROS_PER_MILLI;
      }
    }
    return Distribution.of(Arrays.copyOf(values, size));
  }

  /// Returns the number of nodes that a transaction has not reached yet.
  public int missing(int message, IntPredicate counts) {
    int missing = 0;
    for (int node = 0; isCommitted(message) && node < nodes; node++) {
      missing += counts.test(node) && !hasReached(message, node) ? 1 : 0;
    }
    return missing;
  }

  /// Returns the fraction of expected deliveries that completed, from 0 to 1.
  public double share(IntPredicate counts) {
    long expected = 0;
    long missing = 0;
    for (int message = 0; message < messages(); message++) {
      for (int node = 0; isCommitted(message) && node < nodes; node++) {
        if (node != originOf[message] && counts.test(node)) {
          expected++;
          missing += hasReached(message, node) ? 0 : 1;
        }
      }
    }
    return expected == 0 ? 1 : 1 - (double) missing / expected;
  }

  /// Returns the duplicates received per transaction and node.
  public double extraCopies() {
    return firstCopies == 0 ? 0 : (double) (copies - firstCopies) / firstCopies;
  }

  public double sendsPerDelivery() {
    return firstCopies == 0 ? 0 : (double) sends / firstCopies;
  }

  /// Returns the fraction of payloads sent over long-haul links, from 0 to 1.
  public double longHaulShare() {
    return sends == 0 ? 0 : (double) longHaulSends / sends;
  }
}
