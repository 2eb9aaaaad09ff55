package dev.verdigris.cli.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.access.TokenHash;
import dev.verdigris.agent.Agent;
import dev.verdigris.cli.Cli;
import dev.verdigris.config.Config;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles.Existing;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserCommandTest {
  @TempDir private Path directory;
  private Cli cli = new Cli();

  @Test
  void managesUserWhoseTokenWorksOverTls() throws Exception {
    CertificateAuthority authority = CertificateAuthority.create(Instant.now());
    authority
        .credentials()
        .save(directory.resolve("ca.pem"), directory.resolve("ca.key"), Existing.FAIL);
    authority
        .issueServer(List.of(InetAddress.ofLiteral("127.0.0.1")), List.of(), Instant.now())
        .save(directory.resolve("api.pem"), directory.resolve("api.key"), Existing.FAIL);
    try (Agent agent =
        Agent.start(Config.load(writeConfig(0, "access.required = true"), Map.of()))) {
      String token = succeed("user", "add", "app", "--role", "read", "--read", "a,b_*").strip();
      String id = TokenHash.of(token).hex().substring(0, 12);
      assertThat(succeed("user", "list"))
          .contains("read a, read b_*", "token " + id)
          .doesNotContain(token);

      writeConfig(
          agent.apiAddresses().getFirst().getPort(),
          "api.authorization.bearer-token = '" + token + "'");
      assertThat(succeed("query", "SELECT 40 + 2")).contains("42");
      assertThat(fail("query", "SELECT * FROM crsql_changes")).contains("permission denied");
      succeed("user", "set", "app", "--all-tables");
      succeed("query", "SELECT * FROM crsql_changes");

      succeed("user", "set", "app", "--revoke", id);
      assertThat(fail("query", "SELECT 1")).contains("authentication failed");
      succeed("user", "remove", "app");
      assertThat(fail("user", "remove", "app")).contains("has no user app");
    }
  }

  @Test
  void addsUsersWithPoliciesAndWarnsAboutBroadOnes() throws Exception {
    Files.writeString(
        directory.resolve("c.toml"),
        """
        db.path = '%1$s/state.db'
        api.bind_addr = '127.0.0.1:0'
        gossip = { bind_addr = '127.0.0.1:0', plaintext = true }
        admin.uds_path = '%1$s/admin.sock'
        access.required = true
        """
            .formatted(directory));
    String rules =
        "key_prefix \"blog/\" { policy = \"read\" }\r\nacl = \"read\"\r\nmesh = \"read\"\r\n";
    String policy =
        Files.writeString(directory.resolve("p.hcl"), rules, StandardCharsets.UTF_16).toString();
    String secret = "0d1e7a52-7c5b-4a43-9a0e-0123456789ab";
    String token =
        Files.writeString(directory.resolve("token"), "\ufeff" + secret + "\r\n").toString();
    String repeated =
        Files.writeString(directory.resolve("p.json"), "{\"key\": {}, \"key\": {}}").toString();
    try (var _ = Agent.start(Config.load(directory.resolve("c.toml"), Map.of()))) {
      assertThat(
              succeed(
                  "user",
                  "add",
                  "blog",
                  "--policy",
                  policy,
                  "--services",
                  "blog",
                  "--token-file",
                  token))
          .isEmpty();
      assertThat(cli.err())
          .containsOnlyOnce("skipped")
          .contains("acl, mesh")
          .doesNotContain("influence");
      assertThat(succeed("user", "list"))
          .contains("none", "4 rules", "token " + TokenHash.of(secret).hex().substring(0, 12));
      assertThat(succeed("user", "list", "--changes")).containsPattern("127.0.0.1:.*blog.*policy");
      assertThat(fail("user", "set", "blog", "--policy", repeated)).contains("merge the two");
      assertThat(fail("user", "add", "root", "--role", "admin", "--services", "a"))
          .contains("an admin");

      succeed("user", "add", "shop", "--role", "write");
      assertThat(cli.err()).contains("shop can influence every service");
      verdigris("doctor");
      assertThat(cli.out()).contains("1 user can influence every service: shop");

      succeed("user", "set", "shop", "--services", "shop");
      assertThat(cli.err()).contains("shop may also use all application tables");
      succeed("user", "set", "blog", "--no-policy");
      assertThat(cli.err()).contains("blog has no policy and no grants");
    }
  }

  @Test
  void addOrUpdateMakesTheUserMatchItsOptionsAndCanBeRepeated() throws Exception {
    Files.writeString(
        directory.resolve("c.toml"),
        """
        db.path = '%1$s/state.db'
        api.bind_addr = '127.0.0.1:0'
        gossip = { bind_addr = '127.0.0.1:0', plaintext = true }
        admin.uds_path = '%1$s/admin.sock'
        access.required = true
        """
            .formatted(directory));
    String token = "--token-file=" + Files.writeString(directory.resolve("token"), "a".repeat(32));
    try (var _ = Agent.start(Config.load(directory.resolve("c.toml"), Map.of()))) {
      String[] limited = {"user", "add", "app", "--or-update", "--services=app", "--register"};
      assertThat(succeed(limited)).startsWith("verdigris_");
      String before = succeed("user", "list", "--json");
      assertThat(succeed(limited)).isEmpty();
      assertThat(cli.err()).isEqualTo("Nothing changed.\n");
      assertThat(succeed("user", "list", "--json")).isEqualTo(before);

      succeed("user", "add", "app", "--or-update", "--role=write", token);
      assertThat(cli.err()).contains("changed user app", "earlier tokens remain valid");
      assertThat(succeed("user", "list", "--json"))
          .contains("\"write\",", "\"register\": false", "\"read\": null", "\"policy\": null");
      succeed("user", "set", "app", "--role=write", token);
      assertThat(cli.err()).isEqualTo("Nothing changed.\n");
      assertThat(fail("user", "add", "other", "--or-update", "--role=read", token))
          .contains("already has this token");

      succeed("user", "remove", "app", "--if-exists");
      assertThat(cli.err()).contains("removed user app");
      succeed("user", "remove", "app", "--if-exists");
      assertThat(cli.err()).isEqualTo("Nothing changed.\n");
    }
  }

  @Test
  void errorDoesNotRepeatPasswordOfUrl() {
    assertThat(cli.execute("--api-addr", "http://me:hunter2@127.0.0.1:1", "query", "SELECT 1"))
        .isNotZero();
    assertThat(cli.err()).contains("is not an address").doesNotContain("hunter2");
  }

  private Path writeConfig(int port, String more) throws Exception {
    return Files.writeString(
        directory.resolve("c.toml"),
        """
        db.path = '%1$s/state.db'
        api.bind_addr = '127.0.0.1:%2$d'
        api.tls = { cert_file = '%1$s/api.pem', key_file = '%1$s/api.key', ca_file = '%1$s/ca.pem' }
        gossip = { bind_addr = '127.0.0.1:0', plaintext = true }
        admin.uds_path = '%1$s/admin.sock'
        """
                .formatted(directory, port)
            + more);
  }

  private int verdigris(String... arguments) {
    cli = new Cli();
    return cli.execute(
        Stream.concat(
                Stream.of("--config", directory.resolve("c.toml").toString()), Stream.of(arguments))
            .toArray(String[]::new));
  }

  private String succeed(String... arguments) {
    assertThat(verdigris(arguments)).as(() -> cli.err()).isZero();
    return cli.out();
  }

  private String fail(String... arguments) {
    assertThat(verdigris(arguments)).isEqualTo(1);
    return cli.err();
  }
}
