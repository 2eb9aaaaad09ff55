package dev.verdigris.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.bench.harness.Measurement;
import dev.verdigris.bench.harness.Scale;
import dev.verdigris.bench.harness.Scenario;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;

class ScenarioCommandTest {
  private record Fixed(String name, String description, double millis) implements Scenario {
    @Override
    public List<Measurement> run(Consumer<String> progress) {
      return List.of(new Measurement("latency", millis, "ms", 2.0), Measurement.of("rows", 3, ""));
    }
  }

  @Command(name = "fixed")
  private static final class FixedCommand extends ScenarioCommand {
    @Override
    List<Scenario> scenarios(Scale scale) {
      return List.of(new Fixed("fast", "one", 1), new Fixed("slow", "two", scale.of(10)));
    }
  }

  private final StringWriter output = new StringWriter();

  @Test
  void runsSelectedScenarioAtItsScaleAndWritesJson(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("new/results.json");

    assertThat(execute(new FixedCommand(), "--scenario=slow", "--scale=0.5", "--json=" + file))
        .isZero();

    assertThat(output.toString()).contains("slow: two", "goal 2.0: MISSED").doesNotContain("fast");
    assertThat(Files.readString(file))
        .startsWith("{\"bench\":\"fixed\",")
        .endsWith(
            """
            "settings":{"scale":0.5},"results":[{"scenario":"slow","description":"two","figures":[\
            {"name":"latency","value":5.0,"unit":"ms","goal_max":2.0,"met":false},\
            {"name":"rows","value":3.0,"unit":""}]}]}
            """);
  }

  @Test
  void rejectsUnknownScenarioAndInvalidScale() {
    assertThat(execute(new ClusterCommand(), "--scenario=none")).isEqualTo(2);
    assertThat(execute(new LiveCommand(), "--scale=0")).isEqualTo(2);
    assertThat(output.toString())
        .contains("choose from three", "the scale must be positive", "target/cluster.json");
  }

  private int execute(ScenarioCommand command, String... arguments) {
    var writer = new PrintWriter(output, true);
    return new CommandLine(command).setOut(writer).setErr(writer).execute(arguments);
  }
}
