package dev.verdigris.templates;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.client.VerdigrisClient;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Uses templates without queries, which need no node.
class RendererTest {
  @TempDir private Path directory;

  @Test
  void failedCommandIsRetriedUntilItSucceeds() throws Exception {
    Path source = Files.writeString(directory.resolve("t.rhai"), "good");
    Path target = directory.resolve("out");
    Path allowed = Files.createFile(directory.resolve("allowed"));
    var renderer =
        new Renderer(
            new Template(source, target, List.of("test", "-f", allowed.toString())),
            new HttpQuerySource(new VerdigrisClient(URI.create("http://127.0.0.1"), null)),
            Duration.ofMinutes(1),
            _ -> {});
    renderer.render();

    Files.delete(allowed);
    Files.writeString(source, "refused");
    assertThat(renderer.render().command()).isEqualTo(new CommandEnd.Exited(1));
    Files.writeString(source, "refused as well");
    assertThat(renderer.render().command()).isEqualTo(new CommandEnd.Exited(1));
    assertThat(new OutputFile(target).previous()).hasContent("good");

    Files.createFile(allowed);
    Rendering again = renderer.render();
    assertThat(again.isWritten()).isFalse();
    assertThat(again.command()).isEqualTo(new CommandEnd.Exited(0));
    assertThat(renderer.render().command()).isEqualTo(new CommandEnd.None());
  }

  @Test
  void stripsByteOrderMarkFromTemplate() throws Exception {
    Path source = Files.writeString(directory.resolve("t.rhai"), "\ufeffuser nginx;\n");
    Path target = directory.resolve("nginx.conf");
    new Renderer(
            new Template(source, target, List.of()),
            new HttpQuerySource(new VerdigrisClient(URI.create("http://127.0.0.1"), null)),
            Duration.ofMinutes(1),
            _ -> {})
        .render();
    assertThat(target).hasContent("user nginx;\n");
  }
}
