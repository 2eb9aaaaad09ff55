package dev.verdigris.cli.prompt;

import dev.verdigris.cli.sql.Format;
import dev.verdigris.cli.sql.TerminalText;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.VerdigrisClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReader.Option;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.Terminal.Signal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;

/// The interactive SQL prompt. It reads entries and prints their results until the user quits.
/// After an error, it prints the message and continues.
public final class Prompt {
  private static final Size FALLBACK_SIZE = Size.of(80, 24);

  private final VerdigrisClient api;
  private final SchemaNames names;
  private final EntryExecutor executor;

  /// @param timeout the timeout for each statement; null for the node's default
  /// @param format the initial output format
  public Prompt(VerdigrisClient api, @Nullable Duration timeout, Format format) {
    this.api = api;
    names = new SchemaNames(api);
    executor = new EntryExecutor(api, names, timeout, format);
  }

  /// @param environment the environment variables, which determine the history file
  /// @throws ClientException if the node is unreachable at startup
  public void run(Map<String, String> environment) throws IOException {
    names.read();
    try (Terminal terminal =
        TerminalBuilder.builder()
            .system(true)
            .dumb(true)
            .nativeSignals(true)
            .encoding(StandardCharsets.UTF_8)
            .graphemeCluster(false) // probing for support discards type-ahead input
            .build()) {
      if (terminal.getSize().getColumns() == 0) {
        terminal.setSize(FALLBACK_SIZE); // for example, when run by another program
      }
      run(terminal, history(environment, terminal.writer()));
    }
  }

  private static @Nullable Path history(Map<String, String> environment, PrintWriter out) {
    try {
      return HistoryFile.locate(environment);
    } catch (IOException | UnsupportedOperationException failure) {
      out.println("Cannot save the command history: " + failure);
      return null;
    }
  }

  void run(Terminal terminal, @Nullable Path history) {
    PrintWriter out = terminal.writer();
    String node =
        TerminalText.visible(
            api.node().getScheme().equals("http")
                ? api.node().getAuthority()
                : api.node().toString());
    out.println(
        "Connected to "
            + node
            + ". End SQL with a semicolon. Enter .help for help or .quit to exit.");
    LineReader lineReader = lineReader(terminal, history);
    while (true) {
      try {
        String entry = lineReader.readLine(node.replace("%", "%%") + "> ");
        if (DotCommand.isQuit(entry)) {
          return;
        }
        execute(entry, terminal);
      } catch (UserInterruptException _) {
        // Ctrl-C discards the line.
      } catch (EndOfFileException _) {
        return;
      }
    }
  }

  private LineReader lineReader(Terminal terminal, @Nullable Path history) {
    LineReaderBuilder builder =
        LineReaderBuilder.builder()
            .terminal(terminal)
            .appName("verdigris")
            .parser(Entry::parse)
            .completer(new Completion(names))
            .variable(LineReader.SECONDARY_PROMPT_PATTERN, "%P ...> ")
            .variable(LineReader.BELL_STYLE, "none")
            // Treat `!` as SQL rather than as history expansion.
            .option(Option.DISABLE_EVENT_EXPANSION, true)
            .option(Option.CASE_INSENSITIVE, true)
            .option(Option.COMPLETE_MATCHER_TYPO, false);
    if (history != null) {
      builder.variable(LineReader.HISTORY_FILE, history);
    }
    return builder.build();
  }

  private void execute(String entry, Terminal terminal) {
    PrintWriter out = terminal.writer();
    var request = Request.start(out, writer -> executor.execute(entry, writer));
    var previousHandler = terminal.handle(Signal.INT, _ -> request.abandon());
    try {
      if (!request.await()) {
        out.println(
            EntryExecutor.hasWrites(entry)
                ? "\nStopped waiting. The node may still commit the transaction."
                : "\nStopped.");
      }
    } catch (ClientException problem) {
      out.println("Error: " + TerminalText.visible(String.valueOf(problem.getMessage())));
    } finally {
      terminal.handle(Signal.INT, previousHandler);
      out.flush();
    }
  }
}
