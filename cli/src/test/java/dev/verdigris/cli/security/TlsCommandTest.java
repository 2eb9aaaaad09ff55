package dev.verdigris.cli.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.cli.Cli;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.CertificateNames;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateParsingException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsCommandTest {
  private final Cli cli = new Cli();

  @TempDir private Path directory;

  @Test
  void generatesCaServerAndClientCredentials()
      throws TlsException, IOException, CertificateParsingException {
    assertThat(tls("ca")).isZero();
    assertThat(tls("server", "127.0.0.1", "::1")).isZero();
    assertThat(tls("client")).isZero();
    try (var files = Files.list(directory)) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .containsExactlyInAnyOrder(
              "ca_cert.pem",
              "ca_key.pem",
              "server_cert.pem",
              "server_key.pem",
              "client_cert.pem",
              "client_key.pem");
    }
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file("ca_key.pem"))))
        .isEqualTo("rw-------");
    var server = Credentials.load(file("server_cert.pem"), file("server_key.pem")).certificate();
    assertThat(server.getSubjectAlternativeNames())
        .extracting(List::getLast)
        .asString()
        .contains("127.0.0.1", "0:0:0:0:0:0:0:1");
    assertThat(cli.out())
        .contains("Wrote " + file("ca_cert.pem") + ", valid until 20")
        .contains("Wrote " + file("server_key.pem") + ", readable only by you.");
  }

  @Test
  void overwritesFilesOnlyWithForce() throws IOException {
    tls("ca");
    String before = Files.readString(file("ca_key.pem"));
    assertThat(tls("ca")).isEqualTo(1);
    assertThat(cli.err()).contains("already exists", "--force");
    assertThat(Files.readString(file("ca_key.pem"))).isEqualTo(before);
    assertThat(tls("ca", "--force")).isZero();
    assertThat(Files.readString(file("ca_key.pem"))).isNotEqualTo(before);
  }

  @Test
  void serverCertificateRequiresIpAddressAndCa() {
    assertThat(tls("server", "localhost")).isEqualTo(2);
    assertThat(cli.err()).contains("'localhost' is not an IP address");
    assertThat(tls("server", "127.0.0.1")).isEqualTo(1);
    assertThat(cli.err()).contains("cannot read " + file("ca_cert.pem") + ": no such file");
  }

  @Test
  void certificateHasRequestedNamesAndValidity() throws Exception {
    tls("ca");
    assertThat(tls("server", "127.0.0.1", "--dns", "db.example", "--days", "7")).isZero();
    var server = CertificateFiles.readCertificates(file("server_cert.pem")).getFirst();
    assertThat(server.getSubjectAlternativeNames()).contains(List.of(2, "db.example"));
    assertThat(server.getNotAfter().toInstant())
        .isBetween(Instant.now().plus(Duration.ofDays(6)), Instant.now().plus(Duration.ofDays(7)));
    assertThat(tls("client", "--days", "0")).isEqualTo(1);
  }

  @Test
  void renewedUserCertificateKeepsItsName() throws TlsException {
    tls("ca");
    tls("client", "--name", "app.example");
    assertThat(
            cli.execute(
                "tls",
                "renew",
                "--out",
                directory.toString(),
                "--ca-key",
                file("ca_key.pem").toString(),
                "--ca-cert",
                file("ca_cert.pem").toString()))
        .isZero();

    assertThat(
            CertificateFiles.readCertificates(file("client_cert.pem"))
                .getFirst()
                .getSubjectX500Principal()
                .getName())
        .isEqualTo("CN=app.example");
  }

  @Test
  void renewedServerCertificateKeepsItsNames() throws TlsException {
    tls("ca");
    tls("server", "127.0.0.1", "::1");
    tls("client");
    var original = CertificateFiles.readCertificates(file("server_cert.pem")).getFirst();
    String[] renew = {
      "tls",
      "renew",
      "--out",
      directory.toString(),
      "--ca-key",
      file("ca_key.pem").toString(),
      "--ca-cert",
      file("ca_cert.pem").toString()
    };
    assertThat(cli.execute(renew)).isZero();
    var server = Credentials.load(file("server_cert.pem"), file("server_key.pem")).certificate();
    assertThat(server.getSerialNumber()).isNotEqualTo(original.getSerialNumber());
    assertThat(CertificateNames.of(server)).isEqualTo(CertificateNames.of(original));
    assertThat(cli.execute("tls", "inspect", file("server_cert.pem").toString())).isZero();
    assertThat(cli.out()).contains("names:       127.0.0.1, ::1", "days left)");
    assertThat(
            cli.execute(
                "tls",
                "renew",
                "--out",
                directory.resolve("none").toString(),
                renew[4],
                renew[5],
                renew[6],
                renew[7]))
        .isEqualTo(1);
    assertThat(cli.err()).contains("found neither server_cert.pem nor client_cert.pem");
  }

  @Test
  void revokeAppendsToExistingList() {
    tls("ca");
    for (String name : List.of("a", "b")) {
      tls("client", "--name", name, "--force");
      assertThat(
              cli.execute(
                  "tls",
                  "revoke",
                  "--crl",
                  file("crl.pem").toString(),
                  "--ca-key",
                  file("ca_key.pem").toString(),
                  "--ca-cert",
                  file("ca_cert.pem").toString(),
                  file("client_cert.pem").toString()))
          .isZero();
    }
    assertThat(
            cli.execute(
                "tls", "inspect", file("crl.pem").toString(), file("ca_key.pem").toString()))
        .isZero();
    assertThat(cli.out())
        .contains(
            "revoked by:  CN=Verdigris Root CA", "revoked:     2\n", "private key: not encrypted");
  }

  private int tls(String kind, String... more) {
    var arguments =
        new ArrayList<>(List.of("tls", kind, "generate", "--out", directory.toString()));
    if (!kind.equals("ca")) {
      arguments.addAll(
          List.of(
              "--ca-key",
              file("ca_key.pem").toString(),
              "--ca-cert",
              file("ca_cert.pem").toString()));
    }
    arguments.addAll(List.of(more));
    return cli.execute(arguments.toArray(String[]::new));
  }

  private Path file(String name) {
    return directory.resolve(name);
  }
}
