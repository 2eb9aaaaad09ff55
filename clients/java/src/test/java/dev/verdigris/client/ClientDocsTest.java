package dev.verdigris.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.json.JsonFactory;

/// Compiles and runs the examples of `docs/guides/java-client.md`, changing only the address.
@Timeout(120)
class ClientDocsTest {
  private static final Path PAGE = Path.of("../..", "docs/guides/java-client.md");
  private static final Pattern EXAMPLE = Pattern.compile("(?s)```java\n(.*?)```");
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
  private static final String ID = "corro-query-id: a";
  private static final String ROWS =
      """
      {"columns":["name","host"]}
      {"row":[1,["web","host-1"]]}
      {"eoq":{"time":0.1,"change_id":7}}
      {"change":["insert",2,["api","host-2"],8]}
      """;

  @TempDir private Path classes;
  private ScriptedNode node;

  @BeforeEach
  void listen() throws IOException {
    node = new ScriptedNode();
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  @Test
  void writeAndReadExamplePrintsTheRow() throws Exception {
    node.sendsAndFinishes("{\"results\":[{\"rows_affected\":1}],\"time\":0.1,\"version\":1}")
        .sendsAndFinishes("{\"row\":[1,[\"web\",80]]}\n{\"eoq\":{\"time\":0.1}}\n");
    assertThat(run(0)).contains("[web, 80]");
  }

  @Test
  void querySubscriptionExamplePrintsEachResult() throws Exception {
    node.sendsAndStaysOpen(ROWS, ID);
    assertThat(runUntil(1, 2)).containsExactly("[[web, host-1]]", "[[web, host-1], [api, host-2]]");
  }

  @Test
  void resumeExampleContinuesFromTheSavedPosition() throws Exception {
    node.sendsAndStaysOpen(ROWS, ID)
        .sendsAndStaysOpen("{\"change\":[\"delete\",1,[\"web\",\"host-1\"],9]}\n", ID);
    assertThat(run(2))
        .last()
        .asString()
        .isEqualTo("run 2: Change[kind=DELETE, rowId=1, values=[web, host-1], changeId=9]");
  }

  @Test
  void tableSubscriptionExamplePrintsChangedKeys() throws Exception {
    node.sendsAndStaysOpen(
        "{\"notify\":[\"update\",[\"web\"]]}\n{\"notify\":[\"delete\",[\"api\"]]}\n");
    assertThat(runUntil(3, 3))
        .containsExactly("read the table now", "read the row [web]", "forget the row [api]");
  }

  @Test
  @Tag("long")
  void clientRunsWithJacksonAlone() throws Exception {
    compile(source(1));
    node.sendsAndStaysOpen(ROWS, ID);
    Process program =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                String.join(
                    File.pathSeparator,
                    classes.toString(),
                    locationOf(VerdigrisClient.class),
                    locationOf(JsonFactory.class)),
                "Example")
            .redirectErrorStream(true)
            .start();
    try (BufferedReader printed = program.inputReader()) {
      assertThat(printed.readLine()).isEqualTo("[[web, host-1]]");
      assertThat(printed.readLine()).isEqualTo("[[web, host-1], [api, host-2]]");
    } finally {
      program.destroyForcibly().waitFor();
    }
  }

  private static String locationOf(Class<?> type) throws Exception {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
  }

  @Test
  void documentedDependencyMatchesThePom() throws IOException {
    String built = Files.readString(Path.of("pom.xml")).replaceAll("\\s+", "");
    String page = Files.readString(PAGE).replaceAll("\\s+", "");
    Matcher version = Pattern.compile("<version>.*?</version>").matcher(built);
    assertThat(version.find()).isTrue();
    assertThat(page)
        .contains(
            "<dependency><groupId>dev.verdigris</groupId>"
                + "<artifactId>verdigris-client</artifactId>"
                + version.group()
                + "</dependency>");
    assertThat(page)
        .contains(
            "implementation(\"dev.verdigris:verdigris-client:"
                + version.group().replaceAll("<.*?>", "")
                + "\")");
  }

  private List<String> run(int example) throws Exception {
    return runUntil(example, Integer.MAX_VALUE);
  }

  /// Runs an example until it ends or has printed `lines` lines.
  private List<String> runUntil(int example, int lines) throws Exception {
    var printed = new ByteArrayOutputStream();
    PrintStream before = System.out;
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      Runnable program = compile(source(example));
      Thread running = Thread.ofVirtual().start(program);
      while (!running.join(POLL_INTERVAL) && lines(printed).size() < lines) {
        // Keep waiting for output.
      }
      running.interrupt();
      running.join();
    } finally {
      System.setOut(before);
    }
    return lines(printed);
  }

  private static List<String> lines(ByteArrayOutputStream printed) {
    return printed.toString(StandardCharsets.UTF_8).lines().toList();
  }

  private String source(int example) throws IOException {
    String page = Files.readString(PAGE);
    List<String> examples =
        EXAMPLE.matcher(page).results().map((MatchResult found) -> found.group(1)).toList();
    assertThat(examples).as("every example has a test").hasSize(4);
    return examples.get(example).replace("http://127.0.0.1:8080", node.uri().toString());
  }

  private Runnable compile(String source) throws Exception {
    Path file = Files.writeString(classes.resolve("Example.java"), source);
    var errors = new ByteArrayOutputStream();
    String[] arguments = {
      "-proc:none",
      "-Xlint:all,-path",
      "-Werror",
      "-cp",
      System.getProperty("java.class.path"),
      file.toString()
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments))
        .as(errors::toString)
        .isZero();
    var loader = new URLClassLoader(new URL[] {classes.toUri().toURL()});
    Class<?> program = loader.loadClass("Example");
    var main = program.getDeclaredMethod("main", String[].class);
    main.setAccessible(true);
    return () -> {
      try {
        main.invoke(null, (Object) new String[0]);
      } catch (ReflectiveOperationException failure) {
        throw new LinkageError(String.valueOf(failure.getCause()), failure);
      }
    };
  }
}
