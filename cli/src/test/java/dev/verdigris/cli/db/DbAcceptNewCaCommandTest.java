package dev.verdigris.cli.db;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.cli.Cli;
import dev.verdigris.cli.InProcessNode;
import dev.verdigris.store.database.ClusterIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DbAcceptNewCaCommandTest {
  private final Cli cli = new Cli();
  @TempDir private Path directory;

  private int accept(Path database) {
    return cli.execute("db", "accept-new-ca", "--db-path", database.toString());
  }

  @Test
  void marksTheDatabaseOnlyOnceItsNodeHasStopped() throws Exception {
    Path database = directory.resolve("state.db");
    try (var _ = new InProcessNode(directory, "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY)")) {
      assertThat(accept(database)).isEqualTo(1);
    }
    assertThat(ClusterIdentity.of(database).acceptsNewAuthority()).isFalse();

    assertThat(accept(database)).as(cli.err()).isZero();
    assertThat(ClusterIdentity.of(database).acceptsNewAuthority()).isTrue();
  }

  @Test
  void leavesAFileThatIsNoDatabaseUnchanged() throws IOException {
    Path file = Files.writeString(directory.resolve("notes.txt"), "not a database");

    assertThat(accept(file)).isEqualTo(1);
    assertThat(cli.err()).contains(file.toString());
    assertThat(file).hasContent("not a database");
  }
}
