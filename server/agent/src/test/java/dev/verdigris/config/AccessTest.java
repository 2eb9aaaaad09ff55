package dev.verdigris.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.groups.Tuple.tuple;

import dev.verdigris.access.PasswordHash;
import dev.verdigris.access.Role;
import dev.verdigris.access.TokenHash;
import dev.verdigris.access.User;
import dev.verdigris.config.PostgresConfig.Listener;
import dev.verdigris.net.tls.KeyFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessTest {
  private static final PasswordHash OLD = PasswordHash.of("old", new byte[16], 1);
  private static final PasswordHash NEW = PasswordHash.of("new", new byte[16], 1);
  private static final String APP =
      """
      [[access.users]]
      name = "app"
      role = "write"
      """;

  private static Config parse(String extraLines) {
    return parse(extraLines, Map.of());
  }

  private static Config parse(String extraLines, Map<String, String> environment) {
    return Config.parse(
        """
        gossip = { addr = "127.0.0.1:8787", plaintext = true }
        db.path = "db"
        api.addr = "127.0.0.1:8080"
        """
            + extraLines,
        "verdigris.toml",
        environment);
  }

  private static List<Listener> listeners(String extraLines) {
    return parse(extraLines).get(PostgresConfig.class).listeners();
  }

  @Test
  void readsUserRoleAndCredentials() {
    Config config =
        parse(
            APP
                + """
                passwords = ["%s", "%s"]
                tokens = "%s"
                certificates = ["app.example"]
                """
                    .formatted(OLD.text(), NEW.text(), TokenHash.of("t").text()));

    assertThat(config.get(AccessConfig.class).users())
        .containsExactly(
            new User(
                "app",
                Role.WRITE,
                List.of(OLD, NEW),
                List.of(TokenHash.of("t")),
                List.of("app.example")));
    assertThat(config.warnings()).isEmpty();
    assertThat(
            config.settings()
                + config.settings().stream().map(EffectiveSetting::toml).toList().toString())
        .contains("access.users.0.name = \"app\"", "# access.users.0.passwords is set and")
        .doesNotContain(OLD.storedKey())
        .doesNotContain(TokenHash.of("t").hex());
  }

  @Test
  void bearerTokenDefinesAnAdminUser() {
    assertThat(parse("api.authorization.bearer-token = 'secret'").get(AccessConfig.class).users())
        .containsExactly(User.ofBearerToken("secret"));
  }

  @Test
  void readsHashesFromFileOnePerLine(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("app"), OLD.text() + "\n" + NEW.text() + "\n");

    assertThat(
            parse(APP + "passwords-file = '" + file + "'")
                .get(AccessConfig.class)
                .users()
                .getFirst()
                .passwords())
        .containsExactly(OLD, NEW);
  }

  @Test
  void rejectsPlaintextSecretWithoutShowingIt() {
    assertThatThrownBy(() -> parse(APP + "passwords = 'hunter2'\ntokens = ['hunter3']"))
        .hasMessageContaining("access.users.0.passwords (verdigris.toml line 7)")
        .hasMessageContaining("`verdigris access password`")
        .hasMessageContaining("`verdigris access token`")
        .hasMessageNotContaining("hunter");
  }

  @Test
  void rejectsPasswordsWithDifferentSaltsAndSuggestsCommand() {
    PasswordHash otherSalt = PasswordHash.of("new", new byte[8], 1);

    assertThatThrownBy(
            () -> parse(APP + "passwords = ['" + OLD.text() + "', '" + otherSalt.text() + "']"))
        .hasMessageContaining("verdigris.toml line 7: the passwords of app")
        .hasMessageContaining("`verdigris access password --user app`");
  }

  @Test
  void rejectsMisspelledUserKeys() {
    for (String wrong : List.of("[[access.user]]", "[[acces.users]]")) {
      assertThatThrownBy(() -> parse(wrong + "\ntokens = 'sha256:00'"))
          .hasMessageContaining("could leave the API unauthenticated");
    }
    assertThatThrownBy(() -> parse(APP + "token = 'sha256:00'"))
        .hasMessageContaining("could leave the API unauthenticated");
  }

  @Test
  void missingKeyErrorIdentifiesUserByPosition() {
    assertThatThrownBy(() -> parse(APP + "[[access.users]]\nname = 'app'"))
        .hasMessageContaining("add role = … to the section [[access.users]] number 2")
        .hasMessageContaining("two users named app");
  }

  @Test
  void readsPostgresListenersFromTableOrArray() {
    assertThat(
            listeners(
                "[api.pg]\naddr = '127.0.0.1:5470'\nreadonly = true\n"
                    + "tls = { cert_file = 'c', key_file = 'k' }"))
        .containsExactly(
            new Listener(
                new InetSocketAddress("127.0.0.1", 5_470),
                true,
                false,
                List.of("verdigris"),
                new PostgresConfig.Tls(
                    new KeyFiles(Path.of("c"), Path.of("k")), null, List.of(), false),
                PostgresConfig.CONNECTIONS_MAX,
                PostgresConfig.IDLE_TRANSACTION,
                64 << 20));
    assertThat(
            listeners(
                "[[api.pg]]\nbind_addr = '127.0.0.1:1'\n[[api.pg]]\n"
                    + "addr = '127.0.0.1:2'\ntrust = true\ndatabases = '*'"))
        .extracting(
            listener -> listener.bindAddr().getPort(),
            Listener::trust,
            listener -> listener.serves("any"))
        .containsExactly(tuple(1, false, false), tuple(2, true, true));
  }

  @Test
  void trustRequiresLoopbackAddress() {
    assertThatThrownBy(() -> listeners("[api.pg]\naddr = '0.0.0.0:5470'\ntrust = true"))
        .hasMessageContaining("trust = true is allowed only on a loopback address");
  }

  @Test
  void warnsOfListenerThatNoUserCanLogInTo() {
    String listener = "[api.pg]\naddr = '127.0.0.1:5470'\n";

    assertThat(parse(listener).warnings())
        .singleElement()
        .asString()
        .contains("\"127.0.0.1:5470\" rejects every login", "trust = true");
    assertThat(parse(listener + "trust = true").warnings()).isEmpty();
    assertThat(parse(listener + APP + "passwords = '" + OLD.text() + "'").warnings()).isEmpty();
  }

  @Test
  void warnsOfExposedApiUnlessATokenIsConfigured() {
    var open = Map.of("VERDIGRIS__API__ADDR", "127.0.0.1:1,0.0.0.0:1");

    assertThat(parse("", open).warnings())
        .singleElement()
        .asString()
        .startsWith("any client that can reach api.bind_addr (environment VERDIGRIS__API__ADDR)");
    assertThat(parse("api.authz.bearer = 'a'", open).warnings()).isEmpty();
    assertThat(parse(APP + "tokens = '" + TokenHash.of("t").text() + "'", open).warnings())
        .isEmpty();
    assertThat(parse("", Map.of("VERDIGRIS__API__ADDR", "[::1]:1")).warnings()).isEmpty();
  }

  @Test
  void warnsOfListenerWithoutTlsAndUserWithoutCredentials() {
    String user = APP + "passwords = '" + OLD.text() + "'\n";

    assertThat(parse(user + "[api.pg]\naddr = '0.0.0.0:5470'").warnings())
        .singleElement()
        .asString()
        .contains("has no TLS");
    assertThat(parse(APP).warnings())
        .singleElement()
        .asString()
        .contains("the user app has no credentials");
  }
}
