package dev.verdigris.consul.component;

import dev.verdigris.component.SslContexts;
import dev.verdigris.component.config.HostName;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.consul.ConsulClient;
import dev.verdigris.consul.ConsulHttp;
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
    var scope =
        new ConsulClient.Scope(
            config.token(), config.namespace(), config.partition(), config.datacenter());

    return new ConsulSync(
        new ConsulClient(config.address(), tls(config.tls()), scope),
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

  /// Returns a client for the steps of a move.
  ///
  /// @throws IOException if the address is a Unix socket
  public static ConsulHttp http(ConsulConfig config) throws TlsException, IOException {
    if (config.address().startsWith(ConsulConfig.UNIX)) {
      throw new IOException(
          "a move needs the host and port of the Consul agent, not " + config.address());
    }
    return new ConsulHttp("Consul", config.address(), tls(config.tls()), config.token());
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
            files.caFile() == null ? null : SslContexts.trustOnly(files.caFile()));
  }
}
