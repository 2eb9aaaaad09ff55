package dev.verdigris.consul.component;

import dev.verdigris.component.SslContexts;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.net.tls.TlsException;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// Verifies an agent's certificate for another name than that of its address or, on request, not at all.
final class AgentTrustManager extends X509ExtendedTrustManager {
  /// The types of alternative names for a host name and for an IP address (RFC 5280).
  private static final List<Object> NAME_TYPES = List.of(2, 7);

  private final X509TrustManager chains;

  /// Null to accept any certificate.
  private final @Nullable String serverName;

  private AgentTrustManager(X509TrustManager chains, @Nullable String serverName) {
    this.chains = chains;
    this.serverName = serverName;
  }

  static TrustManager[] of(ConsulConfig.Tls settings) throws TlsException {
    TrustManager[] standard =
        settings.caFile() == null
            ? SslContexts.trustDefaults()
            : SslContexts.trustOnly(settings.caFile());
    if (settings.serverName() == null && !settings.isInsecure()) {
      return standard;
    }
    return new TrustManager[] {
      new AgentTrustManager(
          (X509TrustManager) standard[0], settings.isInsecure() ? null : settings.serverName())
    };
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    if (serverName == null) {
      return;
    }
    chains.checkServerTrusted(chain, authType);
    String wildcard = serverName.replaceFirst("^[^.]+\\.", "*.");
    Collection<List<?>> names = chain[0].getSubjectAlternativeNames();
    for (List<?> each : names == null ? List.<List<?>>of() : names) {
      if (NAME_TYPES.contains(each.get(0))
          && each.get(1) instanceof String name
          && (name.equalsIgnoreCase(serverName) || name.equalsIgnoreCase(wildcard))) {
        return;
      }
    }
    throw new CertificateException("the certificate is not valid for the name " + serverName);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkServerTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkServerTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw new CertificateException("only servers are verified");
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return chains.getAcceptedIssuers();
  }
}
