package dev.verdigris.listener;

import dev.verdigris.component.SslContexts;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.HandshakeLog;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.net.tls.ListenerIdentity;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.files.CertificateReloader;
import dev.verdigris.node.files.FileWatcher;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.lifecycle.Scheduler;
import dev.verdigris.node.transport.CertificateExpiryMonitor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/// Whether the new connections of a listener need TLS, and with which certificate. Reloads the
/// certificate when its files change. Thread-safe.
public final class ListenerTls implements AutoCloseable {
  private record State(
      boolean isRequired,
      @Nullable SSLContext context,
      boolean verifiesClients,
      String section,
      HandshakeLog log) {
    static State withoutCertificate(boolean isRequired, String section) {
      return new State(isRequired, null, false, section, new HandshakeLog(section));
    }
  }

  private final String section;
  private final CertificateReloader reloader;
  private final CertificateExpiryMonitor expiry;
  private volatile State state;

  /// Creates the settings for plain HTTP.
  ///
  /// @param section the table of the configuration that specifies the files, for messages
  public ListenerTls(Scheduler scheduler, CertificateExpiryMonitor expiry, String section) {
    this.expiry = expiry;
    this.state = State.withoutCertificate(false, section);
    this.section = section;
    this.reloader = new CertificateReloader(scheduler, section);
  }

  /// Applies the files that were last configured. Unusable files in a reloaded configuration must
  /// neither stop a restart as a new actor nor bring back plain HTTP. The reload that follows every
  /// restart reports them.
  ///
  /// @param initial the files that the process started with
  public void start(@Nullable KeyFiles initial, @Nullable KeyFiles latest)
      throws IOException, TlsException {
    try {
      use(section, latest, null);
    } catch (TlsException unusable) {
      if (latest == null || latest.equals(initial)) {
        throw unusable;
      }
      if (initial == null) {
        state = State.withoutCertificate(true, section); // rejects all connections
        reloader.watch(new FileWatcher(paths(latest)), () -> load(section, latest, null));
        reloader.retry();
      } else {
        use(section, initial, null);
      }
    }
  }

  /// Applies the files of a reloaded configuration to new connections.
  ///
  /// @param files null for plain HTTP
  public void reconfigure(@Nullable KeyFiles files) throws ReloadFailedException {
    try {
      use(section, files, null);
    } catch (IOException | TlsException | IllegalArgumentException problem) {
      throw new ReloadFailedException(
          "the certificate of "
              + section
              + " cannot be used, so the previous one remains in effect: "
              + FailureReason.of(problem),
          problem);
    }
  }

  /// Applies files to new connections. If they cannot be used, the previous ones remain.
  ///
  /// @param source the table of the configuration that specifies these files
  /// @param clientCa the CAs of which each client needs a certificate; null to request none
  public void use(String source, @Nullable KeyFiles files, @Nullable Path clientCa)
      throws IOException, TlsException {
    reloader.load(
        Stream.concat(paths(files).stream(), Stream.ofNullable(clientCa)).toList(),
        () -> load(source, files, clientCa));
  }

  private static List<Path> paths(@Nullable KeyFiles files) {
    return files == null ? List.of() : List.of(files.certificate(), files.key());
  }

  private void load(String source, @Nullable KeyFiles files, @Nullable Path clientCa)
      throws TlsException {
    String previous = state.section();
    if (files == null) {
      state = State.withoutCertificate(false, source);
      expiry.track(source, List.of());
    } else {
      var identity = ListenerIdentity.load(files, clientCa, List.of());
      SSLContext context = SslContexts.forListener(identity);
      state = new State(true, context, clientCa != null, source, new HandshakeLog(source));
      expiry.track(source, identity.certificates());
    }
    if (!previous.equals(source)) {
      expiry.track(previous, List.of());
    }
  }

  HandshakeLog handshakeLog() {
    return state.log();
  }

  /// Returns whether new connections need TLS.
  boolean isRequired() {
    return state.isRequired();
  }

  /// Returns the engine for a new connection, or null if there is no certificate.
  ///
  /// @param protocols what to offer with ALPN
  @Nullable SSLEngine newEngine(List<String> protocols) {
    State current = state;
    SSLContext context = current.context();
    if (context == null) {
      return null;
    }
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
    parameters.setApplicationProtocols(protocols.toArray(String[]::new));
    parameters.setNeedClientAuth(current.verifiesClients());
    engine.setSSLParameters(parameters);
    return engine;
  }

  @Override
  public void close() {
    reloader.close();
  }
}
