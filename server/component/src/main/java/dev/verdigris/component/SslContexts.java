package dev.verdigris.component;

import dev.verdigris.net.tls.CertificateValidator;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.ListenerIdentity;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.net.tls.TrustStores;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// Builds the JDK's TLS objects from keys and certificates.
public final class SslContexts {
  private SslContexts() {}

  /// Creates a context for a client or a server.
  ///
  /// @param own null to present no certificate
  /// @param trusted null to trust the JDK's default CAs
  /// @throws IllegalArgumentException if the JDK rejects the key or a certificate
  public static SSLContext create(@Nullable Credentials own, TrustManager @Nullable [] trusted) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(own == null ? null : keyManagers(own), trusted, null);
      return context;
    } catch (GeneralSecurityException invalid) {
      throw new IllegalArgumentException("the key pair cannot be used: " + invalid, invalid);
    }
  }

  /// Creates a context for a listener.
  ///
  /// @throws IllegalArgumentException if the JDK rejects the key or a certificate
  public static SSLContext forListener(ListenerIdentity identity) {
    return create(
        identity.own(),
        Stream.ofNullable(identity.clientTrustManager()).toArray(TrustManager[]::new));
  }

  private static KeyManager[] keyManagers(Credentials own) throws GeneralSecurityException {
    char[] noPassword = {};
    KeyStore store = emptyStore();
    store.setKeyEntry("own", own.key(), noPassword, own.chain().toArray(X509Certificate[]::new));
    var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    managers.init(store, noPassword);
    return managers.getKeyManagers();
  }

  /// Returns trust managers that trust only the CAs in `file`, and not the JDK's default CAs.
  public static TrustManager[] trustOnly(Path file) throws TlsException {
    return trust(TrustStores.read(file));
  }

  /// Returns trust managers that trust the JDK's default CAs.
  public static TrustManager[] trustDefaults() {
    return trust(TrustStores.ofJvm().toList());
  }

  /// The JDK's own trust manager ignores the dates and constraints of a trusted CA.
  private static TrustManager[] trust(List<X509Certificate> authorities) {
    return new TrustManager[] {CertificateValidator.trustManager(authorities, Revocations.NONE)};
  }

  private static KeyStore emptyStore() throws GeneralSecurityException {
    // The store never leaves memory. PKCS #12 would derive a key for each entry, in 10,000
    // iterations.
    KeyStore store = KeyStore.getInstance("JKS");
    try {
      store.load(null, null);
    } catch (IOException impossible) {
      throw new GeneralSecurityException(impossible); // An empty key store performs no I/O.
    }
    return store;
  }
}
