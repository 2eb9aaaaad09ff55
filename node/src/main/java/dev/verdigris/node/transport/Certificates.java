package dev.verdigris.node.transport;

import dev.verdigris.net.FailureReason;
import dev.verdigris.net.tls.CertificateValidator;
import dev.verdigris.net.tls.IpText;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.net.tls.TlsFiles;
import dev.verdigris.net.tls.TlsIdentity;
import dev.verdigris.node.files.CertificateReloader;
import dev.verdigris.node.files.FileWatcher;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.lifecycle.Scheduler;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reloads the gossip certificates when their files or their configuration change, and logs their
/// problems once a day. Thread-safe.
public final class Certificates implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Certificates.class.getName());

  public static final Duration WARNING_INTERVAL = Duration.ofDays(1);

  /// Keeps the check of the node's own chain, which only logs, from competing with the start.
  private static final Duration FIRST_CHECK_DELAY = Duration.ofSeconds(3);

  private static final String SECTION = "gossip.tls";

  private final CertificateExpiryMonitor expiry = new CertificateExpiryMonitor();
  private final CertificateReloader reloader;
  private final Consumer<TlsIdentity> listener;
  private final InetAddress advertised;
  private final Scheduler.Task checks;
  private final Scheduler.Task reminders;
  private volatile @Nullable TlsFiles files;
  private volatile TlsIdentity identity;
  private volatile List<X509CRL> unsavedRevocations = List.of();

  /// Watches the files until closed. The first check runs in the background, because verifying a chain
  /// would delay the start.
  ///
  /// @param files null if peers are not authenticated
  /// @param identity the content of the files at startup
  /// @param advertised the address at which peers reach this node, which the certificate must
  ///     contain
  /// @param listener receives each reloaded identity, and may reject it with an
  ///     [IllegalArgumentException]
  public Certificates(
      Scheduler scheduler,
      @Nullable TlsFiles files,
      TlsIdentity identity,
      InetAddress advertised,
      Consumer<TlsIdentity> listener) {
    this.files = files;
    this.identity = identity;
    this.listener = listener;
    this.advertised = advertised;
    warnIfUnauthenticated();
    trackExpiry(files);
    reloader = new CertificateReloader(scheduler, SECTION);
    reloader.watch(new FileWatcher(paths(files)), () -> load(files));
    checks =
        scheduler.repeat(
            "certificate-check", FIRST_CHECK_DELAY, WARNING_INTERVAL, this::logProblems);
    reminders =
        scheduler.repeat(
            "certificate-expiry",
            WARNING_INTERVAL,
            WARNING_INTERVAL,
            () -> expiry.logWarnings(Instant.now()));
  }

  /// Returns the monitor of these certificates, to which the other listeners add theirs.
  public CertificateExpiryMonitor expiry() {
    return expiry;
  }

  static TlsIdentity read(@Nullable TlsFiles files) throws TlsException {
    return files == null ? TlsIdentity.ephemeral() : TlsIdentity.load(files);
  }

  /// Switches to other certificate files, or to none. If they cannot be used yet, they are loaded
  /// when they change.
  public synchronized void reconfigure(@Nullable TlsFiles next) throws ReloadFailedException {
    files = next;
    reloader.watch(new FileWatcher(paths(next)), () -> load(next));
    try {
      reloader.load(paths(next), () -> load(next));
    } catch (IOException | TlsException | IllegalArgumentException problem) {
      throw new ReloadFailedException(
          "cannot load the changed gossip certificates; keeping the previous ones: "
              + FailureReason.of(problem),
          problem);
    }
  }

  /// Reads the files now, instead of at the next poll.
  public synchronized void reloadFiles() throws ReloadFailedException {
    reconfigure(files);
  }

  /// Sets the revocations that each load adds to those in the files.
  public void setUnsavedRevocations(List<X509CRL> lists) {
    unsavedRevocations = List.copyOf(lists);
  }

  private static List<Path> paths(@Nullable TlsFiles files) {
    return files == null ? List.of() : files.all();
  }

  private void load(@Nullable TlsFiles source) throws TlsException {
    TlsIdentity next = read(source).withRevocations(unsavedRevocations);
    listener.accept(next);
    identity = next;
    LOG.log(
        Level.INFO,
        "reloaded the gossip certificates; new connections use them valid_until={0}",
        next.server().certificate().getNotAfter().toInstant());
    warnIfUnauthenticated();
    logProblems();
    trackExpiry(source);
  }

  private void trackExpiry(@Nullable TlsFiles source) {
    expiry.track(SECTION, source == null ? List.of() : identity.certificates());
  }

  private void warnIfUnauthenticated() {
    if (!identity.authenticatesPeers()) {
      LOG.log(
          Level.WARNING,
          "peers are not authenticated because TLS is not configured, so any process that can reach"
              + " {0} can join the cluster",
          IpText.of(advertised));
    }
  }

  private void logProblems() {
    for (String problem : CertificateValidator.problemsWithOwnCertificates(identity, advertised)) {
      LOG.log(Level.ERROR, "peers with the same gossip.tls.ca_file will reject {0}", problem);
    }
    CertificateExpiryMonitor.logOverdueLists(identity.revocations(), Instant.now());
  }

  @Override
  public void close() {
    checks.close();
    reminders.close();
    reloader.close();
  }
}
