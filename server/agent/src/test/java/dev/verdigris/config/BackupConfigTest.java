package dev.verdigris.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupConfigTest {
  @TempDir private Path directory;

  @Test
  void backupSectionIsReadAndValidated() throws IOException {
    String node =
        """
        db.path = "state.db"
        api.bind_addr = "127.0.0.1:0"
        gossip.bind_addr = "127.0.0.1:0"
        gossip.plaintext = true
        """;
    assertThat(
            Config.parse(node + "backup.folder = \"kept\"", "c.toml", Map.of())
                .get(BackupConfig.class))
        .isEqualTo(new BackupConfig(Path.of("kept"), null, Duration.ofDays(1), 7));
    assertThat(Config.parse(node, "c.toml", Map.of()).get(BackupConfig.class).folder()).isNull();
    Path secret = Files.writeString(directory.resolve("secret"), "hidden\n");
    assertThat(
            Config.parse(
                    node
                        + """
                        [backup.s3]
                        endpoint = "http://127.0.0.1:9000"
                        bucket = "b"
                        access_key_id = "me"
                        secret_access_key-file = "%s"
                        """
                            .formatted(secret),
                    "c.toml",
                    Map.of())
                .get(BackupConfig.class)
                .bucket())
        .isEqualTo(
            new BackupConfig.Bucket(
                URI.create("http://127.0.0.1:9000"), null, "us-east-1", "b", "", "me", "hidden"));
    assertThatThrownBy(() ->
            Config.parse(
                node
                    + """
                    [backup]
                    folder = "kept"
                    s3 = { bucket = "b", endpoint = "here" }
                    """,
                "c.toml",
                Map.of()))
        .hasMessageContaining("access_key_id is missing")
        .hasMessageContaining("are both set")
        .hasMessageContaining("must be a URL");
  }
}
