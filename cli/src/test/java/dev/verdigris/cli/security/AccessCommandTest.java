package dev.verdigris.cli.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.access.PasswordHash;
import dev.verdigris.access.TokenHash;
import dev.verdigris.cli.Cli;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessCommandTest {
  private final Cli cli = new Cli();

  private int hashPassword(String password, String... options) {
    var arguments = new String[options.length + 2];
    arguments[0] = "access";
    arguments[1] = "password";
    System.arraycopy(options, 0, arguments, 2, options.length);
    return cli.executeWithInput(password.getBytes(StandardCharsets.UTF_8), arguments);
  }

  @Test
  void hashesPipedPassword() {
    assertThat(hashPassword("hunter2\n")).isZero();

    PasswordHash hash = PasswordHash.parse(cli.out().strip());
    assertThat(hash)
        .isEqualTo(
            PasswordHash.of("hunter2", Base64.getDecoder().decode(hash.salt()), hash.iterations()));
    assertThat(cli.out() + cli.err()).doesNotContain("hunter2");
  }

  @Test
  void additionalPasswordIsValidAlongsideExistingOne(@TempDir Path directory) throws IOException {
    hashPassword("old");
    String config =
        """
        db.path = 'db'
        api.addr = '127.0.0.1:1'
        gossip = { addr = '127.0.0.1:2', plaintext = true }
        [[access.users]]
        name = 'app'
        role = 'write'
        passwords = [%s]
        """;
    Path file =
        Files.writeString(
            directory.resolve("c.toml"), config.formatted("'" + cli.out().strip() + "'"));

    assertThat(hashPassword("new", "--user", "app", "--config", file.toString())).isZero();
    List<String> both = cli.out().lines().map(hash -> "'" + hash + "'").toList();
    Files.writeString(file, config.formatted(String.join(", ", both)));

    assertThat(both).hasSize(2);
    assertThat(cli.execute("config", "check", "--show", "-c", file.toString())).isZero();
    assertThat(cli.out()).contains("access.users.0.passwords is set and not shown");
  }

  @Test
  void rejectsAdditionalPasswordForUnknownUser(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("c.toml"),
            """
            db.path = 'db'
            api.addr = '127.0.0.1:1'
            gossip = { addr = '127.0.0.1:2', plaintext = true }
            """);
    assertThat(hashPassword("new", "--user", "app", "--config", file.toString())).isEqualTo(1);
    assertThat(cli.err()).contains("has no user app");
  }

  @Test
  void rejectsEmptyAndNonAsciiPasswords() {
    assertThat(hashPassword("Käse-9")).isEqualTo(1);
    assertThat(hashPassword("")).isEqualTo(1);
    assertThat(cli.err()).contains("ASCII").doesNotContain("se-9");
    assertThat(cli.out()).isEmpty();
  }

  @Test
  void printsUniqueTokenWithItsHash() {
    assertThat(cli.execute("access", "token")).isZero();
    assertThat(cli.execute("access", "token")).isZero();

    List<String> lines = cli.out().lines().toList();
    assertThat(lines).hasSize(4).doesNotHaveDuplicates();
    assertThat(lines.get(1)).isEqualTo(TokenHash.of(lines.get(0)).text());
    assertThat(lines.get(0)).startsWith("verdigris_").hasSizeGreaterThan(50);
  }
}
