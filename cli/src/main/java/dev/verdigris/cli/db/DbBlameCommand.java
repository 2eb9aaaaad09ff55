package dev.verdigris.cli.db;

import dev.verdigris.admin.BlameReply;
import dev.verdigris.admin.BlameRow;
import dev.verdigris.cli.sql.TableLayout;
import dev.verdigris.cli.sql.TerminalText;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.component.Auditor;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows which node wrote each cell of a row.
@Command(
    name = "blame",
    description = "Show which node wrote each cell of a row, in which version and when.")
final class DbBlameCommand extends CliCommand implements Callable<Integer> {
  private static final int VALUE_WIDTH_MAX = 40;

  /// Wide enough for every column, since a truncated actor ID or time would be useless.
  private static final int LINE_WIDTH = 1_000;

  @Parameters(index = "0", paramLabel = "TABLE", description = "A replicated table.")
  private String table = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "KEY",
      description = "One value for each column of the primary key. Write a blob as x'0a1b'.")
  private List<String> key = new ArrayList<>();

  @Option(names = "--json", description = "Print the result as JSON, with complete values.")
  private boolean asJson;

  DbBlameCommand() {}

  @Override
  public Integer call() {
    var request = new BlameRow(table, key);
    if (asJson) {
      send(request);
    } else {
      out().print(render(BlameReply.fromJson(ask(request).getFirst())));
      out().flush();
    }
    return ExitCode.OK;
  }

  static String render(BlameReply row) {
    var text = new StringBuilder();
    TableLayout.of(lines(row), LINE_WIDTH).lines().forEach(line -> text.append(line).append('\n'));
    row.notes().forEach(note -> text.append('\n').append(TerminalText.visible(note)).append('\n'));
    BlameReply.Write deletion = row.deletion();
    if (deletion != null && Auditor.TABLES.contains(row.table())) {
      text.append('\n').append(TerminalText.visible(findUserHint(deletion))).append('\n');
    }
    return text.toString();
  }

  private static String findUserHint(BlameReply.Write deletion) {
    String time = deletion.time();
    String since =
        time == null
            ? "7d"
            : Instant.parse(time).minusSeconds(60).truncatedTo(ChronoUnit.MINUTES).toString();
    return "To find the user, run `verdigris service history --requests --since %s` on %s, or search its log for \"client request\"."
        .formatted(since, node(deletion));
  }

  private static List<List<String>> lines(BlameReply row) {
    var lines = new ArrayList<List<String>>();
    lines.add(List.of("COLUMN", "VALUE", "TIME", "VERSION", "ACTOR", "NODE"));
    if (row.deletion() != null) {
      lines.add(line("(row)", "(deleted)", row.deletion()));
    }
    row.cells().forEach(cell -> lines.add(line(cell.column(), text(cell.value()), cell.write())));
    return lines;
  }

  private static List<String> line(String column, String value, BlameReply.@Nullable Write write) {
    String name = TerminalText.visible(column);
    String shown = TerminalText.truncate(TerminalText.visible(value), VALUE_WIDTH_MAX);
    return write == null
        ? List.of(name, shown, "never written", "", "", "")
        : List.of(
            name,
            shown,
            Objects.requireNonNullElse(write.time(), "unknown"),
            Long.toString(write.version()),
            write.actor(),
            node(write));
  }

  private static String node(BlameReply.Write write) {
    String place =
        write.isLocal() ? "this node" : Objects.requireNonNullElse(write.address(), "not a member");
    return write.name() == null ? place : write.name() + " (" + place + ")";
  }

  private static String text(@Nullable Object value) {
    return switch (value) {
      case null -> "NULL";
      case String text -> "'" + text.replace("'", "''") + "'";
      case Map<?, ?> blob -> "x'" + blob.get("hex") + "'";
      default -> value.toString();
    };
  }
}
