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

/// Talks to somebody at a terminal: SQL in, answers out, until they leave. Errors are told, and the
/// next line is read.
public final class Prompt {
  private static final Size SIZE_UNKNOWN = Size.of(80, 24);

  private final VerdigrisClient api;
  private final Names names;
  private final Answers answers;

  /// @param timeout for each statement; null for the node's own
  /// @param format how rows are printed until somebody chooses another
  public Prompt(VerdigrisClient api, @Nullable Duration timeout, Format format) {
    this.api = api;
    names = new Names(api);
    answers = new Answers(api, names, timeout, format);
  }

  /// @param environment says where the history is kept
  /// @throws ClientException if the node does not answer at the start
  public void run(Map<String, String> environment) throws IOException {
    names.read();
    try (Terminal terminal =
        TerminalBuilder.builder()
            .system(true)
            .dumb(true)
            .nativeSignals(true)
            .encoding(StandardCharsets.UTF_8)
            .graphemeCluster(false) // asking for it loses what was typed ahead
            .build()) {
      if (terminal.getSize().getColumns() == 0) {
        terminal.setSize(SIZE_UNKNOWN); // as when a program runs this one
      }
      run(terminal, history(environment, terminal.writer()));
    }
  }

  private static @Nullable Path history(Map<String, String> environment, PrintWriter out) {
    try {
      return HistoryFile.in(environment);
    } catch (IOException | UnsupportedOperationException failure) {
      out.println("What you enter is not kept for the next time: " + failure);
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
        "You talk to the node at "
            + node
            + ". SQL ends with a semicolon; .help tells"
            + " more, .quit leaves.");
    LineReader lines = lines(terminal, history);
    while (true) {
      try {
        String entry = lines.readLine(node.replace("%", "%%") + "> ");
        if (Command.isQuit(entry)) {
          return;
        }
        answer(entry, terminal);
      } catch (UserInterruptException _) {
        // The line is dropped.
      } catch (EndOfFileException _) {
        return;
      }
    }
  }

  private LineReader lines(Terminal terminal, @Nullable Path history) {
    LineReaderBuilder builder =
        LineReaderBuilder.builder()
            .terminal(terminal)
            .appName("verdigris")
            .parser(Entry::parse)
            .completer(new Completion(names))
            .variable(LineReader.SECONDARY_PROMPT_PATTERN, "%P ...> ")
            .variable(LineReader.BELL_STYLE, "none")
            // A `!` is SQL, and not a line from before.
            .option(Option.DISABLE_EVENT_EXPANSION, true)
            .option(Option.CASE_INSENSITIVE, true)
            .option(Option.COMPLETE_MATCHER_TYPO, false);
    if (history != null) {
      builder.variable(LineReader.HISTORY_FILE, history);
    }
    return builder.build();
  }

  private void answer(String entry, Terminal terminal) {
    PrintWriter out = terminal.writer();
    var request = Request.start(out, to -> answers.answer(entry, to));
    var before = terminal.handle(Signal.INT, _ -> request.giveUp());
    try {
      if (!request.await()) {
        out.println(
            Answers.changes(entry)
                ? "\nNo longer waiting: the node may make the" + " change all the same."
                : "\nStopped.");
      }
    } catch (ClientException problem) {
      out.println("Error: " + TerminalText.visible(String.valueOf(problem.getMessage())));
    } finally {
      terminal.handle(Signal.INT, before);
      out.flush();
    }
  }
}
