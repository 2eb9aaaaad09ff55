package dev.verdigris.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.config.Config;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.store.DiskSpace;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the host and configuration checks by creating each fault locally.
class HostChecksTest {
  private static final Instant NOW = Instant.parse("2026-05-01T00:00:00Z");
  private static final String VALID_CONFIG =
      """
      db.path = '%1$s/state.db'
      db.schema_paths = ['%1$s']
      api.bind_addr = '127.0.0.1:8080'
      gossip.bind_addr = '127.0.0.1:8787'
      """;

  @TempDir private Path directory;

  @BeforeEach
  void createCertificates() throws TlsException {
    CertificateAuthority authority = CertificateAuthority.create(NOW);
    authority
        .credentials()
        .save(
            directory.resolve("ca.pem"),
            directory.resolve("ca.key"),
            CertificateFiles.Existing.FAIL);
    authority
        .issueServer(List.of(InetAddress.ofLiteral("127.0.0.1")), List.of(), NOW)
        .save(
            directory.resolve("cert.pem"),
            directory.resolve("key.pem"),
            CertificateFiles.Existing.FAIL);
    authority
        .issueClient(NOW)
        .save(
            directory.resolve("client.pem"),
            directory.resolve("client.key"),
            CertificateFiles.Existing.FAIL);
  }

  private List<Finding> examine(Instant now, String toml) {
    return HostChecks.examine(Config.parse(toml.formatted(directory), "test", Map.of()), now);
  }

  @Test
  void reportsTheDatabasesThatARebuildLeft() throws IOException {
    for (String name :
        List.of(
            "state.db-behind-1-done",
            "state.db-behind-12",
            "state.db-behind-12-wal",
            "other.db-behind-1")) {
      Files.createFile(directory.resolve(name));
    }

    assertThat(examine(NOW, VALID_CONFIG + "gossip.plaintext = true"))
        .filteredOn(found -> found.problem().contains("only copy of lost rows"))
        .allMatch(found -> found.level() == Finding.Level.NOTICE)
        .allMatch(found -> found.fix().contains("docs/operations/upgrade.md"))
        .satisfiesExactly(
            done -> assertThat(done.toString()).contains("state.db-behind-1-done ", "recover"),
            pending -> assertThat(pending.toString()).contains("state.db-behind-12 ", "merges"));
  }

  private List<Finding> examineTls(Instant now, String bindAddress) {
    return examine(
        now,
        VALID_CONFIG.replace("127.0.0.1:8787", bindAddress)
            + """
            [gossip.tls]
            cert_file = '%1$s/cert.pem'
            key_file = '%1$s/key.pem'
            ca_file = '%1$s/ca.pem'
            """);
  }

  private List<Finding> examineMutualTls() {
    return examine(
        NOW,
        VALID_CONFIG
            + """
            [gossip.tls]
            cert_file = '%1$s/cert.pem'
            key_file = '%1$s/key.pem'
            ca_file = '%1$s/ca.pem'
            client.cert_file = '%1$s/client.pem'
            client.key_file = '%1$s/client.key'
            """);
  }

  private static void assertFound(List<Finding> findings, String problem) {
    assertThat(findings)
        .filteredOn(found -> found.problem().contains(problem))
        .hasSize(1)
        .allSatisfy(found -> assertThat(found.fix()).isNotBlank());
  }

  @Test
  void reportsNothingForValidHost() {
    assertThat(examineMutualTls()).isEmpty();
  }

  @Test
  void reportsOneWayTls() {
    assertFound(examineTls(NOW, "127.0.0.1:8787"), "gossip.tls.client is missing");
  }

  @Test
  void reportsExpiringExpiredAndNotYetValidCertificates() {
    assertFound(examineTls(NOW.plus(Duration.ofDays(350)), "127.0.0.1:8787"), "expires at");
    assertFound(examineTls(NOW.plus(Duration.ofDays(370)), "127.0.0.1:8787"), "expired at");
    assertThat(examineTls(NOW.minus(Duration.ofDays(1)), "127.0.0.1:8787"))
        .filteredOn(found -> found.problem().contains("is not valid until"))
        .hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({
    "node.pem, 350, `verdigris node renew`",
    "node.pem, 370, `verdigris join --force TOKEN`",
    "cert.pem, 350, `verdigris tls`"
  })
  void remedyForExpiryDependsOnWhetherCertificateIsManaged(String file, int days, String command)
      throws IOException {
    Files.copy(directory.resolve("cert.pem"), directory.resolve("node.pem"));
    String toml =
        VALID_CONFIG
            + """
            [pki]
            directory = '%1$s'
            signer = '127.0.0.1:8787'
            [gossip.tls]
            cert_file = '%1$s/FILE'
            key_file = '%1$s/key.pem'
            ca_file = '%1$s/ca.pem'
            """
                .replace("FILE", file);

    assertThat(examine(NOW.plus(Duration.ofDays(days)), toml))
        .filteredOn(found -> found.problem().contains("the certificate of gossip.tls"))
        .singleElement()
        .satisfies(found -> assertThat(found.fix()).contains(command));
  }

  @Test
  void reportsOverdueRevocationListAndRevokedCertificate() throws Exception {
    Path list = directory.resolve("crl.pem");
    CertificateFiles.writeRevocations(
        list,
        CertificateAuthority.load(directory.resolve("ca.pem"), directory.resolve("ca.key"))
            .issuingFor(Duration.ofDays(1))
            .revoke(null, CertificateFiles.readCertificates(directory.resolve("cert.pem")), NOW));
    List<Finding> findings =
        examine(
            NOW.plus(Duration.ofDays(2)),
            VALID_CONFIG
                + """
                [gossip.tls]
                cert_file = '%1$s/cert.pem'
                key_file = '%1$s/key.pem'
                ca_file = '%1$s/ca.pem'
                crl_file = '%1$s/crl.pem'
                """);
    assertFound(findings, "was due for renewal at");
    assertFound(findings, "gossip.tls.cert_file: it was revoked at");
  }

  @Test
  void reportsCertificateForWrongAddress() {
    assertFound(examineTls(NOW, "127.0.0.2:8787"), "peers connect to 127.0.0.2");
  }

  @Test
  void reportsKeyThatDoesNotMatchCertificate() throws IOException {
    Files.copy(
        directory.resolve("ca.key"),
        directory.resolve("key.pem"),
        StandardCopyOption.REPLACE_EXISTING);
    assertThat(examineMutualTls()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "api.bind_addr = '127.0.0.1:8080', api.bind_addr = '0.0.0.0:8080', can read and write all",
    "gossip.bind_addr = '127.0.0.1:8787', gossip.bind_addr = '0.0.0.0:8787', anyone on the network",
    "gossip.bind_addr = '127.0.0.1:8787', gossip.bind_addr = '192.0.2.1:8787', not assigned to any"
        + " interface",
    "db.schema_paths = ['%1$s'], db.schema_paths = ['%1$s/none'], does not exist",
    "db.schema_paths = ['%1$s'], db.ddl = 'local', no table is replicated"
  })
  void reportsConfigurationProblems(String line, String replacement, String problem) {
    assertFound(
        examine(NOW, VALID_CONFIG.replace(line, replacement) + "gossip.plaintext = true"), problem);
  }

  @Test
  void acceptsLoopbackAddressThatNoInterfaceLists() {
    String config =
        VALID_CONFIG.replace("127.0.0.1:8787", "127.0.61.1:8787") + "gossip.plaintext = true";
    assertThat(examine(NOW, config))
        .noneMatch(finding -> finding.toString().contains("not assigned"));
  }

  @Test
  void reportsPostgresListenerWithoutUsers() {
    assertFound(
        examine(NOW, VALID_CONFIG + "gossip.plaintext = true\n" + "api.pg.addr = '127.0.0.1:5432'"),
        "rejects every login");
  }

  @Test
  void reportsBootstrapListWithOnlyOwnAddress() {
    assertFound(
        examine(
            NOW,
            VALID_CONFIG + "gossip.plaintext = true\n" + "gossip.bootstrap = ['127.0.0.1:8787']"),
        "lists only this node's own address");
  }

  @Test
  void reportsLowDiskSpace() {
    long gib = 1 << 30;
    assertThat(HostChecks.checkFreeSpace(new DiskSpace(10 * gib, 100 * gib), directory)).isEmpty();
    assertFound(
        HostChecks.checkFreeSpace(new DiskSpace(3 * gib, 100 * gib), directory).stream().toList(),
        "3072 MiB is free");
    assertFound(
        HostChecks.checkFreeSpace(new DiskSpace(gib / 10, 100 * gib), directory).stream().toList(),
        "writes fail");
  }

  @Test
  void reportsInsufficientMtu() {
    assertThat(HostChecks.checkMtu("eth0", 1500)).isEmpty();
    assertFound(HostChecks.checkMtu("wg0", 1200).stream().toList(), "wg0 has an MTU of 1200 bytes");
  }
}
