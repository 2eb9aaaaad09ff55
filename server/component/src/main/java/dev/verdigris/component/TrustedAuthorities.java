package dev.verdigris.component;

import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/// Builds trust managers from a file of CA certificates, for outgoing HTTPS connections.
public final class TrustedAuthorities {
  private TrustedAuthorities() {}

  /// Returns trust managers that trust only the CAs in `file`, and not the JDK's default CAs.
  public static TrustManager[] of(Path file)
      throws TlsException, GeneralSecurityException, IOException {
    KeyStore store = emptyStore();
    for (X509Certificate each : CertificateFiles.readCertificates(file)) {
      store.setCertificateEntry("authority " + store.size(), each);
    }
    var managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    managers.init(store);
    return managers.getTrustManagers();
  }

  public static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }
}
