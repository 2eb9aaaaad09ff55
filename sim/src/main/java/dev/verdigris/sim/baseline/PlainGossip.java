package dev.verdigris.sim.baseline;

import java.time.Duration;
import java.util.Arrays;

/// Models Corrosion's default broadcast without its flush timer. Each node forwards a new message
/// to a few random nodes in each of several rounds. The origin also sends it immediately to all
/// nearby nodes.
///
/// The results reflect network latency only. In production, a change also waits up to 500 ms per
/// hop for a buffer flush.
public final class PlainGossip implements BaselineProtocol {
  private static final double NEIGHBOR_RTT_MILLIS = 6;
  private static final double PASSES_PER_LOG10 = 4;
  private static final int TARGETS_MIN = 3;
  private static final int TARGETS_DIVISOR = 10;
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final BaselineHarness harness;
  private final int passesMax;
  private final int[][] neighbors;

  public PlainGossip(BaselineHarness harness) {
    this.harness = harness;
    int nodes = harness.nodes();
    passesMax = Math.max(1, (int) (PASSES_PER_LOG10 * StrictMath.log10(nodes + 1.0)));
    neighbors = new int[nodes][];
    for (int node = 0; node < nodes; node++) {
      neighbors[node] = neighborsOf(node);
    }
  }

  private int[] neighborsOf(int node) {
    var found = new int[harness.nodes()];
    int count = 0;
    for (int other = 0; other < harness.nodes(); other++) {
      if (other != node && harness.rttMillis(node, other) < NEIGHBOR_RTT_MILLIS) {
        found[count++] = other;
      }
    }
    return Arrays.copyOf(found, count);
  }

  @Override
  public void originate(int node, int message) {
    harness.originate(node, message);
    for (int neighbor : neighbors[node]) {
      send(node, neighbor, message);
    }
    pass(new Forwarding(node, message, neighbors[node]));
  }

  @Override
  public void crash(int node) {
    harness.crashed().set(node);
  }

  /// The state of one node's forwarding of one transaction.
  private final class Forwarding {
    private final int node;
    private final int message;

    /// The nodes that this node has sent the transaction to, unsorted.
    private int[] recipients;

    private int recipientCount;
    private int passes;

    Forwarding(int node, int message, int[] initialRecipients) {
      this.node = node;
      this.message = message;
      recipients =
          Arrays.copyOf(initialRecipients, initialRecipients.length + targets() * passesMax);
      recipientCount = initialRecipients.length;
    }

    int targets() {
      int far = harness.nodes() - neighbors[node].length;
      return Math.max(TARGETS_MIN, far / (passesMax * TARGETS_DIVISOR));
    }

    boolean wasSentTo(int other) {
      for (int i = 0; i < recipientCount; i++) {
        if (recipients[i] == other) {
          return true;
        }
      }
      return false;
    }

    /// Returns a random node that has not been sent the transaction, or a negative number if there
    /// is none.
    int next() {
      if (recipientCount + 1 >= harness.nodes()) {
        return -1;
      }
      int candidate = harness.random().nextInt(harness.nodes());
      while (candidate == node || wasSentTo(candidate)) {
        candidate = harness.random().nextInt(harness.nodes());
      }
      recipients[recipientCount++] = candidate;
      return candidate;
    }
  }

  private void pass(Forwarding forwarding) {
    if (harness.crashed().get(forwarding.node)) {
      return;
    }
    for (int i = 0; i < forwarding.targets(); i++) {
      int target = forwarding.next();
      if (target >= 0) {
        send(forwarding.node, target, forwarding.message);
      }
    }
    forwarding.passes++;
    if (forwarding.passes < passesMax) {
      harness.schedule().after(PAUSE.multipliedBy(forwarding.passes), () -> pass(forwarding));
    }
  }

  private void send(int from, int to, int message) {
    harness.sendPayload(
        from,
        to,
        message,
        () -> {
          if (harness.arrived(to, message)) {
            pass(new Forwarding(to, message, new int[0]));
          }
        });
  }
}
