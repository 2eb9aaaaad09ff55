package dev.verdigris.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.admin.JsonFields;
import dev.verdigris.client.Statement;
import dev.verdigris.json.JsonTrees;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the commands with which an operator inspects a running node.
class InspectionCommandsTest {
  private static InProcessNode node;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = new InProcessNode(directory, "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY);");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static String run(String line) {
    var cli = new Cli();
    assertThat(cli.execute(node.arguments(line.split(" ")))).as(cli.err()).isZero();
    return cli.out();
  }

  private static List<? extends Map<?, ?>> objects(String json) {
    return JsonFields.objects(JsonTrees.parseFirst(json.getBytes(UTF_8)));
  }

  @Test
  void canceledStatementIsRolledBackAndItsClientGetsTheReason() {
    // The leading space keeps the write off the event loop, where it would be listed briefly.
    String endless =
        " INSERT INTO t WITH RECURSIVE c(x) AS (SELECT 100 UNION ALL SELECT x + 1 FROM c)"
            + " SELECT x FROM c WHERE x = 100";
    var write =
        CompletableFuture.runAsync(
            () -> node.client().transact(List.of(Statement.of(endless)), Duration.ofMinutes(1)),
            Thread::startVirtualThread);
    Map<?, ?> listed =
        await()
            .atMost(Duration.ofMinutes(1))
            .until(
                () ->
                    objects(run("statements list --json")).stream()
                        .filter(each -> "writing".equals(each.get("state")))
                        .filter(each -> String.valueOf(each.get("sql")).contains("RECURSIVE"))
                        .findAny()
                        .orElse(null),
                Objects::nonNull);
    Object id = listed.get("id");

    assertThat(run("statements list")).containsPattern(id + " .*writing .*INSERT INTO t");
    assertThat(run("statements cancel " + id)).contains("Canceled statement " + id);
    assertThat(write)
        .failsWithin(1, TimeUnit.MINUTES)
        .withThrowableOfType(ExecutionException.class)
        .withMessageContaining("interrupted: the statement was canceled by an administrator");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> run("statements list").equals("No statements are running.\n"));
    var rows = new Cli();
    rows.execute(node.arguments("query", "SELECT count(*) FROM t WHERE id = 100"));
    assertThat(rows.out()).isEqualTo("0\n");
  }

  @Test
  void explainShowsTheCheckThatKeepsAnInstanceOut() {
    run("service register --name web --id ok --address 127.0.0.1 --port 80");
    run("service register --name web --id new --address 127.0.0.1 --port 81 --ttl 1h");

    // The catalog follows the database asynchronously.
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThat(run("service explain web"))
                .contains("ok on a (127.0.0.1:80) is returned: ")
                .contains("new on a (127.0.0.1:81) is left out: ")
                .containsPattern("a .*check service:new .*critical"));
    assertThat(objects(run("service explain web --json")))
        .map(each -> each.get("id") + "=" + each.get("returned"))
        .containsExactlyInAnyOrder("ok=true", "new=false");
  }

  @Test
  void membersPrintsOneLinePerHost() {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThat(run("members"))
                .hasLineCount(3)
                .containsPattern("\na +127.0.0.1:\\d+ +alive +20\\S+Z .* member +self\n"));
  }

  @ParameterizedTest
  @CsvSource({
    "A, 1",
    "127.0, 1",
    "b, 0",
    "'--state down,alive', 1",
    "--state down, 0",
    "--problems, 0",
    "--role member, 1",
    "--role signer, 0",
    "--release 0.1.0, 0"
  })
  void membersAppliesAFilter(String filter, int count) {
    assertThat(objects(run("members --json " + filter))).hasSize(count);
  }

  @Test
  void listIsJsonInAPipeAndATableOnRequest() {
    assertThat(run("cluster lag")).startsWith("{").isEqualTo(run("cluster lag --json"));
    assertThat(run("cluster lag --table")).containsPattern("\\(this node\\) +- +0 ");
    assertThat(run("sync lag --table")).containsPattern("\\(total\\) +- +0 ");
    assertThat(run("db conflicts")).isEqualTo("[]\n");
  }

  @Test
  void digestChangesWithTheRows() {
    String before = run("db digest");
    node.client().transact(List.of(Statement.of("INSERT INTO t VALUES (1)")), null);

    assertThat(run("db digest")).contains("row_count", "clocks").isNotEqualTo(before);
  }

  @Test
  void schemaShowsTheDefinitionAndOriginOfATable() {
    assertThat(run("db schema --sql")).containsPattern("CREATE TABLE \"?t\"? ?\\(");
    assertThat(run("db schema")).contains("\"origins\"", "schema.sql");
  }

  @Test
  void doctorReportsAnUnreadableConfigurationAsJson(@TempDir Path directory) {
    String file = directory.resolve("missing.toml").toString();
    var cli = new Cli();

    assertThat(cli.execute(node.arguments("doctor", "--json", "--config", file))).isNotZero();
    assertThat(objects(cli.out()))
        .map(each -> each.get("level") + ": " + each.get("problem") + ": " + each.get("fix"))
        .anySatisfy(each -> assertThat(each).startsWith("fault: ").contains(file, "config check"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          statements cancel 999999999             | 1 | no statement has the ID 999999999
          service explain nothing                 | 1 | no instance of the service nothing
          service deregister --node nowhere --all | 1 | nowhere
          cluster set-id 65536                    | 1 | between 0 and 65535
          cluster remove nobody                   | 1 | nobody
          query --watch --timer VALUES(1)         | 2 | --watch cannot be combined with --timer
          query --watch --format csv VALUES(1)    | 2 | --watch cannot be combined with --format
          query --watch VALUES(1);VALUES(2)       | 2 | exactly one query, not 2
          query --watch VALUES(missing)           | 1 | missing
          """)
  void invalidRequestFailsWithItsCause(String line, int exitCode, String message) {
    var cli = new Cli();

    assertThat(cli.execute(node.arguments(line.split(" ")))).as(cli.err()).isEqualTo(exitCode);
    assertThat(cli.err()).contains(message);
    assertThat(cli.out()).isEmpty();
  }
}
