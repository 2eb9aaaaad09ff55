package dev.verdigris.consul.component;

import dev.verdigris.component.SslContexts;
import dev.verdigris.component.config.HostName;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.consul.ConsulClient;
import dev.verdigris.consul.ConsulSync;
import dev.verdigris.consul.Rows;
import dev.verdigris.consul.SyncOptions;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.store.ClientSql;
import java.io.IOException;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Creates a Consul sync from the `[consul]` section, for use in the server or in a separate
/// process.
public final class ConsulSetup {

  private ConsulSetup() {}

  /// @throws TlsException if a certificate or key cannot be used
  /// @throws IOException if the host name cannot be determined
  public static ConsulSync sync(ConsulConfig config, Rows rows) throws TlsException, IOException {
    return new ConsulSync(
        client(config),
        rows,
        new SyncOptions(
            node(config),
            Set.copyOf(config.services()),
            Set.copyOf(config.tags()),
            config.migration() != ConsulConfig.Migration.NONE));
  }

  static String node(ConsulConfig config) throws IOException {
    return config.node() == null ? HostName.local() : config.node();
  }

  /// @throws TlsException if a certificate or key cannot be used
  public static ConsulClient client(ConsulConfig config) throws TlsException {
    return new ConsulClient(
        config.address(),
        tls(config.tls()),
        new ConsulClient.Scope(
            config.token(),
            config.basicAuth(),
            config.namespace(),
            config.partition(),
            config.datacenter()));
  }

  /// Returns a sync that writes directly to the node's store.
  static ConsulSync inProcess(ConsulConfig config, ClientSql store)
      throws TlsException, IOException {
    return sync(config, new ConsulRows(store));
  }

  public static @Nullable SSLContext tls(ConsulConfig.@Nullable Tls files) throws TlsException {
    return files == null
        ? null
        : SslContexts.create(
            files.own() == null ? null : Credentials.load(files.own()),
            AgentTrustManager.of(files));
  }
}
