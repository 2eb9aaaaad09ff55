package dev.verdigris.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigDirectoryTest {
  @TempDir private Path home;

  @BeforeEach
  void writeMainFile() throws IOException {
    Files.createDirectory(home.resolve("config.d"));
    Files.writeString(home.resolve("token"), "from-the-file\n");
    Files.writeString(
        home.resolve("config.toml"),
        """
        db.path = '/state.db'
        api.bind_addr = '127.0.0.1:0'
        api.authorization.bearer-token-file = '%s/token'
        api.pg.bind_addr = '127.0.0.1:5001'
        gossip.bind_addr = '127.0.0.1:0'
        gossip.plaintext = true
        gossip.bootstrap = ['a:1', 'b:1']
        [[discovery.services]]
        name = 'web'
        """
            .formatted(home));
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(home.resolve("config.d").resolve(name), text);
  }

  private Config load() {
    return Config.load(home.resolve("config.toml"), Map.of());
  }

  private EffectiveSetting setting(String key) {
    return load().settings().stream().filter(each -> each.key().equals(key)).findAny().get();
  }

  @Test
  void laterFileOverridesEarlierOnesAndTheEnvironmentOverridesAll() throws IOException {
    Path last = write("20-b.toml", "\ufeff[gossip]\r\nbootstrap = ['d:1']\r\n");
    write("10-a.toml", "gossip.bootstrap = ['c:1']\ndb.path = '/other.db'");
    assertThat(load().gossip().bootstrap()).containsExactly("d:1");
    assertThat(setting("gossip.bootstrap").origin()).isEqualTo(last + " line 2");
    assertThat(load().db().path()).hasToString("/other.db");
    Map<String, String> environment = Map.of("VERDIGRIS__DB__PATH", "/last.db");
    assertThat(Config.load(home.resolve("config.toml"), environment).db().path())
        .hasToString("/last.db");
  }

  @Test
  void arraysOfTablesAreAppended() throws IOException {
    write("a.toml", "[[discovery.services]]\nname = 'api'\n[[api.pg]]\naddr = '127.0.0.1:5002'");
    write("b.toml", "[[Discovery.Services]]\nname = 'db'");
    assertThat(setting("discovery.services.0.name").value()).contains("web");
    assertThat(setting("discovery.services.1.name").value()).contains("api");
    assertThat(setting("discovery.services.2.name").value()).contains("db");
    assertThat(setting("api.pg.0.bind_addr").toml()).contains(":5001");
    assertThat(setting("api.pg.1.bind_addr").toml()).contains(":5002");
  }

  @Test
  void secretAndItsFileOverrideEachOther() throws IOException {
    write("a.toml", "api.authorization.bearer-token = 'direct'");
    assertThat(load().api().bearerToken()).isEqualTo("direct");
    write("b.toml", "api.authorization.bearer-token-file = '" + home + "/token'");
    assertThat(load().api().bearerToken()).isEqualTo("from-the-file");
  }

  @Test
  void errorsSpecifyTheirFileAndLineInFileOrder() throws IOException {
    Path first = write("a.toml", "\n\ngossip.max_mtu = 'large'");
    Path second = write("b.toml", "api.addr = '127.0.0.1:1'\napi.bind_addr = '127.0.0.1:2'");
    Path third = write("c.toml", "[[discovery.services]]\nport = 80");
    assertThatThrownBy(this::load)
        .message()
        .containsSubsequence(
            "gossip.max_mtu (" + first + " line 3)",
            "set twice, at " + second + " line 1 and at " + second + " line 2",
            "to the section [[discovery.services]] at " + third + " line 2");
    write("a.toml", "\nlog.level = warn");
    assertThatThrownBy(this::load).hasMessageStartingWith(first + " line 2 column");
  }

  @Test
  void hiddenFilesAreSkippedAndOtherExtensionsCauseAWarning() throws IOException {
    write(".#a.toml", "not TOML");
    Path text = write("a.toml.txt", "not TOML");
    assertThat(load().warnings())
        .containsOnlyOnce(text + " is ignored: its name does not end in .toml")
        .noneMatch(warning -> warning.contains(".#a"));
  }

  @Test
  void tooManyFilesAreRejected() throws IOException {
    for (int i = 0; i <= ConfigDirectory.ENTRIES_MAX; i++) {
      write(i + ".toml", "");
    }
    assertThatThrownBy(this::load).hasMessageEndingWith("has more than 1000 files");
  }
}
