package dev.verdigris.node.transport;

import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.node.status.ProblemRegistry;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.List;

/// Raises and clears [ProblemCode#UDP_BLOCKED]. Thread-safe.
public final class BlockedUdpReporter {
  private static final int ADDRESSES_SHOWN_MAX = 10;
  private static final System.Logger LOG = System.getLogger(BlockedUdpReporter.class.getName());

  private final ProblemRegistry problems;

  public BlockedUdpReporter(ProblemRegistry problems) {
    this.problems = problems;
  }

  /// @param peers the peers that respond only over TCP
  public void update(List<InetSocketAddress> peers) {
    if (peers.isEmpty()) {
      if (problems.clear(ProblemCode.UDP_BLOCKED)) {
        LOG.log(
            Level.INFO,
            "no traffic to peers uses TCP any more: UDP works again, or those peers are down");
      }
      return;
    }
    String message =
        "UDP is blocked between this node and "
            + (peers.size() == 1 ? "1 peer" : peers.size() + " peers")
            + ", so their traffic uses TCP: "
            + peers.stream()
                .map(each -> Addresses.of(each).toString())
                .sorted()
                .limit(ADDRESSES_SHOWN_MAX)
                .toList();
    if (problems.raise(ProblemCode.UDP_BLOCKED, message)) {
      LOG.log(Level.WARNING, "{0} problem={1}", message, ProblemCode.UDP_BLOCKED.code());
    }
  }
}
