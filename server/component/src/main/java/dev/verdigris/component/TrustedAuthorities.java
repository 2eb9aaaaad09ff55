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

/// The authorities of a file, for servers that we talk to over HTTPS.
public final class TrustedAuthorities {
  private TrustedAuthorities() {}

  /// Trusts them, and none that Java knows besides.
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
