package dev.verdigris.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.cli.Cli;
import dev.verdigris.cli.InProcessNode;
import dev.verdigris.discovery.consulapi.kv.KvStore;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KvCommandTest {
  private static final String SCHEMA = "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY);";

  private static InProcessNode node;
  private static Path home;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    home = directory;
    node = new InProcessNode(directory, SCHEMA);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void putsListsAndDeletesKeys() {
    run(0, "put /a_/one blue", "");
    run(0, "put a_/ü -", "two\nlines");
    run(0, "put ab/other x", "");

    assertThat(run(0, "get a_/ü", "")).isEqualTo("two\nlines\n");
    assertThat(run(0, "list a_", "")).isEqualTo("a_/one\na_/ü\n");
    assertThat(run(0, "delete a_", "")).isEqualTo("deleted 0 keys\n");
    assertThat(run(0, "delete --recurse a_", "")).isEqualTo("deleted 2 keys\n");
    assertThat(run(1, "get a_/one", "")).contains("does not exist");
    assertThat(run(2, "delete --recurse ", "")).contains("The key is empty");
    assertThat(run(0, "delete ab/other", "")).isEqualTo("deleted 1 key\n");
  }

  @Test
  void exportReproducesAnImportOfConsulsFormat() {
    String export =
        """
        [
        \t{
        \t\t"key": "x/",
        \t\t"flags": 0,
        \t\t"value": ""
        \t},
        \t{
        \t\t"key": "x/binary",
        \t\t"flags": 18446744073709551615,
        \t\t"value": "AP8="
        \t}
        ]
        """;

    assertThat(run(0, "import -", export)).isEqualTo("imported 2 keys\n");
    assertThat(run(0, "export x/", "")).isEqualTo(export);
    run(0, "import --prefix copy -", export);
    assertThat(run(1, "get copy/x/binary", "")).contains("--base64");
    assertThat(run(0, "get --base64 copy/x/binary", "")).isEqualTo("AP8=\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"key": "d/2", "val                        | invalid JSON
          {"key": "d/2", "value": "plain!!!"}]       | entry 2: the value must be
          {"key": "d/2", "value": "AP8"}]            | entry 2: the value must be
          {"key": "d/2", "value": 1234}]             | entry 2: the value must be
          {"key": "d/2", "valeu": ""}]               | entry 2: expected an object
          {"key": "d/2", "value": "", "flags": -1}]  | entry 2: the flags must be
          {"key": "", "value": ""}]                  | entry 2: the key is empty
          {"key": "d/1", "value": ""}]               | is repeated
          """)
  void damagedImportChangesNothing(String end, String message) {
    assertThat(run(1, "import -", "[{\"key\": \"d/1\", \"value\": \"\"}, " + end))
        .contains(message);
    assertThat(run(0, "export d/", "")).isEqualTo("[]\n");
  }

  @Test
  void limitsOfTheConsulApiApply() {
    String tooMany =
        IntStream.rangeClosed(0, KvStore.KEYS_MAX)
            .mapToObj(i -> "{\"key\":\"l" + i + "\",\"value\":null}")
            .collect(Collectors.joining(",", "[", "]"));

    assertThat(run(1, "import -", tooMany)).contains("limit of 100000 keys");
    assertThat(run(1, "put large -", "x".repeat(KvStore.VALUE_BYTES_MAX + 1))).contains("512 KiB");
    assertThat(run(0, "list l", "")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"-h db -p 1", "-Xmx1g", "-cp lib", "-Version", "--port=1", "---\na: 1"})
  void putStoresAValueThatStartsWithAHyphen(String value) {
    assertThat(new Cli().execute(node.arguments("kv", "put", "h", value, "--flags", "7"))).isZero();
    assertThat(run(0, "get h", "")).isEqualTo(value + "\n");
    assertThat(run(0, "export h", "")).contains("\"flags\": 7");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-h", "--help", "--version", "--base64", "--flags=1"})
  void valueThatIsAnOptionNeedsTheSeparator(String value) {
    assertThat(run(2, "put option " + value, "")).contains("`--`");
    run(0, "put option -- " + value, "");
    assertThat(run(0, "get option", "")).isEqualTo(value + "\n");
  }

  @Test
  void onlyAFolderKeyNeedsNoValue() {
    run(0, "put f/typed/", "");
    run(0, "import -", "[{\"key\": \"f/imported/\"}]");
    assertThat(run(2, "put f/file", "")).contains("The value is missing");
    run(2, "put f/typo --base46 AP8=", "");
    assertThat(run(0, "list f/", "")).isEqualTo("f/imported/\nf/typed/\n");
  }

  @Test
  void recoverBringsBackTheLastValuesAndKeepsNewerKeys() {
    run(0, "put r/", "");
    run(0, "put r/binary --flags 9 --base64 AP8=", "");
    run(0, "put r/newer new", "");
    String expected = run(0, "export r/", "");
    run(0, "put r/newer old", "");
    run(0, "delete --recurse r/", "");
    run(0, "delete r/binary", "");
    run(0, "put r/newer new", "");

    assertThat(run(0, "list --deleted r/", "")).contains("Z  r/binary").doesNotContain("newer");
    assertThat(run(1, "recover r", "")).contains("--recurse");
    run(1, "recover --recurse r/ --since 2999-01-01", "");
    assertThat(run(0, "recover --recurse r/ --dry-run", "")).endsWith("would recover 2 keys\n");
    assertThat(run(0, "recover --recurse r/ --since 1h", "")).endsWith("recovered 2 keys\n");
    assertThat(run(0, "export r/", "")).isEqualTo(expected);
  }

  @Test
  void dryRunListsSeparateDeletionsAndFailsLikeTheRecovery() {
    List.of("s/intended", "s/mistake").forEach(key -> run(0, "put " + key + " x", ""));
    run(0, "delete --recurse s/", "");
    try (Connection file = Connection.open(home.resolve("state.db"), OpenMode.READ_WRITE)) {
      file.exec(
          "PRAGMA busy_timeout = 30000; UPDATE __vg_deleted_keys SET deleted_at = deleted_at - 67"
              + " WHERE key = 's/intended'");
    }

    String refusal = run(1, "recover --recurse s/", "");
    assertThat(run(1, "recover --recurse s/ --dry-run", ""))
        .contains("s/intended", "s/mistake")
        .doesNotContain("would recover")
        .endsWith(refusal);

    String offered = refusal.replaceFirst("(?s).*add (--since \\S+) for the 1 key .*", "$1");
    run(0, "recover --recurse s/ --dry-run " + offered, "");
    run(0, "recover --recurse s/ " + offered, "");
    assertThat(run(0, "list s/", "")).isEqualTo("s/mistake\n");
  }

  @Test
  void historyListsARecoveryButNotItsDryRun() {
    run(0, "put h/key x", "");
    run(0, "delete h/key", "");
    run(0, "recover --recurse h/ --dry-run", "");
    run(0, "recover --recurse h/", "");

    var all = new Cli();
    assertThat(all.execute(node.arguments("service", "history", "--requests"))).isZero();
    assertThat(all.out()).containsOnlyOnce("from admin-socket recovered h/*: 1 key");
    var ofService = new Cli();
    assertThat(ofService.execute(node.arguments("service", "history", "web"))).isZero();
    assertThat(ofService.out()).doesNotContain("recovered");
  }

  @Test
  void recoverFromABackupWritesOnlyTheMissingKeysOfThePrefix() {
    List.of("b'/gone", "b'/kept", "b/other").forEach(key -> run(0, "put " + key + " old", ""));
    String backup = home.resolve("backup.db").toString();
    assertThat(new Cli().execute("backup", "--db-path", home + "/state.db", backup)).isZero();
    run(0, "delete --recurse b", "");
    run(0, "put b'/kept new", "");

    assertThat(run(0, "recover --recurse b'/ --from " + backup, "")).isEqualTo("recovered 1 key\n");
    assertThat(run(0, "list b", "")).isEqualTo("b'/gone\nb'/kept\n");
    assertThat(run(0, "get b'/kept", "")).isEqualTo("new\n");
    assertThat(run(0, "recover --recurse / --from " + backup, "")).isEqualTo("recovered 1 key\n");
  }

  @Test
  void recoveryOfADeletionAboveTheSizeLimitWarnsThatKeysMayBeMissing(@TempDir Path directory)
      throws Exception {
    try (var full = new InProcessNode(directory, SCHEMA)) {
      for (int i = 0; i < 64; i++) {
        run(full, 0, "put large/" + i + " -", "x".repeat(512 << 10));
      }
      run(full, 0, "delete --recurse large/", "");

      assertThat(run(full, 0, "recover --recurse large/ --dry-run", "")).contains("--from BACKUP");
      assertThat(run(full, 0, "recover --recurse large/", ""))
          .contains("recovered 64 keys", "--from BACKUP");
    }
  }

  @Test
  void deletionAfterAVacuumCanBeRecovered() {
    run(0, "put vacuumed x", "");
    assertThat(new Cli().execute(node.arguments("db", "vacuum"))).isZero();
    run(0, "delete vacuumed", "");
    run(0, "recover vacuumed", "");
  }

  @Test
  void eraseRejectsAKeyThatIsNotDeleted() {
    run(0, "put e/live x", "");

    assertThat(run(1, "erase e/live", "")).contains("exists; delete it first");
    assertThat(run(1, "erase e/typo", "")).contains("check its name");
    run(2, "erase /", "");
    assertThat(run(0, "get e/live", "")).isEqualTo("x\n");
  }

  @Test
  void erasedValueCannotBeRecoveredAndIsInNoFileAfterAVacuum() throws IOException {
    run(0, "put leaked -", "hunter2 ".repeat(2000));
    run(0, "delete leaked", "");

    assertThat(run(0, "erase /leaked", "")).contains("erased leaked", "db vacuum");
    run(1, "recover leaked", "");
    assertThat(new Cli().execute(node.arguments("db", "vacuum"))).isZero();

    try (Stream<Path> files = Files.walk(home)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1).contains("hunter2"))
            .as(file.toString())
            .isFalse();
      }
    }
  }

  private static String run(int exitCode, String line, String input) {
    return run(node, exitCode, line, input);
  }

  private static String run(InProcessNode target, int exitCode, String line, String input) {
    var cli = new Cli();
    int result =
        cli.executeWithInput(
            input.getBytes(StandardCharsets.UTF_8),
            target.arguments(("kv " + line).split(" ", -1)));
    assertThat(result).as(cli.err()).isEqualTo(exitCode);
    return cli.out() + cli.err();
  }
}
