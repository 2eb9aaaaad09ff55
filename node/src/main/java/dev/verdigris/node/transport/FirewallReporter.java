package dev.verdigris.node.transport;

import dev.verdigris.net.tls.IpText;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.node.status.ProblemRegistry;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.List;

/// Raises and clears [ProblemCode#UDP_BLOCKED] and [ProblemCode#INBOUND_BLOCKED]. Thread-safe.
public final class FirewallReporter {
  private static final int ADDRESSES_SHOWN_MAX = 10;
  private static final System.Logger LOG = System.getLogger(FirewallReporter.class.getName());

  private final ProblemRegistry problems;
  private final InetSocketAddress advertised;

  public FirewallReporter(ProblemRegistry problems, InetSocketAddress advertised) {
    this.problems = problems;
    this.advertised = advertised;
  }

  /// @param peers the peers that respond only over TCP
  public void updateUdp(List<InetSocketAddress> peers) {
    if (!peers.isEmpty()) {
      raise(
          ProblemCode.UDP_BLOCKED,
          "UDP is blocked between this node and "
              + count(peers)
              + ", or the path's MTU is below 1,228 bytes, so their traffic uses TCP",
          peers);
    } else if (problems.clear(ProblemCode.UDP_BLOCKED)) {
      LOG.log(
          Level.INFO,
          "no traffic to peers uses TCP any more: UDP works again, or those peers are down");
    }
  }

  /// @param peers the peers that cannot dial this node
  public void updateInbound(List<InetSocketAddress> peers) {
    if (!peers.isEmpty()) {
      raise(
          ProblemCode.INBOUND_BLOCKED,
          "incoming connections to this node time out; allow UDP and TCP to port "
              + advertised.getPort()
              + " of "
              + IpText.of(advertised.getAddress())
              + " from "
              + count(peers),
          peers);
    } else if (problems.clear(ProblemCode.INBOUND_BLOCKED)) {
      LOG.log(Level.INFO, "no peer reports any more that it cannot connect to this node");
    }
  }

  private static String count(List<InetSocketAddress> peers) {
    return peers.size() == 1 ? "1 peer" : peers.size() + " peers";
  }

  private void raise(ProblemCode code, String text, List<InetSocketAddress> peers) {
    String message =
        text
            + ": "
            + peers.stream()
                .map(each -> Addresses.of(each).toString())
                .sorted()
                .limit(ADDRESSES_SHOWN_MAX)
                .toList();
    if (problems.raise(code, message)) {
      LOG.log(Level.WARNING, "{0} problem={1}", message, code.code());
    }
  }
}
