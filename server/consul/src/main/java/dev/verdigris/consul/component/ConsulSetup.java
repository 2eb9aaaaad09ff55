package dev.verdigris.consul.component;

import dev.verdigris.component.TrustedAuthorities;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.consul.ConsulClient;
import dev.verdigris.consul.ConsulSync;
import dev.verdigris.consul.Rows;
import dev.verdigris.consul.SyncOptions;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.store.ClientSql;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Creates a Consul sync from the `[consul]` section, for use in the server or in a separate
/// process.
public final class ConsulSetup {
  private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

  private ConsulSetup() {}

  /// @throws TlsException if a certificate or key cannot be used
  /// @throws IOException if the host name cannot be determined
  public static ConsulSync sync(ConsulConfig config, Rows rows) throws TlsException, IOException {
    var scope =
        new ConsulClient.Scope(
            config.token(), config.namespace(), config.partition(), config.datacenter());
    String node = config.node() == null ? hostName() : config.node();
    return new ConsulSync(
        new ConsulClient(config.address(), tls(config.tls()), scope),
        rows,
        new SyncOptions(node, Set.copyOf(config.services()), Set.copyOf(config.tags())));
  }

  /// Returns a sync that writes directly to the node's store.
  static ConsulSync inProcess(ConsulConfig config, ClientSql store)
      throws TlsException, IOException {
    return sync(config, new ConsulRows(store));
  }

  /// Returns the name that `hostname` prints. Falls back to a name lookup only on systems without
  /// the `/proc` file.
  private static String hostName() throws IOException {
    return Files.exists(HOST_NAME)
        ? Files.readString(HOST_NAME).strip()
        : InetAddress.getLocalHost().getHostName();
  }

  public static @Nullable SSLContext tls(ConsulConfig.@Nullable Tls files) throws TlsException {
    if (files == null) {
      return null;
    }
    try {
      var context = SSLContext.getInstance("TLS");
      // Without a CA file, the JVM's default trust store is used.
      context.init(
          clientKeyManagers(files),
          files.caFile() == null ? null : TrustedAuthorities.of(files.caFile()),
          null);
      return context;
    } catch (GeneralSecurityException | IOException invalid) {
      throw new IllegalArgumentException("consul.client.tls cannot be used: " + invalid, invalid);
    }
  }

  private static KeyManager @Nullable [] clientKeyManagers(ConsulConfig.Tls files)
      throws TlsException, GeneralSecurityException, IOException {
    if (files.own() == null) {
      return null;
    }
    Credentials credentials = Credentials.load(files.own());
    KeyStore store = TrustedAuthorities.emptyStore();
    store.setKeyEntry(
        "own", credentials.key(), new char[0], credentials.chain().toArray(new X509Certificate[0]));
    var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    managers.init(store, new char[0]);
    return managers.getKeyManagers();
  }
}
