package dev.verdigris.cli.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.cli.nodes.Polling;
import dev.verdigris.cli.output.Terminal;
import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.LiveEvent.Change;
import dev.verdigris.client.LiveEvent.Complete;
import dev.verdigris.client.LiveEvent.Kind;
import dev.verdigris.client.LiveEvent.Row;
import dev.verdigris.client.LiveEvent.Start;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LiveTableTest {
  private static final String UP_4 = "\u001b[4A";

  private final StringWriter terminal = new StringWriter();
  private volatile Terminal.Size size = new Terminal.Size(5, 40);
  private @Nullable Thread drawing;

  private LiveTable start(@Nullable OrderedRowReader ordered) {
    var table = new LiveTable(new PrintWriter(terminal), () -> size, ordered);
    drawing = Thread.ofPlatform().start(table);
    return table;
  }

  @AfterEach
  void stopDrawing() throws InterruptedException {
    if (drawing != null) {
      drawing.interrupt();
      drawing.join();
    }
  }

  private void awaitOutput(String expected) throws InterruptedException {
    assertThat(
            Polling.until(
                () -> terminal.toString().contains(expected),
                Duration.ofMillis(5),
                Duration.ofSeconds(60)))
        .as(terminal.toString())
        .isTrue();
  }

  private static void apply(LiveTable table, LiveEvent... events) {
    List.of(events).forEach(table::apply);
  }

  @Test
  void redrawsInPlaceAndShowsOnlyRowsThatFit() throws InterruptedException {
    LiveTable table = start(null);
    awaitOutput("waiting for rows\n");
    apply(
        table,
        new Start(List.of("n", "text")),
        new Row(1, Arrays.asList(1L, "a\nb\u001b[2J")),
        new Row(2, Arrays.asList(20L, null)),
        new Complete(0));
    awaitOutput("n   text\n1   a\u00b7b\u00b7[2J\n20\n2 rows at ");
    apply(table, new Change(Kind.INSERT, 3, List.of(3L, "x".repeat(100)), 1));
    awaitOutput(UP_4);
    awaitOutput(", 2 shown\n");
    apply(table, new Change(Kind.DELETE, 1, List.of(1L, "a"), 2));
    awaitOutput("\n3   " + "x".repeat(35) + "\u2026\n2 rows at ");
    table.onDisconnect("closed");
    awaitOutput("\u2026\nnot connected: closed\n");
    int before = terminal.toString().lastIndexOf("not connected");
    table.onReconnect();
    assertThat(
            Polling.until(
                () -> terminal.toString().indexOf("2 rows at ", before) > 0,
                Duration.ofMillis(5),
                Duration.ofSeconds(60)))
        .isTrue();
  }

  @Test
  void redrawsAfterTerminalResize() throws InterruptedException {
    LiveTable table = start(null);
    apply(table, new Start(List.of("n")), new Row(1, List.of("x".repeat(30))), new Complete(0));
    awaitOutput("x".repeat(30) + "\n1 row at ");
    size = new Terminal.Size(5, 20);
    table.onResize();
    awaitOutput("\n" + "x".repeat(19) + "\u2026\n1 row at ");
  }

  @Test
  void keepsQueryOrderAfterChange() throws InterruptedException {
    List<List<@Nullable Object>> before = List.of(List.of("b"), List.of("c"));
    List<List<@Nullable Object>> after = List.of(List.of("a"), List.of("b"));
    var database = new AtomicReference<>(before);
    LiveTable table = start(count -> Objects.requireNonNull(database.get()).subList(0, count));
    apply(
        table,
        new Start(List.of("n")),
        new Row(1, List.of("c")),
        new Row(2, List.of("b")),
        new Complete(0));
    awaitOutput("n\nb\nc\n2 rows at ");
    database.set(after);
    apply(table, new Change(Kind.INSERT, 3, List.of("a"), 1));
    awaitOutput("n\na\nb\n3 rows at ");
  }
}
