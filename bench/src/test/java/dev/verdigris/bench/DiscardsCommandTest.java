package dev.verdigris.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class DiscardsCommandTest {
  @Test
  void onlyOnePairRecordsAndOnlyItsConflicts() {
    var out = new StringWriter();
    var command = new CommandLine(new DiscardsCommand()).setOut(new PrintWriter(out));

    assertThat(command.execute("--rounds", "1")).isZero();
    assertThat(out.toString().lines()).filteredOn("recorded: 1000 on, 0 off"::equals).hasSize(2);
    assertThat(out.toString().lines()).filteredOn("recorded: 0 on, 0 off"::equals).hasSize(2);
    assertThat(out.toString()).containsPattern("all merges +1 +\\d+ +\\d+ +\\d+\\.\\d{3}");
    assertThat(out.toString()).containsPattern("merge update +1000 +\\d+ +\\d+ +\\d+\\.\\d{3}");
  }
}
