package dev.verdigris.templates;

import dev.verdigris.client.Statement;
import dev.verdigris.script.Limits;
import dev.verdigris.script.Script;
import dev.verdigris.script.ScriptException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/// Makes the file of one template, as often as it is asked to.
public final class Renderer {
  private final Template template;
  private final QuerySource node;
  private final Duration commandLimit;
  private final Consumer<String> printed;
  private final OutputFile output;
  private final String hostname = Hostname.read();
  private CommandEnd lastCommand = new CommandEnd.None();

  /// @param commandLimit after which the command is ended
  /// @param printed is given what the template prints with `print`
  public Renderer(
      Template template, QuerySource node, Duration commandLimit, Consumer<String> printed) {
    this.template = template;
    this.node = node;
    this.commandLimit = commandLimit;
    this.printed = printed;
    this.output = new OutputFile(template.target());
  }

  /// Runs the template, writes its file if it is another one than there is, and runs the command
  /// if so, or if it failed the last time.
  ///
  /// @throws TemplateException if the file is as it was, since the template fails, the node does
  ///     not answer, or the file cannot be written
  public Rendering render() throws TemplateException, InterruptedException {
    return render(_ -> {});
  }

  /// @param before is told of each query before it is sent
  Rendering render(Consumer<Statement> before) throws TemplateException, InterruptedException {
    Path source = template.source();
    var queries = new Queries(node, hostname, before);
    byte[] content;
    try {
      content =
          Script.parse(withoutMark(Files.readString(source)))
              .run(queries, Limits.DEFAULT, printed)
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
      // What a command refused is not worth having back.
      isWritten = output.write(content, lastCommand.isWell());
    } catch (IOException failure) {
      throw new TemplateException(template.target(), failure);
    }
    CommandEnd command =
        isWritten || !lastCommand.isWell()
            ? Command.run(template, commandLimit)
            : new CommandEnd.None();
    lastCommand = command;
    return new Rendering(isWritten, content.length, command, queries.asked());
  }

  /// Editors may begin a file with a byte-order mark, which who reads ours would stumble over.
  private static String withoutMark(String text) {
    return text.startsWith("\ufeff") ? text.substring(1) : text;
  }
}
