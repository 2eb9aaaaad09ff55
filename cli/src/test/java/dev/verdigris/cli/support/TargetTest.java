package dev.verdigris.cli.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TargetTest {
  private static final String CONFIG =
      """
      [db]
      path = "state.db"
      [api]
      addr = ["127.0.0.1:3", "127.0.0.1:4"]
      [gossip]
      addr = "127.0.0.1:5"
      plaintext = true
      [admin]
      path = "configured.sock"
      """;

  @TempDir private Path directory;

  @Test
  void optionsOverrideConfiguration() throws IOException {
    Files.writeString(defaultConfig(), CONFIG);
    Config config =
        new Target(
                context(),
                null,
                ApiAddress.of(address(9)),
                Path.of("other.db"),
                Path.of("other.sock"))
            .config();
    assertThat(config.api().bindAddrs()).containsExactly(address(9));
    assertThat(config.db().path()).isEqualTo(Path.of("other.db"));
    assertThat(config.admin().udsPath()).isEqualTo(Path.of("other.sock"));
    assertThat(config.gossip().bindAddr()).isEqualTo(address(5));
  }

  @Test
  void usesAddressesFromConfiguration() throws IOException {
    Files.writeString(defaultConfig(), CONFIG);
    assertThat(target(null).adminSocket()).isEqualTo(Path.of("configured.sock"));
    assertThat(connectionError(target(null))).contains("http://127.0.0.1:3");
  }

  @Test
  void failsWhenSpecifiedConfigurationIsMissing() {
    var target = target(directory.resolve("absent.toml"));
    assertThatThrownBy(target::api)
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("absent.toml");
    assertThatThrownBy(target::adminSocket).isInstanceOf(ConfigException.class);
  }

  @Test
  void explicitAddressesNeedNoValidConfiguration() throws IOException {
    Files.writeString(defaultConfig(), "nonsense");
    var target = new Target(context(), null, ApiAddress.of(address(6)), null, Path.of("a.sock"));
    assertThat(connectionError(target)).contains("http://127.0.0.1:6");
    assertThat(target.adminSocket()).isEqualTo(Path.of("a.sock"));
  }

  @Test
  void reportsUnknownHost() {
    assertThat(
            connectionError(
                new Target(
                    context(), null, ApiAddress.parse("no.such.host.invalid:1"), null, null)))
        .endsWith("unknown host");
  }

  @Test
  void detectsAdminSocketWithoutConfiguration() throws IOException {
    var bySocket = new Target(context(), null, null, null, Path.of("a.sock"));
    assertThat(bySocket.hasOnlyAdminSocket()).isTrue();
    assertThat(target(null).hasOnlyAdminSocket()).isFalse();
    Files.writeString(defaultConfig(), CONFIG);
    assertThat(bySocket.hasOnlyAdminSocket()).isFalse();
  }

  @Test
  void fallsBackToDevNodeInWorkingDirectory() throws IOException {
    assertThatThrownBy(() -> target(null).api())
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContaining("--api-addr");
    assertThat(target(null).adminSocket()).isEqualTo(Config.Admin.UDS_PATH);
    Files.createDirectory(directory.resolve("verdigris-data"));
    assertThat(target(null).adminSocket())
        .isEqualTo(directory.resolve("verdigris-data/admin.sock"));
  }

  @Test
  void connectsToLoopbackForWildcardAddress() throws IOException {
    var anywhere = new InetSocketAddress(InetAddress.ofLiteral("::"), 7);
    assertThatThrownBy(
            () -> Target.client(anywhere, null).transact(List.of(Statement.of("SELECT 1")), null))
        .isInstanceOf(ClientException.class)
        .hasMessageMatching(".*http://(127\\.0\\.0\\.1|\\[::1]):7.*");
  }

  @Test
  void environmentOverridesDefaultConfigurationButNotOptions() throws IOException {
    Files.writeString(defaultConfig(), CONFIG);
    var context =
        new CliEnvironment(
            defaultConfig(),
            directory,
            Map.of(
                "VERDIGRIS_API_ADDR", "127.0.0.1:7", "VERDIGRIS_ADMIN_PATH", "environment.sock"));
    var withoutOptions = new Target(context, null, null, null, null);
    assertThat(connectionError(withoutOptions)).contains("http://127.0.0.1:7");
    assertThat(withoutOptions.adminSocket()).isEqualTo(Path.of("environment.sock"));
    assertThat(withoutOptions.config().api().bindAddrs())
        .as("a starting node ignores the variable")
        .containsExactly(address(3), address(4));
    var withOptions =
        new Target(context, null, ApiAddress.of(address(6)), null, Path.of("option.sock"));
    assertThat(connectionError(withOptions)).contains("http://127.0.0.1:6");
    assertThat(withOptions.adminSocket()).isEqualTo(Path.of("option.sock"));
    var configured = new Target(context, defaultConfig(), null, null, null);
    assertThat(connectionError(configured))
        .as("--config takes precedence over the environment")
        .contains("http://127.0.0.1:3");
    var invalid =
        new Target(
            new CliEnvironment(
                defaultConfig(), directory, Map.of("VERDIGRIS_API_ADDR", "nonsense")),
            null,
            null,
            null,
            null);
    assertThatThrownBy(invalid::api).hasMessageStartingWith("VERDIGRIS_API_ADDR: 'nonsense'");
  }

  @Test
  void usesEnvironmentTokenUnlessSpecifiedConfigurationHasOne() throws IOException {
    var context =
        new CliEnvironment(defaultConfig(), directory, Map.of("VERDIGRIS_API_TOKEN", "given"));
    var withoutOptions = new Target(context, null, null, null, null);
    var withOptions = new Target(context, defaultConfig(), null, null, null);

    Files.writeString(defaultConfig(), CONFIG);
    assertThat(withoutOptions.token()).isEqualTo("given");
    assertThat(withOptions.token()).isEqualTo("given");
    Files.writeString(defaultConfig(), CONFIG + "[api.authorization]\nbearer-token = 'own'");
    assertThat(withoutOptions.token()).isEqualTo("given");
    assertThat(withOptions.token()).isEqualTo("own");
    assertThat(target(null).token()).isEqualTo("own");
  }

  @Test
  void parsesValidAddressesAndRejectsInvalidOnes() {
    Map.of(
            "localhost:8080",
            "http://localhost:8080",
            ":8080",
            "http://127.0.0.1:8080",
            "[::1]:1",
            "http://[::1]:1",
            "HTTPS://a.example/",
            "https://a.example",
            "http://a:80",
            "http://a:80")
        .forEach((text, node) -> assertThat(ApiAddress.parse(text).node()).hasToString(node));
    for (String invalid :
        List.of(
            "",
            ":",
            "8080",
            "localhost",
            "a:b",
            "a:65536",
            "::1:80",
            "a:1/",
            "http://a/path",
            "http://u:p@a",
            "ftp://a:1",
            "a b:1")) {
      assertThatThrownBy(() -> ApiAddress.parse(invalid))
          .as(invalid)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("such as 127.0.0.1:8080");
    }
    assertThat(ApiAddress.parse(":7").toBindAddress()).isEqualTo(address(7));
  }

  private Path defaultConfig() {
    return directory.resolve("config.toml");
  }

  private CliEnvironment context() {
    return new CliEnvironment(defaultConfig(), directory, Map.of());
  }

  private Target target(@Nullable Path config) {
    return new Target(context(), config, null, null, null);
  }

  /// Returns the connection error, which contains the resolved address. Nothing listens on the
  /// ports that these tests use.
  private static String connectionError(Target target) {
    try {
      target.api().transact(List.of(Statement.of("SELECT 1")), null);
      return "connected";
    } catch (ClientException failure) {
      return String.valueOf(failure.getMessage());
    }
  }

  private static InetSocketAddress address(int port) {
    return new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
  }
}
