package dev.verdigris.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.database.ClusterIdentity;
import dev.verdigris.store.database.Store;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterGuardTest {
  private static final X509Certificate OLD = authority();
  private static final X509Certificate NEW = authority();

  @TempDir private Path directory;

  @Test
  void databaseBelongsToFirstAuthorityAlsoAfterRunningWithoutOne() {
    start();
    start(OLD);
    start();
    assertRejected(NEW);
    assertThat(ClusterIdentity.of(database()).authorities())
        .isEqualTo(ClusterGuard.fingerprints(List.of(OLD)));
  }

  @Test
  void runningNodeChangesAuthorityOnlyThroughBundleWithBoth() {
    try (Store store = open()) {
      ClusterGuard guard = ClusterGuard.start(store, database(), List.of(OLD));
      assertThatThrownBy(() -> guard.trust(List.of(NEW))).hasMessageContaining("another cluster");
      guard.trust(List.of(OLD, NEW));
    }
    start(NEW);
  }

  @Test
  void acceptanceOfNewAuthorityAppliesOnce() {
    start(OLD);
    ClusterIdentity.of(database()).acceptingNewAuthority(true).saveTo(database());
    start(NEW);
    assertRejected(authority());
  }

  @Test
  void retiredDatabaseOfAnotherClusterIsNotReplayed() throws IOException {
    start(OLD);
    Files.move(database(), Path.of(database() + "-behind-1"));
    assertRejected(NEW);
    start(OLD);
  }

  private void assertRejected(X509Certificate authority) {
    assertThatThrownBy(() -> start(authority))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("belongs to another cluster", "To start empty");
  }

  private void start(X509Certificate... authorities) {
    try (Store store = open()) {
      ClusterGuard.start(store, database(), List.of(authorities));
    }
  }

  private Store open() {
    var config =
        new StoreConfig(
            ReplicaConfig.file(database(), Stores.newActor()),
            StoreConfig.READERS_DEFAULT,
            StoreConfig.LOCAL_JOBS_MAX_DEFAULT,
            64 << 20);
    return Store.open(config, new HybridClock(() -> 1), _ -> {});
  }

  private Path database() {
    return directory.resolve("state.db");
  }

  private static X509Certificate authority() {
    return CertificateAuthority.create(Instant.now()).credentials().certificate();
  }
}
