package dev.verdigris.discovery.checks;

import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.environment.Probes;
import dev.verdigris.discovery.model.ProbeResult;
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

  /// @param authorities the CAs that HTTPS and TLS probes trust; empty for those of the JVM
  public NetworkProbes(List<X509Certificate> authorities) {
    this.authorities = authorities;
  }

  private synchronized ProbeRunner runner() {
    if (runner == null) {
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
    ports.probe(InetSocketAddress.createUnresolved(host, port), isOwnerOnLoopback, onResult);
  }

  @Override
  public synchronized void close() {
    if (runner != null) {
      runner.close();
    }
  }
}
