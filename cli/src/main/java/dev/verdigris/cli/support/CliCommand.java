package dev.verdigris.cli.support;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.AdminRequest;
import dev.verdigris.cli.output.InfoLine;
import dev.verdigris.cli.output.Outline;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.output.Terminal;
import dev.verdigris.cli.sql.Format;
import dev.verdigris.cli.sql.RowPrinter;
import dev.verdigris.client.AdminClient;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Base class for commands: their output, their usage errors and the node that they operate on.
public abstract class CliCommand {
  @Spec private CommandSpec spec;

  protected final CommandSpec spec() {
    return spec;
  }

  protected final GlobalOptions options() {
    return GlobalOptions.of(spec);
  }

  protected Target target() {
    return options().target();
  }

  /// Returns the node's database file.
  ///
  /// @throws CommandFailedException if it cannot be read
  protected final Path readableDatabase() {
    Path database = target().database();
    DatabaseFile.requireReadable(database, "--db-path");
    return database;
  }

  protected final PrintWriter out() {
    return spec.commandLine().getOut();
  }

  protected final PrintWriter err() {
    return spec.commandLine().getErr();
  }

  /// Prints a line to standard output, and flushes it.
  public final void printLine(String line) {
    out().print(line + "\n");
    out().flush();
  }

  /// Prints a line to standard error, and flushes it.
  protected final void printNotice(String line) {
    err().println(line);
    err().flush();
  }

  /// Prints advice to standard error if that is a terminal. A program that merges both streams
  /// would fail to parse it.
  protected final void printHint(String line) {
    if (Terminal.isStandardError()) {
      printNotice(line);
    }
  }

  /// Returns the printer of informational lines for standard output.
  ///
  /// @param source what the prefix shows in a pipe
  protected final InfoLine info(String source) {
    return options().isForPerson() ? InfoLine.plain(out()) : InfoLine.logged(out(), source);
  }

  /// Returns the same for standard error.
  protected final InfoLine infoToError(String source) {
    return Terminal.isStandardError() && !options().isCorrosionCompat()
        ? InfoLine.plain(err())
        : InfoLine.logged(err(), source);
  }

  protected final void printRows(List<String> columns, Stream<List<@Nullable Object>> rows) {
    RowPrinter table = Format.TABLE.printer(out(), true);
    table.columns(columns);
    rows.forEach(table::row);
    table.end();
    out().flush();
  }

  /// Prints a table, or `emptyMessage` if it has no rows.
  protected final <R> void printList(
      List<ListColumn<R>> columns, List<R> rows, String emptyMessage) {
    if (rows.isEmpty()) {
      printNotice("verdigris: " + emptyMessage);
    } else {
      printRows(
          columns.stream().map(ListColumn::heading).toList(),
          rows.stream()
              .map(row -> columns.stream().<@Nullable Object>map(each -> each.cell(row)).toList()));
    }
  }

  protected final ParameterException usageError(@Nullable String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  /// Returns a usage error of a subcommand that is a method of this class.
  protected final ParameterException usageError(String subcommand, String message) {
    return new ParameterException(spec.subcommands().get(subcommand), message);
  }

  /// Sends a request to the admin socket and returns the values of the response.
  protected final List<@Nullable Object> ask(AdminRequest request) {
    try (AdminClient admin = target().admin()) {
      return request.send(admin);
    }
  }

  /// Sends a request to the admin socket and [reads its replies][AdminRequest#fetch].
  protected final <R extends AdminReply> List<R> fetch(
      AdminRequest request, Function<Object, R> reader) {
    try (AdminClient admin = target().admin()) {
      return request.fetch(admin, reader);
    }
  }

  /// Sends a request to the admin socket and prints the response, with any values as JSON.
  ///
  /// @return whether the response contained any values
  protected final boolean send(AdminRequest request) {
    return send(request, PrettyJson::of);
  }

  /// Does the same, but prints an [Outline] for a person.
  protected final void send(AdminRequest request, JsonOption json) {
    send(request, json, Outline::of);
  }

  /// @param text formats a value for a person
  protected final void send(
      AdminRequest request, JsonOption json, Function<@Nullable Object, String> text) {
    send(request, !json.isSet() && options().isForPerson() ? text : PrettyJson::of);
  }

  private boolean send(AdminRequest request, Function<@Nullable Object, String> format) {
    String source = options().programName() + "::admin";
    var output =
        new AdminOutput(info(source), infoToError(source), options().isCorrosionCompat(), format);
    try (AdminClient admin = target().admin()) {
      admin.ask(request.encode(), output);
    } finally {
      output.flushMessages();
    }
    out().flush();
    return output.hasValues();
  }

  /// Sends a request that returns objects, singly or in an array, and prints them as a table or
  /// like [#send].
  ///
  /// @param emptyMessage the hint to print if there are none
  protected final <R extends AdminReply> void sendAndPrintList(
      AdminRequest request,
      Function<Object, R> reader,
      ListFormat format,
      List<ListColumn<R>> columns,
      String emptyMessage) {
    if (format.isTable()) {

      var notes = new ArrayList<String>();
      try (AdminClient admin = target().admin()) {
        printList(columns, request.fetch(admin, notes::add, reader), emptyMessage);
      }
      notes.forEach(note -> printNotice("verdigris: " + note));
    } else if (!send(request)) {
      printHint("verdigris: " + emptyMessage);
    }
  }

  /// Sends a request that returns a string, and prints the string without JSON formatting.
  protected final void sendAndPrintText(AdminRequest request) {
    ask(request).forEach(out()::print);
    out().flush();
  }
}
