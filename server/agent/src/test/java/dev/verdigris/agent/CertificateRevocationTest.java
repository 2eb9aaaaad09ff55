package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.verdigris.config.Config;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.CertificateFiles.Existing;
import dev.verdigris.net.tls.Credentials;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests a node with password-protected private keys and a certificate revocation list.
@Timeout(120)
@Tag("long")
class CertificateRevocationTest {
  private static final String CONFIG =
      """
      db.path = '%1$s/state.db'
      api.bind_addr = '127.0.0.1:0'
      gossip.bind_addr = '127.0.0.1:0'
      admin.uds_path = '%1$s/admin.sock'
      access.users = [ { name = 'app', role = 'read', certificates = ['good', 'stolen'] } ]
      [gossip.tls]
      cert_file = '%1$s/node.pem'
      key_file = '%1$s/node.key'
      key_password-file = '%1$s/password'
      ca_file = '%1$s/ca.pem'
      crl_file = '%1$s/crl.pem'
      [api.pg]
      addr = '127.0.0.1:0'
      [api.pg.tls]
      cert_file = '%1$s/node.pem'
      key_file = '%1$s/node.key'
      key_password-file = '%1$s/password'
      ca_file = '%1$s/ca.pem'
      crl_file = ['%1$s/crl.pem']
      verify_client = true
      """;

  @TempDir private Path directory;

  @Test
  void rejectsClientsThatAreRevokedBeforeOrAfterTheStart() throws Exception {
    Instant now = Instant.now();
    CertificateAuthority authority = CertificateAuthority.create(now);
    authority.credentials().save(file("ca.pem"), file("ca.key"), Existing.FAIL);
    Credentials node =
        authority.issueServer(List.of(InetAddress.getLoopbackAddress()), List.of(), now);
    CertificateFiles.writeCertificates(file("node.pem"), node.chain(), Existing.FAIL);
    Files.write(file("node.key"), encrypted(node.key(), "s3cret"));
    Files.writeString(file("password"), "s3cret\n");
    Credentials good = issueClientCertificate(authority, "good");
    CertificateFiles.writeRevocations(
        file("crl.pem"),
        authority.revoke(null, issueClientCertificate(authority, "stolen").chain(), now));

    try (Agent agent = Agent.start(Config.parse(CONFIG.formatted(directory), "test", Map.of()))) {
      logIn(agent, "good").close();
      assertThatThrownBy(() -> logIn(agent, "stolen")).isInstanceOf(SQLException.class);

      CertificateFiles.writeRevocations(file("crl.pem"), authority.revoke(null, good.chain(), now));
      await()
          .atMost(Duration.ofMinutes(1))
          .pollInterval(Duration.ofMillis(500))
          .untilAsserted(() ->
              assertThatThrownBy(() -> logIn(agent, "good").close())
                  .isInstanceOf(SQLException.class));
      logIn(agent, "stolen").close(); // the new list no longer has it
    }
  }

  private Credentials issueClientCertificate(CertificateAuthority authority, String name)
      throws Exception {
    Credentials client = authority.issueClient(name, Instant.now());
    CertificateFiles.writeCertificates(file(name + ".pem"), client.chain(), Existing.FAIL);
    CertificateFiles.writeSecret(file(name + ".pk8"), client.key().getEncoded());
    return client;
  }

  private Connection logIn(Agent agent, String name) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:"
            + agent.postgresAddresses().getFirst().getPort()
            + "/verdigris?user=app&sslmode=verify-ca&sslrootcert="
            + file("ca.pem")
            + "&sslcert="
            + file(name + ".pem")
            + "&sslkey="
            + file(name + ".pk8"));
  }

  private static byte[] encrypted(PrivateKey key, String password) throws Exception {
    String algorithm = "PBEWithSHA1AndDESede";
    Cipher cipher = Cipher.getInstance(algorithm);
    cipher.init(
        Cipher.ENCRYPT_MODE,
        SecretKeyFactory.getInstance(algorithm)
            .generateSecret(new PBEKeySpec(password.toCharArray())));
    byte[] encrypted = cipher.doFinal(key.getEncoded());
    return new EncryptedPrivateKeyInfo(cipher.getParameters(), encrypted).getEncoded();
  }

  private Path file(String name) {
    return directory.resolve(name);
  }
}
