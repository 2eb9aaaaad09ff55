package dev.verdigris.cli.support;

import dev.verdigris.config.ConfigException;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.net.tls.TlsFiles;
import dev.verdigris.node.storage.ClusterGuard;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the fingerprints of the CAs that identify a node's cluster. If there are none to be read,
/// the result is empty, and the node does the comparison when it starts.
public final class ClusterAuthorities {
  private ClusterAuthorities() {}

  /// Returns the CAs that the configuration trusts. The default configuration does not apply to a
  /// database that `--db-path` specifies.
  public static List<String> of(Target target) {
    if (target.databasePath() != null && !target.hasConfigOption()) {
      return List.of();
    }
    try {
      TlsFiles tls = target.config().gossip().tls();
      return in(tls == null ? null : tls.authority());
    } catch (ConfigException _) {
      return List.of();
    }
  }

  public static List<String> in(@Nullable Path file) {
    try {
      return file == null
          ? List.of()
          : ClusterGuard.fingerprints(CertificateFiles.readCertificates(file));
    } catch (TlsException _) {
      return List.of();
    }
  }
}
