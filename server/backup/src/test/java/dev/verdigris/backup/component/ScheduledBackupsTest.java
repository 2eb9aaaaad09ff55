package dev.verdigris.backup.component;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.verdigris.backup.BackupOwner;
import dev.verdigris.backup.SnapshotDirectory;
import dev.verdigris.backup.SnapshotSeries;
import dev.verdigris.component.SslContexts;
import dev.verdigris.config.BackupConfig;
import dev.verdigris.model.ActorId;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles.Existing;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.node.status.CatchUpStatus;
import dev.verdigris.node.status.LocalView;
import dev.verdigris.node.status.ProblemRegistry;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.DatabaseCheck;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ScheduledBackupsTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final BackupOwner OWNER =
      new BackupOwner("a", "0/", Map.of(new ActorId(0, 1), 1L));

  @TempDir private Path directory;
  private final CatchUpStatus catchUp = new CatchUpStatus();
  private final LocalView view = new LocalView(catchUp, new ProblemRegistry(), () -> false);
  private Path backupDirectory = Path.of("");
  private Instant now = Instant.parse("2026-05-01T12:00:00Z");

  @BeforeEach
  void createDatabase() throws IOException {
    backupDirectory = directory.resolve("kept");
    var clock = new HybridClock(() -> now.getEpochSecond() * 1_000_000_000L);
    Replica.open(ReplicaConfig.file(directory.resolve("state.db"), new ActorId(0, 1)), clock)
        .close();
  }

  /// Returns the schedule of a node that starts at the current time.
  private ScheduledBackups backups() {
    var target = new SnapshotDirectory(backupDirectory);
    var series = new SnapshotSeries(directory.resolve("state.db"), target, 2, () -> OWNER);
    return new ScheduledBackups(series, view, DAY, () -> now, _ -> {});
  }

  private ScheduledBackups start(BackupConfig config) {
    return Objects.requireNonNull(
        ScheduledBackups.start(config, directory.resolve("state.db"), () -> OWNER, view, _ -> {}));
  }

  private List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(backupDirectory)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void retainsLatestBackupsAndIgnoresOtherFiles() throws IOException {
    Files.createDirectory(backupDirectory);
    Files.createFile(backupDirectory.resolve("other-20200101T000000Z.db"));
    ScheduledBackups backups = backups();
    assertThat(backups.initialDelay()).isZero();
    for (int day = 0; day < 3; day++) {
      assertThat(backups.runBackup()).isEqualTo(DAY);
      now = now.plus(DAY);
    }
    assertThat(names())
        .containsExactly(
            "other-20200101T000000Z.db",
            "state-a-20260502T120000Z.db",
            "state-a-20260503T120000Z.db");
    assertThat(
            DatabaseCheck.run(
                    backupDirectory.resolve("state-a-20260503T120000Z.db"), (stage, done) -> {})
                .findings())
        .isEmpty();
    assertThat(backups.stats(false).toJson())
        .containsEntry("made", 3L)
        .containsEntry("failed", 0L)
        .containsEntry("latest", "state-a-20260503T120000Z.db");
    now = now.minus(Duration.ofHours(5));
    assertThat(backups().initialDelay()).as("after a restart").isEqualTo(Duration.ofHours(5));
    now = now.minus(Duration.ofDays(100)); // the clock is set back
    ScheduledBackups later = backups();
    assertThat(later.initialDelay()).isZero();
    later.runBackup();
    now = now.plus(DAY);
    later.runBackup();
    assertThat(names())
        .containsExactly(
            "other-20200101T000000Z.db",
            "state-a-20260124T070000Z.db",
            "state-a-20260125T070000Z.db");
  }

  @Test
  void nodeThatIsReadyAfterATimeoutMakesNoBackupUntilItCatchesUp() {
    catchUp.markReady();
    try (ScheduledBackups backups = start(new BackupConfig(backupDirectory, null, DAY, 2))) {
      await()
          .atMost(Duration.ofMinutes(1))
          .during(Duration.ofSeconds(1))
          .until(() -> Files.notExists(backupDirectory));
      assertThat(backups.stats(false).toJson()).containsEntry("waiting", true);

      catchUp.markEverCaughtUp();

      await().atMost(Duration.ofMinutes(1)).until(() -> backups.age() != null);
    }
  }

  @Test
  void reportsFailuresAndRetriesWithBackoff() throws IOException {
    Files.createFile(backupDirectory); // a file blocks the creation of the directory
    ScheduledBackups backups = backups();
    assertThat(backups.initialDelay()).isZero();
    List<Long> minutes =
        Stream.generate(backups::runBackup).limit(8).map(Duration::toMinutes).toList();
    assertThat(minutes).containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 60L, 60L);
    assertThat(backups.stats(false).toJson())
        .containsEntry("failed", 8L)
        .containsEntry("latest", null)
        .hasEntrySatisfying(
            "failed_reason",
            reason -> assertThat(String.valueOf(reason)).startsWith(backupDirectory.toString()));
    assertThat(backups.isFailing()).isTrue();
    assertThat(backups.age()).isNull();
    Files.delete(backupDirectory);
    now = now.plusSeconds(1);
    assertThat(backups.runBackup()).isEqualTo(DAY);
    assertThat(backups.isFailing()).isFalse();
    now = now.plusSeconds(3);
    assertThat(backups.age()).hasSeconds(3);
    assertThat(names()).containsExactly("state-a-20260501T120001Z.db");
  }

  @Test
  void trustsObjectStoreSignedByConfiguredCa() throws Exception {
    Path authority = directory.resolve("ca.pem");
    HttpsServer store = store(authority);
    store.start();
    try {
      var bucket =
          new BackupConfig.Bucket(
              URI.create("https://127.0.0.1:" + store.getAddress().getPort()),
              authority,
              "us-east-1",
              "b",
              "",
              "me",
              "hidden");
      assertThat(names(bucket)).containsExactly("state-a-20260501T120000Z.db");
      assertThatThrownBy(() ->
              names(
                  new BackupConfig.Bucket(
                      bucket.endpoint(), null, "us-east-1", "b", "", "me", "hidden")))
          .isInstanceOf(IOException.class);
      assertThatThrownBy(() ->
              names(
                  new BackupConfig.Bucket(
                      bucket.endpoint(), backupDirectory, "us-east-1", "b", "", "me", "hidden")))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("backup.s3.ca_file");
    } finally {
      store.stop(0);
    }
  }

  private static List<String> names(BackupConfig.Bucket bucket) throws IOException {
    return Objects.requireNonNull(ScheduledBackups.target(new BackupConfig(null, bucket, DAY, 7)))
        .names("", _ -> true);
  }

  private static SSLContext serverContext(KeyFiles files) throws Exception {
    return SslContexts.create(Credentials.load(files), null);
  }

  /// Creates an HTTPS object store that lists one backup, and writes its CA certificate to a file.
  private HttpsServer store(Path authorityFile) throws Exception {
    CertificateAuthority authority = CertificateAuthority.create(Instant.now());
    authority.credentials().save(authorityFile, directory.resolve("ca.key"), Existing.FAIL);
    var serverKeys = new KeyFiles(directory.resolve("store.pem"), directory.resolve("store.key"));
    authority
        .issueServer(List.of(InetAddress.ofLiteral("127.0.0.1")), List.of(), Instant.now())
        .save(serverKeys.certificate(), serverKeys.key(), Existing.FAIL);
    HttpsServer store =
        HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    store.setHttpsConfigurator(new HttpsConfigurator(serverContext(serverKeys)));
    store.createContext(
        "/",
        exchange -> {
          try (exchange) {
            byte[] list =
                ("<ListBucketResult><Contents><Key>state-a-20260501T120000Z.db</Key>"
                        + "</Contents></ListBucketResult>")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, list.length);
            exchange.getResponseBody().write(list);
          }
        });
    return store;
  }

  @Test
  void unresponsiveObjectStoreDoesNotBlockStop() throws IOException {
    try (var store = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      var bucket =
          new BackupConfig.Bucket(
              URI.create("http://127.0.0.1:" + store.getLocalPort()),
              null,
              "us-east-1",
              "b",
              "",
              "me",
              "hidden");
      catchUp.markEverCaughtUp();
      catchUp.markReady();
      ScheduledBackups backups = start(new BackupConfig(null, bucket, DAY, 7));
      store.accept(); // never responds
      assertTimeoutPreemptively(Duration.ofSeconds(30), backups::close);
    }
  }
}
