package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.component.sockets.SocketStore;
import dev.verdigris.config.Config;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.TlsIdentity;
import dev.verdigris.node.runtime.NodeSupervisor;
import dev.verdigris.node.settings.NodeSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerHooksTest {
  @TempDir private Path directory;

  @Test
  void nextActorStartsWithTheReloadedCertificates() throws Exception {
    String base =
        """
        db.path = '%1$s/state.db'
        api.bind_addr = '127.0.0.1:0'
        admin.uds_path = '%1$s/admin.sock'
        gossip.bind_addr = '127.0.0.1:0'
        """;
    String tls = "gossip.tls = { cert_file = '%1$s/cert', key_file = '%1$s/key', insecure = true }";
    TlsIdentity.ephemeral()
        .server()
        .save(directory.resolve("cert"), directory.resolve("key"), CertificateFiles.Existing.FAIL);
    Path file = directory.resolve("config.toml");
    Files.writeString(file, (base + "gossip.plaintext = true").formatted(directory));
    Config config = Config.load(file, Map.of());
    NodeSettings initial = NodeSettingsMapper.of(config);
    var hooks = new ServerHooks(config, new StopRequest(), SocketStore.NONE);
    try (var _ = NodeSupervisor.start(initial, hooks)) {
      Files.writeString(file, (base + tls).formatted(directory));
      hooks.running().reloader().reload();
    }

    assertThat(hooks.settingsForRestart(initial).gossip().tls())
        .isNotNull()
        .isEqualTo(Config.load(file, Map.of()).gossip().tls());
  }
}
