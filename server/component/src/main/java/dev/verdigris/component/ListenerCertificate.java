package dev.verdigris.component;

import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.files.FileWatcher;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import java.lang.System.Logger.Level;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Loads the certificate of a listener, and reloads it when its files change. Thread-safe.
public final class ListenerCertificate implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(ListenerCertificate.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  private final String section;
  private final ListenerTls tls;
  private @Nullable Thread watcher; // guarded by this

  /// @param section the table of the configuration that specifies the files, for messages
  public ListenerCertificate(String section, ListenerTls tls) {
    this.section = section;
    this.tls = tls;
  }

  /// Applies the files that were last configured. Unusable files in a reloaded configuration must
  /// neither stop a restart as a new actor nor bring back plain HTTP. The reload that follows every
  /// restart reports them.
  ///
  /// @param initial the files that the process started with
  public synchronized void start(@Nullable KeyFiles initial, @Nullable KeyFiles latest)
      throws TlsException {
    try {
      use(latest);
    } catch (TlsException unusable) {
      if (latest == null || latest.equals(initial)) {
        throw unusable;
      }
      if (initial == null) {
        tls.rejectAll();
        watch(latest, watcherOf(latest).markChanged());
      } else {
        use(initial);
      }
    }
  }

  /// Applies the files of a reloaded configuration.
  ///
  /// @param files null for plain HTTP
  public synchronized void reconfigure(@Nullable KeyFiles files) throws ReloadFailedException {
    try {
      use(files);
    } catch (TlsException problem) {
      throw new ReloadFailedException(
          "the certificate of "
              + section
              + " cannot be used, so the previous one remains in effect: "
              + problem.getMessage(),
          problem);
    }
  }

  /// Applies the files to new connections.
  ///
  /// @param files null for plain HTTP
  /// @throws TlsException if they cannot be used; the previous certificate then remains
  private void use(@Nullable KeyFiles files) throws TlsException {
    if (files == null) {
      close();
      tls.disable();
      return;
    }
    FileWatcher changes = watcherOf(files);
    load(files);
    watch(files, changes);
  }

  private static FileWatcher watcherOf(KeyFiles files) {
    return new FileWatcher(List.of(files.certificate(), files.key()));
  }

  private void load(KeyFiles files) throws TlsException {
    Credentials credentials = Credentials.load(files);
    try {
      tls.enable(credentials.key(), credentials.chain());
    } catch (GeneralSecurityException invalid) {
      throw new IllegalStateException("the JDK rejects a key pair that was validated", invalid);
    }
  }

  private void watch(KeyFiles files, FileWatcher changes) {
    close();
    watcher =
        Thread.ofVirtual()
            .name("api-certificate")
            .start(
                () -> {
                  try {
                    while (true) {
                      Thread.sleep(POLL_INTERVAL);
                      if (changes.pollForChange()) {
                        reload(files);
                      }
                    }
                  } catch (InterruptedException _) {
                    Thread.currentThread().interrupt(); // closed, or replaced by other files
                  }
                });
  }

  private synchronized void reload(KeyFiles files) {
    if (Thread.currentThread().isInterrupted()) {
      return;
    }
    try {
      load(files);
      LOG.log(Level.INFO, "reloaded the certificate of {0}", section);
    } catch (TlsException | IllegalStateException problem) {
      LOG.log(
          Level.WARNING,
          "cannot reload the certificate of {0}, keeping the previous one reason={1}",
          section,
          problem.getMessage());
    }
  }

  @Override
  public synchronized void close() {
    if (watcher != null) {
      watcher.interrupt();
      watcher = null;
    }
  }
}
