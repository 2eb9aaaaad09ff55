package dev.verdigris.bench.torture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A short version of `bench/run torture`.
@Order(2)
@Tag("long")
class TortureTest {
  private static final int KILLS = 4;

  /// With this seed, the second victim is killed during startup and the others under load.
  private static final long SEED = 36;

  @Test
  void acknowledgedWritesSurviveKills(@TempDir Path directory) throws IOException {
    var progress = new ArrayList<String>();
    Torture.Result result =
        Torture.run(new Torture.Settings(KILLS, SEED, directory), progress::add);
    assertThat(result.kills()).isEqualTo(KILLS);
    OperationCounts done = result.acknowledged();
    assertThat(List.of(done.localTransactions(), done.merged(), done.schemas(), done.checkpoints()))
        .as("%s", progress)
        .allMatch(count -> count > 0);
    assertThat(progress).hasSize(KILLS).allMatch(line -> line.endsWith("ok"));
  }
}
