package dev.verdigris.templates;

import dev.verdigris.client.Statement;
import dev.verdigris.component.config.HostName;
import dev.verdigris.script.Limits;
import dev.verdigris.script.MemoryAccount;
import dev.verdigris.script.Script;
import dev.verdigris.script.ScriptException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;

/// Renders one template to its output file on demand.
public final class Renderer {
  private final Template template;
  private final QuerySource node;
  private final Duration commandTimeout;
  private final Consumer<String> printSink;
  private final OutputFile output;
  private final String hostname = hostname();
  private CommandEnd lastCommand = new CommandEnd.None();

  /// @param commandTimeout the time after which the command is terminated
  /// @param printSink receives the output of `print`
  public Renderer(
      Template template, QuerySource node, Duration commandTimeout, Consumer<String> printSink) {
    this.template = template;
    this.node = node;
    this.commandTimeout = commandTimeout;
    this.printSink = printSink;
    this.output = new OutputFile(template.target());
  }

  /// Runs the template and writes the file if its content has changed. Then runs the command if the
  /// file was written or the command failed last time.
  ///
  /// @throws TemplateException if the template fails, the node does not respond or the file cannot
  ///     be written; the file is unchanged
  public Rendering render() throws TemplateException, InterruptedException {
    return render(_ -> {});
  }

  /// @param beforeQuery called with each query before it is sent
  Rendering render(Consumer<Statement> beforeQuery) throws TemplateException, InterruptedException {
    Path source = template.source();
    byte[] content;
    Set<Statement> executed;
    try (var memory = new MemoryAccount(node.memory())) {
      var queries = new Queries(node, memory, hostname, beforeQuery);
      executed = queries.executed();
      content =
          Script.parse(stripByteOrderMark(Files.readString(source)))
              .run(queries, Limits.DEFAULT.within(node.memory()), memory, printSink)
              .getBytes(StandardCharsets.UTF_8);
    } catch (ScriptException failure) {
      throw new TemplateException(source, failure);
    } catch (QueryException failure) {
      throw new TemplateException(source, failure);
    } catch (IOException failure) {
      throw new TemplateException(source, failure);
    }
    boolean isWritten;
    try {
      // Content that the command rejected is not kept as the previous version.
      isWritten = output.write(content, lastCommand.isSuccess());
    } catch (IOException failure) {
      throw new TemplateException(template.target(), failure);
    }
    CommandEnd command =
        isWritten || !lastCommand.isSuccess()
            ? Command.run(template, commandTimeout)
            : new CommandEnd.None();
    lastCommand = command;
    return new Rendering(isWritten, content.length, command, executed);
  }

  /// Strips the byte order mark that some editors add, which would confuse programs that read the
  /// output.
  private static String stripByteOrderMark(String text) {
    return text.startsWith("\ufeff") ? text.substring(1) : text;
  }

  private static String hostname() {
    try {
      return HostName.local();
    } catch (IOException _) {
      return "localhost";
    }
  }
}
