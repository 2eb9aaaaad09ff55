package dev.verdigris.component;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// Whether new connections need TLS, and with which certificate. Thread-safe.
public final class ListenerTls {
  private record State(boolean isRequired, @Nullable SSLContext context) {}

  private volatile State state = new State(false, null);

  /// Serves plain HTTP, which is the initial state.
  public void disable() {
    state = new State(false, null);
  }

  /// Rejects all connections, because TLS is required and there is no usable certificate.
  public void rejectAll() {
    state = new State(true, null);
  }

  /// Requires TLS with this certificate.
  ///
  /// @throws GeneralSecurityException if it cannot be used; the previous state then remains
  public void enable(PrivateKey key, List<X509Certificate> chain) throws GeneralSecurityException {
    char[] noPassword = {};
    KeyStore store = KeyStore.getInstance("PKCS12");
    try {
      store.load(null, null);
    } catch (IOException impossible) {
      throw new GeneralSecurityException(impossible); // An empty key store performs no I/O.
    }
    store.setKeyEntry("server", key, noPassword, chain.toArray(X509Certificate[]::new));
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, noPassword);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), new TrustManager[0], null);
    state = new State(true, context);
  }

  /// Returns whether new connections need TLS.
  public boolean isRequired() {
    return state.isRequired();
  }

  /// Returns the engine for a new connection, or null if there is no certificate.
  ///
  /// @param protocols what to offer with ALPN
  public @Nullable SSLEngine newEngine(String... protocols) {
    State current = state;
    if (current.context() == null) {
      return null;
    }
    SSLEngine engine = current.context().createSSLEngine();
    engine.setUseClientMode(false);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
    parameters.setApplicationProtocols(protocols);
    engine.setSSLParameters(parameters);
    return engine;
  }
}
