package dev.verdigris.pki;

import dev.verdigris.admin.AdminHandler;
import dev.verdigris.admin.AdminRoute;
import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.Metric;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.net.tls.TlsFiles;
import dev.verdigris.node.files.DirectoryLock;
import dev.verdigris.store.database.Store;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Runs the renewal and revocation threads of a node that has a `[pki]` section and, on a signer,
/// the listener.
final class PkiComponent implements Component<PkiConfig> {
  private final ComponentContext context;
  private final PkiConfig initial;
  private final LongAdder rejections = new LongAdder();
  private volatile PkiConfig config;
  private volatile @Nullable ManagedNode managed;
  private volatile @Nullable Closeable lock;

  PkiComponent(ComponentContext context, PkiConfig initial) {
    this.context = context;
    this.initial = initial;
    this.config = initial;
  }

  @Override
  public StartPhase startPhase() {
    return StartPhase.RESTRICTIONS;
  }

  @Override
  public void start() throws IOException, TlsException {
    PkiFiles files = initial.files();
    if (files == null) {
      return;
    }
    requireUsedByGossip(files);
    // Two nodes would have one identity, and overwrite each other's renewals and ledger entries.
    Closeable acquired = DirectoryLock.acquire(files.directory(), ".lock", "pki.directory");
    try {
      adoptClusterId(files);
      recordHostIfUnknown(files);
      reload(context.latestConfig(PkiConfig.class));
      var node =
          new ManagedNode(
              context.node(), files, () -> config, rejections, context::requestShutdown);
      node.start();
      managed = node;
      lock = acquired;
    } catch (PkiException failure) {
      throw new IOException(failure.getMessage(), failure);
    } finally {
      if (lock == null) {
        acquired.close();
      }
    }
  }

  /// Releases up to 0.7.0 have recorded no host, and `join` need not run again after an upgrade.
  private static void recordHostIfUnknown(PkiFiles files) {
    try {
      if (!Files.exists(files.host())) {
        HostIdentity.current().recordIn(files);
      }
    } catch (IOException | TlsException _) {
      // A full disk must not stop the node. The next start tries again.
    }
  }

  private void adoptClusterId(PkiFiles files) throws IOException, PkiException {
    if (!Files.exists(files.clusterId())) {
      return;
    }
    try {
      int id = Integer.parseInt(Files.readString(files.clusterId()).strip());
      // Data from other nodes keeps its cluster ID, which separates it from that of a reseed.
      Store store = context.node().store();
      boolean hasOnlyOwnData =
          store.versionVector().keySet().stream().allMatch(store.actor()::equals);
      if (id != store.clusterId() && hasOnlyOwnData) {
        context.node().moveToCluster(id);
      }
      Enrollment.delete(files.clusterId());
    } catch (IllegalArgumentException damage) {
      throw new PkiException(
          files.clusterId() + " does not contain a cluster ID; delete it", damage);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Otherwise renewals and revocations would appear to succeed, but have no effect.
  private void requireUsedByGossip(PkiFiles files) throws IOException {
    TlsFiles tls = context.node().settings().gossip().tls();
    KeyFiles client = tls == null ? null : tls.client();
    if (tls == null
        || client == null
        || !isSame(tls.server().certificate(), files.node())
        || !isSame(client.certificate(), files.node())
        || tls.revocations().stream().noneMatch(list -> isSame(list, files.revocations()))) {
      throw new IOException(
          "[pki] requires that gossip.tls and gossip.tls.client use "
              + files.node()
              + ", and that gossip.tls.crl_file lists "
              + files.revocations()
              + "; remove [pki] to use your own certificates");
    }
  }

  private static boolean isSame(Path one, Path other) {
    return one.toAbsolutePath().normalize().equals(other.toAbsolutePath().normalize());
  }

  @Override
  public void reload(PkiConfig next) {
    if (next.signer() != null) { // removing the section takes effect after a restart
      config =
          new PkiConfig(
              initial.files(),
              next.signer(),
              initial.bindAddress(),
              next.certificateLifetime(),
              next.joinTokenFile());
      Optional.ofNullable(managed).ifPresent(ManagedNode::reconfigure);
    }
  }

  @Override
  public void stop() {
    try (Closeable _ = lock) {
      Optional.ofNullable(managed).ifPresent(ManagedNode::close);
    } catch (IOException failure) {
      throw new UncheckedIOException("cannot unlock pki.directory", failure);
    }
  }

  @Override
  public List<InetSocketAddress> addresses() {
    return Optional.ofNullable(managed).flatMap(ManagedNode::listenerAddress).stream().toList();
  }

  @Override
  public List<Metric> metrics() {
    return List.of(
        Metric.gauge(
            "verdigris_pki_certificate_remaining_seconds",
            "Time until this node's automatically renewed certificate expires; NaN without"
                + " `[pki]`.",
            () ->
                Optional.ofNullable(managed)
                    .map(node ->
                        (node.certificate().getNotAfter().toInstant().toEpochMilli()
                                - System.currentTimeMillis())
                            / 1e3)
                    .orElse(Double.NaN)),
        Metric.counter(
            "verdigris_pki_renewals_failed_total",
            "Automatic renewals of this node's certificate that failed.",
            () -> Optional.ofNullable(managed).map(ManagedNode::failedRenewals).orElse(0L)),
        Metric.counter(
            "verdigris_pki_requests_rejected_total",
            "Connections to this signer that got no certificate.",
            rejections::sum));
  }

  @Override
  public Map<String, String> nodeRoles() {
    ManagedNode node = managed;
    try {
      return node == null ? Map.of() : new PkiOperations(node, node.pki()).roles();
    } catch (TlsException _) {
      return Map.of(); // `node list` reports the cause.
    }
  }

  @Override
  public Optional<String> removeNode(String name) throws IOException {
    ManagedNode node = managed;
    return node == null ? Optional.empty() : new PkiOperations(node, node.pki()).remove(name);
  }

  @Override
  public List<AdminRoute<?>> adminRoutes() {
    return List.of(new AdminRoute<PkiRequest>(PkiRequest::fromJson, this::handle));
  }

  private void handle(PkiRequest request, AdminHandler.Replies replies) throws Exception {
    ManagedNode node = managed;
    if (node == null) {
      throw new PkiException(
          "this node has no [pki] section, because it was not set up with `verdigris init` or"
              + " `verdigris join`");
    }
    new PkiOperations(node, node.pki()).handle(request, replies);
  }
}
