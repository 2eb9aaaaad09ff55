package dev.verdigris.cli.query;

import dev.verdigris.cli.output.Terminal;
import dev.verdigris.cli.sql.CellText;
import dev.verdigris.cli.sql.TableLayout;
import dev.verdigris.cli.sql.TerminalText;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.LiveRows;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Displays the result of a live query in a terminal and redraws it in place.
///
/// Events arrive on one thread and another thread draws, so events that arrive during a redraw are
/// combined into the next one. Nothing else may write to the terminal meanwhile. The last table
/// stays on the screen.
final class LiveTable implements Runnable {
  /// The minimum time between redraws, which keeps the table readable.
  private static final Duration PAUSE_MIN = Duration.ofMillis(50);

  /// The pause after a query, as a multiple of its duration. This limits the load that a slow query
  /// puts on the node.
  private static final int PAUSE_PER_QUERY_TIME = 4;

  private static final Duration PAUSE_MAX = Duration.ofSeconds(10);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

  /// Lines that do not show rows: the header, the status line and the cursor line.
  private static final int OTHER_LINES = 3;

  private static final String NO_WRAPPING = "\u001b[?7l";
  private static final String WRAPPING = "\u001b[?7h";
  private static final String CLEAR_BELOW = "\r\u001b[J";

  private final PrintWriter out;
  private final Supplier<Terminal.Size> terminal;
  private final @Nullable OrderedRowReader ordered;
  private final LiveRows rows = new LiveRows();
  private String state = "waiting for rows";
  private @Nullable String error;
  private boolean changed = true;
  private List<List<@Nullable Object>> shown = List.of();
  private List<String> drawn = List.of();

  /// @param ordered reads the rows in query order; null if the query is unordered
  LiveTable(PrintWriter out, Supplier<Terminal.Size> terminal, @Nullable OrderedRowReader ordered) {
    this.out = out;
    this.terminal = terminal;
    this.ordered = ordered;
  }

  synchronized void apply(LiveEvent event) {
    rows.take(event);
    if (rows.isComplete()) {
      int count = rows.rows().size();
      state =
          count
              + (count == 1 ? " row" : " rows")
              + " at "
              + LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS);
      error = null;
      changed = true;
      notifyAll();
    }
  }

  synchronized void onDisconnect(String reason) {
    error = "not connected: " + reason;
    changed = true;
    notifyAll();
  }

  synchronized void onReconnect() {
    error = null;
    changed = true;
    notifyAll();
  }

  /// Requests a redraw because the terminal size changed.
  synchronized void onResize() {
    changed = true;
    notifyAll();
  }

  /// Redraws after every change until the thread is interrupted.
  @Override
  public void run() {
    try {
      while (true) {
        awaitChange();
        Thread.sleep(draw());
      }
    } catch (InterruptedException _) {
      draw();
    }
  }

  private synchronized void awaitChange() throws InterruptedException {
    while (!changed) {
      wait();
    }
    changed = false;
  }

  /// @return how long to wait before the next redraw
  private Duration draw() {
    Terminal.Size size = terminal.get();
    int rowsMax = Math.max(1, size.lines() - OTHER_LINES);
    Duration pause = readRows(rowsMax);
    List<String> lines = lines(size, rowsMax);
    var drawing = new StringBuilder();
    int up = drawn.stream().mapToInt(line -> height(line, size.columns())).sum();
    if (up > 0) {
      drawing.append("\u001b[").append(up).append('A');
    }
    drawing.append(CLEAR_BELOW).append(NO_WRAPPING);
    lines.forEach(line -> drawing.append(line).append('\n'));
    out.print(drawing.append(WRAPPING));
    out.flush();
    drawn = lines;
    return pause;
  }

  /// Returns how many screen lines `line` occupies, which exceeds one if the terminal has become
  /// narrower.
  private static int height(String line, int columns) {
    return Math.max(1, Math.ceilDiv(TerminalText.width(line), columns));
  }

  /// Refreshes the displayed rows. If the query fails, the previous rows remain and it is retried.
  private Duration readRows(int count) {
    synchronized (this) {
      if (!rows.isComplete()) {
        return PAUSE_MIN;
      }
      if (ordered == null) {
        shown = rows.rows().stream().limit(count).toList();
        return PAUSE_MIN;
      }
    }
    long start = System.nanoTime();
    try {
      List<List<@Nullable Object>> read = ordered.read(count);
      synchronized (this) {
        shown = read;
        error = null;
      }
    } catch (ClientException failure) {
      onDisconnect(String.valueOf(failure.getMessage()));
      return PAUSE_AFTER_FAILURE;
    }
    Duration pause = Duration.ofNanos((System.nanoTime() - start) * PAUSE_PER_QUERY_TIME);
    return pause.compareTo(PAUSE_MIN) < 0
        ? PAUSE_MIN
        : pause.compareTo(PAUSE_MAX) > 0 ? PAUSE_MAX : pause;
  }

  private synchronized List<String> lines(Terminal.Size size, int rowsMax) {
    var lines = new ArrayList<String>();
    String statusLine = error == null ? state : error;
    if (rows.isComplete()) {
      var table = new ArrayList<List<String>>();
      table.add(rows.columns().stream().map(TerminalText::visible).toList());
      shown.forEach(row -> table.add(cells(row)));
      TableLayout layout = TableLayout.of(table, size.columns());
      lines.addAll(layout.lines());
      if (rows.rows().size() > rowsMax) {
        statusLine += ", " + shown.size() + " shown";
      }
      if (layout.shownColumns() < rows.columns().size()) {
        statusLine += ", " + layout.shownColumns() + " of " + rows.columns().size() + " columns";
      }
    }
    lines.add(TerminalText.truncate(TerminalText.visible(statusLine), size.columns()));
    return lines;
  }

  private static List<String> cells(List<@Nullable Object> row) {
    var cells = new ArrayList<String>();
    for (Object value : row) {
      var text = new StringBuilder();
      CellText.append(text, value);
      cells.add(TerminalText.visible(text));
    }
    return cells;
  }
}
