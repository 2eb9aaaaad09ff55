package dev.verdigris.node.transport;

import dev.verdigris.net.QuicTransport;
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
  private static final Duration PAUSE = Duration.ofSeconds(10);

  public static final Duration REMINDER = Duration.ofDays(1);

  private final Consumer<TlsIdentity> user;
  private final InstantSource clock;
  private final InetAddress dialled;
  private @Nullable TlsFiles files; // this and the following fields are guarded by `this`
  private FileWatcher changes;
  private TlsIdentity identity;
  private Instant remindAt = Instant.MIN;
  private @Nullable Thread thread;

  /// @param files null if peers are not authenticated @param identity the content of the files at
  ///     startup @param advertised the address at which peers reach this node, which the
  ///     certificate must contain @param listener receives each reloaded identity
  Certificates(
      @Nullable TlsFiles files,
      TlsIdentity identity,
      InetAddress dialled,
      Consumer<TlsIdentity> user,
      InstantSource clock) {
    this.files = files;
    this.identity = identity;
    this.user = user;
    this.clock = clock;
    this.dialled = dialled;
    this.changes = changes(files);
  }

  /// Logs any reason why peers would reject the certificates, and watches the files until closed.
  public static Certificates watch(
      @Nullable TlsFiles files, TlsIdentity identity, InetAddress dialled, QuicTransport user) {
    return new Certificates(files, identity, dialled, user::use, InstantSource.system()).start();
  }

  static TlsIdentity read(@Nullable TlsFiles files) throws TlsException {
    return files == null ? TlsIdentity.throwAway() : TlsIdentity.load(files);
  }

  private Certificates start() {
    tellObjections();
    thread =
        Thread.ofVirtual()
            .name("certificates")
            .start(
                () -> {
                  try {
                    while (true) {
                      look();
                      Thread.sleep(PAUSE);
                    }
                  } catch (InterruptedException _) {
                    Thread.currentThread().interrupt(); // close() was called
                  }
                });
    return this;
  }

  synchronized void look() {
    if (changes.haveCome()) {
      try {
        takeUp();
      } catch (ReloadFailedException problem) {
        LOG.log(Level.WARNING, "{0}", problem.getMessage());
      }
    }
    remind();
  }

  /// Switches to other certificate files, or to none.
  public synchronized void use(@Nullable TlsFiles other) throws ReloadFailedException {
    files = other;
    changes = changes(other);
    takeUp();
  }

  private void takeUp() throws ReloadFailedException {
    try {
      identity = read(files);
      user.accept(identity);
      remindAt = Instant.MIN;
      LOG.log(
          Level.INFO,
          "reloaded the gossip certificates; new connections use them valid_until={0}",
          identity.server().certificate().getNotAfter().toInstant());
      tellObjections();
    } catch (TlsException | IllegalArgumentException problem) {
      throw new ReloadFailedException(
          "cannot load the changed gossip certificates; keeping the previous ones: "
              + problem.getMessage(),
          problem);
    }
  }

  private void tellObjections() {
    if (!identity.authenticatesPeers()) {
      LOG.log(
          Level.WARNING,
          "peers are not authenticated, so anyone who can reach this node can join the cluster; configure gossip.tls address={0}",
          dialled.getHostAddress());
    }
    for (String objection : CertificateValidator.ofPeers(identity, dialled)) {
      LOG.log(Level.ERROR, "peers with the same gossip.tls.ca_file will reject {0}", objection);
    }
  }

  private void remind() {
    Instant now = clock.instant();
    if (files != null && now.isAfter(remindAt)) {
      CertificateExpiryWarner.tell(identity, now);
      remindAt = now.plus(REMINDER);
    }
  }

  private static FileWatcher changes(@Nullable TlsFiles files) {
    return new FileWatcher(files == null ? List.of() : files.all());
  }

  @Override
  public void close() {
    if (thread != null) {
      thread.interrupt();
    }
  }
}
