package dev.verdigris.discovery.checks;

import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.environment.Probes;
import dev.verdigris.discovery.model.ProbeResult;
import dev.verdigris.healthprotocol.ProbePlan;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the probes of one node over the network. Its event loop starts with the first check.
/// Thread-safe.
public final class NetworkProbes implements Probes, AutoCloseable {
  private final List<X509Certificate> authorities;
  private final PortProber ports = new PortProber();
  private @Nullable ProbeRunner runner;
  private boolean isClosed;

  /// @param authorities the CAs that HTTPS and TLS probes trust; empty for those of the host
  public NetworkProbes(List<X509Certificate> authorities) {
    this.authorities = authorities;
  }

  private synchronized ProbeRunner runner() {
    if (isClosed) {
      throw new NodeStoppingException();
    } else if (runner == null) {
      runner = new ProbeRunner(authorities);
    }
    return runner;
  }

  @Override
  public Runnable start(Probe.Periodic probe, Consumer<ProbeResult> onResult) {
    return runner().start(probe, onResult);
  }

  @Override
  public boolean mayProbe(String host, boolean isOwnerOnLoopback) {
    return PortProber.mayProbe(host, isOwnerOnLoopback);
  }

  @Override
  public void testPort(
      String host, int port, boolean isOwnerOnLoopback, Consumer<Boolean> onResult) {
    ports.probe(
        InetSocketAddress.createUnresolved(host, port),
        isOwnerOnLoopback,
        result -> onResult.accept(result == PortProber.Result.ACCEPTED));
  }

  @Override
  public void testHost(NodeAddress gossip, Consumer<Boolean> onResult) {
    ports.probe(
        InetSocketAddress.createUnresolved(gossip.ipText(), gossip.port()),
        gossip.isLoopback(),
        result -> onResult.accept(result != PortProber.Result.UNANSWERED));
  }

  @Override
  public void runPeerCheck(
      Probe.Periodic probe,
      String address,
      boolean isOwnerOnLoopback,
      Consumer<ProbePlan.Outcome> onResult) {
    Thread.ofVirtual()
        .name("peer-check")
        .start(() -> {
          List<InetAddress> allowed = PortProber.resolve(address, isOwnerOnLoopback);
          try {
            if (allowed.isEmpty()) {
              onResult.accept(ProbePlan.Outcome.INCONCLUSIVE);
            } else {
              runner().runForPeer(probe, allowed, onResult);
            }
          } catch (NodeStoppingException _) {
            // No result is needed any more.
          }
        });
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    if (runner != null) {
      runner.close();
    }
  }
}
