package dev.verdigris.templates;

import dev.verdigris.client.Statement;
import dev.verdigris.component.config.HostName;
import dev.verdigris.script.Limits;
import dev.verdigris.script.MemoryAccount;
import dev.verdigris.script.Script;
import dev.verdigris.script.ScriptException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/// Runs a template's source against a node. It touches no file but the source.
final class Renderer {
  private final Path source;
  private final QuerySource node;
  private final Consumer<String> printSink;
  private final String hostname = hostname();

  /// @param printSink receives the output of `print`
  Renderer(Path source, QuerySource node, Consumer<String> printSink) {
    this.source = source;
    this.node = node;
    this.printSink = printSink;
  }

  /// @param beforeQuery called with each query before it is sent
  /// @throws TemplateException if the template fails or the node does not respond
  Rendering render(Consumer<Statement> beforeQuery) throws TemplateException {
    try (var memory = new MemoryAccount(node.memory())) {
      var queries = new Queries(node, memory, hostname, beforeQuery);
      String text =
          Script.parse(stripByteOrderMark(Files.readString(source)))
              .run(queries, Limits.DEFAULT.within(node.memory()), memory, printSink);
      return new Rendering(Content.of(text), queries.executed());
    } catch (ScriptException failure) {
      throw new TemplateException(source, failure);
    } catch (QueryException failure) {
      throw new TemplateException(source, failure);
    } catch (IOException failure) {
      throw new TemplateException(source, failure);
    }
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
