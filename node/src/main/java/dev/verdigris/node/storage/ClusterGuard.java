package dev.verdigris.node.storage;

import dev.verdigris.net.FailureReason;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.database.ClusterIdentity;
import dev.verdigris.store.database.Store;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;

/// Keeps a node from replicating another cluster's database, and records the CAs that the node
/// trusts as the database's [ClusterIdentity]. Thread-safe.
public final class ClusterGuard {
  private static final System.Logger LOG = System.getLogger(ClusterGuard.class.getName());

  private final Store store;
  private final Path database;
  private ClusterIdentity saved; // this and the next field are guarded by `this`
  private ClusterIdentity identity;

  private ClusterGuard(Store store, Path database) {
    this.store = store;
    this.database = database;
    this.saved = store.clusterIdentity();
    this.identity = saved;
  }

  /// Checks the database, and the retired ones whose writes the node would merge, before the node
  /// accepts any connection.
  ///
  /// @throws IllegalArgumentException if one belongs to another cluster
  public static ClusterGuard start(Store store, Path database, List<X509Certificate> authorities) {
    List<String> trusted = fingerprints(authorities);
    var guard = new ClusterGuard(store, database.toAbsolutePath());
    if (new RetiredDatabases(database).isForeignTo(guard.identity.plus(trusted))) {
      throw new IllegalArgumentException(describeForeign(guard.database));
    }
    guard.trust(authorities);
    return guard;
  }

  /// Must be called before the node trusts other CAs.
  ///
  /// @throws IllegalArgumentException if they are those of another cluster
  public synchronized void trust(List<X509Certificate> authorities) {
    List<String> trusted = fingerprints(authorities);
    if (identity.isForeignTo(trusted)) {
      throw new IllegalArgumentException(describeForeign(database));
    }
    identity = identity.plus(trusted).acceptingNewAuthority(false);
    if (!identity.equals(saved)) {
      try {
        store.saveClusterIdentity(identity);
        saved = identity;
      } catch (StoreException | SqliteException failure) { // A full disk must not stop the node.
        LOG.log(
            Level.WARNING,
            "cannot record the trusted CAs in the database; the next start or certificate change"
                + " will retry reason={0}",
            FailureReason.of(failure));
      }
    }
  }

  /// Explains why a database is rejected, and what an operator can do.
  public static String describeForeign(Path database) {
    return """
    the database %1$s belongs to another cluster, which has a different CA; its rows and users \
    would spread to this one. To start empty, stop the node and move the files %1$s* to another \
    directory; `verdigris db recover` can then import rows from there. Only if it is the same \
    cluster, whose CA was replaced, stop the node and run `verdigris db accept-new-ca`\
    """
        .formatted(database);
  }

  /// Returns the SHA-256 hash of each public key, which a reissued certificate keeps.
  public static List<String> fingerprints(List<X509Certificate> authorities) {
    try {
      var sha256 = MessageDigest.getInstance("SHA-256");
      return authorities.stream()
          .map(each -> HexFormat.of().formatHex(sha256.digest(each.getPublicKey().getEncoded())))
          .toList();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
