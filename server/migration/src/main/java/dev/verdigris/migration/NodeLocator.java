package dev.verdigris.migration;

import dev.verdigris.client.AdminClient;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.Config;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Finds the node on this host: its configuration, its APIs and their credential.
public interface NodeLocator {
  /// Returns the main configuration file, beside which a move writes its own files.
  Path configFile();

  /// Reads the configuration as it is now.
  Config readConfig() throws IOException;

  VerdigrisClient api();

  /// Returns the API token, or null if there is none.
  @Nullable String token();

  /// Opens a connection, which the caller closes.
  AdminClient admin();

  /// Returns the `host:port` at which this host reaches a listener of the node.
  String addressOf(InetSocketAddress bound);
}
