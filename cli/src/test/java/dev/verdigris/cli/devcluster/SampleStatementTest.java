package dev.verdigris.cli.devcluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.cli.Cli;
import dev.verdigris.cli.InProcessNode;
import dev.verdigris.cli.support.ShellWords;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SampleStatementTest {
  private static final String TABLE_WITH_CHECK =
      "CREATE TABLE ages (id INTEGER NOT NULL PRIMARY KEY CHECK (id > 17));";

  @TempDir private Path directory;

  /// Runs the suggested commands, and returns the output of the last one.
  private String runSample(String schema) throws Exception {
    try (var node = new InProcessNode(directory, schema)) {
      String output = "";
      for (String command :
          SampleStatement.writeAndRead("", node.client(), node.client(), true, false)
              .split(" && ")) {
        var cli = new Cli();
        assertThat(cli.execute(ShellWords.split(command).toArray(String[]::new)))
            .as(command)
            .isZero();
        output = cli.out();
      }
      return output;
    }
  }

  @Test
  void writesToASimpleTableOfTheUserAndNotToABuiltInOne() throws Exception {
    String notes = "CREATE TABLE \"my notes\" (id INTEGER NOT NULL PRIMARY KEY, text TEXT);";

    assertThat(runSample(TABLE_WITH_CHECK + notes)).isEqualTo("1|1\n");
  }

  @Test
  void showsTheSchemaIfNoTableAcceptsArbitraryValues() throws Exception {
    assertThat(runSample(TABLE_WITH_CHECK)).contains("CHECK (id > 17)");
  }
}
