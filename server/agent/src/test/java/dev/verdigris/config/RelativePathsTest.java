package dev.verdigris.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RelativePathsTest {
  private static final String FILE =
      """
      [db]
      path = "data/state.db"
      schema_paths = ["schema", "/etc/more.sql"]
      [api]
      addr = "127.0.0.1:8080"
      authorization.bearer-token-file = "token"
      [gossip]
      addr = "127.0.0.1:8787"
      plaintext = true
      [[templates]]
      source = "../a.template"
      target = "~/a.conf"
      """;
  private static final String RELATIVE_TO_FILE = "[paths]\nrelative_to = \"file\"\n";

  @TempDir private Path directory;

  private Config read(String text, Map<String, String> environment, ConfigSource.Option... options)
      throws IOException {
    Path file = Files.writeString(directory.resolve("config.toml"), text);
    return new ConfigSource(file, environment, List.of(options)).read();
  }

  @Test
  void resolvesAgainstFileDirectoryWhenConfigured() throws IOException {
    Files.writeString(directory.resolve("token"), "secret");
    Config config = read(RELATIVE_TO_FILE + FILE, Map.of());
    assertThat(config.db().path()).isEqualTo(directory.resolve("data/state.db"));
    assertThat(config.db().schemaPaths())
        .containsExactly(directory.resolve("schema"), Path.of("/etc/more.sql"));
    assertThat(config.api().bearerToken()).isEqualTo("secret");
    assertThat(config.files()).contains(directory.resolve("token"));
    TemplatesConfig.Entry template = config.get(TemplatesConfig.class).entries().getFirst();
    assertThat(template.source()).isEqualTo(directory.resolve("../a.template"));
    assertThat(template.target()).isEqualTo(Path.of(System.getProperty("user.home"), "a.conf"));
    assertThat(config.warnings()).isEmpty();
  }

  @Test
  void resolvesVariablesAgainstFileButLeavesOptionsUnchanged() throws IOException {
    Files.writeString(directory.resolve("token"), "secret");
    Config config =
        read(
            FILE,
            Map.of(
                "VERDIGRIS__PATHS__RELATIVE_TO", "file", "VERDIGRIS__DB__SCHEMA_PATHS", "one,two"),
            new ConfigSource.Option("db.path", "typed.db", "--db-path"));
    assertThat(config.db().schemaPaths())
        .containsExactly(directory.resolve("one"), directory.resolve("two"));
    assertThat(config.db().path()).isEqualTo(Path.of("typed.db"));
  }

  @Test
  void defaultsToWorkingDirectoryAndWarnsWithAbsolutePaths() throws IOException {
    String plain = FILE.replace("authorization.bearer-token-file = \"token\"\n", "");
    Config config = read(plain, Map.of());
    assertThat(config.db().path()).isEqualTo(Path.of("data/state.db"));
    assertThat(config.warnings())
        .singleElement()
        .asString()
        .contains(
            "db.path is " + Path.of("data/state.db").toAbsolutePath(),
            "db.schema_paths is " + Path.of("schema").toAbsolutePath(),
            "paths.relative_to = \"file\"")
        .doesNotContain("/etc/more.sql", "a.conf");
    assertThat(
            read(plain, Map.of(), new ConfigSource.Option("db.path", "a", "--db-path")).warnings())
        .singleElement()
        .asString()
        .doesNotContain("db.path");
    assertThat(read("paths.relative_to = 'working-folder'\n" + plain, Map.of()).warnings())
        .isEmpty();
  }

  @Test
  void doesNotWarnWhenFileIsInWorkingDirectory() {
    var here = new ConfigSource(Path.of("config.toml"), Map.of(), List.of());
    assertThat(
            here.parse(
                    ConfigSchema.DEFAULT,
                    "db.path = 'a.db'\napi.addr = '127.0.0.1:1'\n"
                        + "gossip = {addr = '127.0.0.1:2', plaintext = true}",
                    "config.toml")
                .warnings())
        .isEmpty();
  }
}
