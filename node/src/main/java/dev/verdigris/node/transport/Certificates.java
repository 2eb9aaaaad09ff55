package dev.verdigris.node.transport;

import dev.verdigris.net.tls.CertificateValidator;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.net.tls.TlsFiles;
import dev.verdigris.net.tls.TlsIdentity;
import dev.verdigris.node.files.FileWatcher;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reloads the gossip certificates when their files or their configuration change, and logs expiry
/// warnings once a day. Thread-safe.
public final class Certificates implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Certificates.class.getName());

  /// The interval between checks of the files.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

  public static final Duration WARNING_INTERVAL = Duration.ofDays(1);

  private final Consumer<TlsIdentity> listener;
  private final InstantSource clock;
  private final InetAddress advertised;
  private @Nullable TlsFiles files; // this and the following fields are guarded by `this`
  private FileWatcher watcher;
  private TlsIdentity identity;
  private Instant nextWarningAt = Instant.MIN;
  private @Nullable Thread thread;

  /// @param files null if peers are not authenticated
  /// @param identity the content of the files at startup
  /// @param advertised the address at which peers reach this node, which the certificate must
  ///     contain
  /// @param listener receives each reloaded identity, and may reject it with an
  ///     [IllegalArgumentException]
  Certificates(
      @Nullable TlsFiles files,
      TlsIdentity identity,
      InetAddress advertised,
      Consumer<TlsIdentity> listener,
      InstantSource clock) {
    this.files = files;
    this.identity = identity;
    this.listener = listener;
    this.clock = clock;
    this.advertised = advertised;
    this.watcher = newWatcher(files);
  }

  /// Logs any reason why peers would reject the certificates, and watches the files until closed.
  public static Certificates watch(
      @Nullable TlsFiles files,
      TlsIdentity identity,
      InetAddress advertised,
      Consumer<TlsIdentity> listener) {
    return new Certificates(files, identity, advertised, listener, InstantSource.system()).start();
  }

  static TlsIdentity read(@Nullable TlsFiles files) throws TlsException {
    return files == null ? TlsIdentity.ephemeral() : TlsIdentity.load(files);
  }

  private Certificates start() {
    logProblems();
    thread =
        Thread.ofVirtual()
            .name("certificates")
            .start(
                () -> {
                  try {
                    while (true) {
                      poll();
                      Thread.sleep(POLL_INTERVAL);
                    }
                  } catch (InterruptedException _) {
                    Thread.currentThread().interrupt(); // close() was called
                  }
                });
    return this;
  }

  synchronized void poll() {
    if (watcher.pollForChange()) {
      try {
        reload();
      } catch (ReloadFailedException problem) {
        LOG.log(Level.WARNING, "{0}", problem.getMessage());
      }
    }
    warnAboutExpiry();
  }

  /// Switches to other certificate files, or to none.
  public synchronized void reconfigure(@Nullable TlsFiles newFiles) throws ReloadFailedException {
    files = newFiles;
    watcher = newWatcher(newFiles);
    reload();
  }

  /// Reads the files now, instead of at the next poll.
  public synchronized void reloadFiles() throws ReloadFailedException {
    reconfigure(files);
  }

  private void reload() throws ReloadFailedException {
    try {
      TlsIdentity next = read(files);
      listener.accept(next);
      identity = next;
      nextWarningAt = Instant.MIN;
      LOG.log(
          Level.INFO,
          "reloaded the gossip certificates; new connections use them valid_until={0}",
          identity.server().certificate().getNotAfter().toInstant());
      logProblems();
    } catch (TlsException | IllegalArgumentException problem) {
      throw new ReloadFailedException(
          "cannot load the changed gossip certificates; keeping the previous ones: "
              + problem.getMessage(),
          problem);
    }
  }

  private void logProblems() {
    if (!identity.authenticatesPeers()) {
      LOG.log(
          Level.WARNING,
          "peers are not authenticated because TLS is not configured, so any process that can reach"
              + " {0} can join the cluster",
          advertised.getHostAddress());
    }
    for (String problem : CertificateValidator.problemsWithOwnCertificates(identity, advertised)) {
      LOG.log(Level.ERROR, "peers with the same gossip.tls.ca_file will reject {0}", problem);
    }
  }

  private void warnAboutExpiry() {
    Instant now = clock.instant();
    if (files != null && now.isAfter(nextWarningAt)) {
      CertificateExpiryWarner.logWarnings(identity, now);
      nextWarningAt = now.plus(WARNING_INTERVAL);
    }
  }

  private static FileWatcher newWatcher(@Nullable TlsFiles files) {
    return new FileWatcher(files == null ? List.of() : files.all());
  }

  @Override
  public void close() {
    if (thread != null) {
      thread.interrupt();
    }
  }
}
