package dev.verdigris.http.component;

import dev.verdigris.component.Component;
import dev.verdigris.http.transport.ListenerTls;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.files.FileWatcher;
import java.lang.System.Logger.Level;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Loads the certificate of `[api.tls]`, and reloads it when its files change. Thread-safe.
final class ApiCertificate implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(ApiCertificate.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  private final ListenerTls tls;
  private @Nullable Thread watcher; // guarded by this

  ApiCertificate(ListenerTls tls) {
    this.tls = tls;
  }

  /// Applies the files to new connections.
  ///
  /// @param files null for plain HTTP
  /// @throws TlsException if they cannot be used; the previous certificate then remains
  synchronized void use(@Nullable KeyFiles files) throws TlsException {
    if (files == null) {
      close();
      tls.disable();
      return;
    }
    FileWatcher changes = watcherOf(files);
    load(files);
    watch(files, changes);
  }

  /// Rejects all connections until the files have become usable.
  synchronized void rejectUntilUsable(KeyFiles files) {
    tls.rejectAll();
    watch(files, watcherOf(files).markChanged());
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
      LOG.log(Level.INFO, "reloaded the certificate of api.tls");
    } catch (TlsException | IllegalStateException problem) {
      LOG.log(
          Level.WARNING,
          "cannot reload the certificate of api.tls, keeping the previous one reason={0}",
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
