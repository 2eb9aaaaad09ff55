package dev.verdigris.cli.template;

import dev.verdigris.cli.output.InfoLine;
import dev.verdigris.templates.CommandEnd;
import dev.verdigris.templates.Rendering;
import dev.verdigris.templates.Template;
import dev.verdigris.templates.TemplateListener;
import java.io.PrintWriter;
import java.time.Duration;

/// Prints one line for each template event. This class is thread-safe.
final class TemplateReporter implements TemplateListener {
  private final PrintWriter out;
  private final PrintWriter err;
  private final String program;

  TemplateReporter(PrintWriter out, PrintWriter err, String program) {
    this.out = out;
    this.err = err;
    this.program = program;
  }

  @Override
  public synchronized void rendered(Template template, Rendering rendering) {
    InfoLine.print(
        out,
        program,
        template.target()
            + (rendering.isWritten()
                ? " written, " + rendering.bytes() + " bytes"
                : " is unchanged"));

    CommandEnd command = rendering.command();
    if (!command.isSuccess()) {
      printError("the command for " + template.target() + " " + command.describe());
    }
  }

  @Override
  public void failed(Template template, String reason, Duration retryIn) {
    printError(reason + "; retrying in " + Math.max(1, retryIn.toSeconds()) + " s");
  }

  @Override
  public synchronized void printed(Template template, String line) {
    err.println(template.source() + ": " + line);
    err.flush();
  }

  void waiting(Template template) {
    printError(template.target() + " is not rendered until the node has caught up with its peers");
  }

  synchronized void printError(String message) {
    err.println("verdigris: " + message);
    err.flush();
  }
}
