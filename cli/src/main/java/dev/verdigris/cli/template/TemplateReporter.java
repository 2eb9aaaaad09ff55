package dev.verdigris.cli.template;

import dev.verdigris.cli.output.InfoLine;
import dev.verdigris.templates.Template;
import dev.verdigris.templates.TemplateListener;
import java.io.PrintWriter;
import java.time.Duration;

/// Prints one line for each template event. This class is thread-safe.
final class TemplateReporter implements TemplateListener {
  private final InfoLine out;
  private final PrintWriter err;
  private final boolean retries;

  /// @param retries whether a failure will be retried
  TemplateReporter(InfoLine out, PrintWriter err, boolean retries) {
    this.out = out;
    this.err = err;
    this.retries = retries;
  }

  @Override
  public synchronized void rendered(Template template, boolean isWritten, long bytes) {
    out.print(template.target() + (isWritten ? " written, " + bytes + " bytes" : " is unchanged"));
  }

  @Override
  public void failed(
      Template template, Stage stage, String reason, boolean isRepeated, Duration retryIn) {
    printError(
        retries ? reason + "; retrying in " + Math.max(1, retryIn.toSeconds()) + " s" : reason);
  }

  @Override
  public void edited(Template template) {
    printError(template.target() + " was changed by another program and will be restored");
  }

  @Override
  public synchronized void printed(Template template, String line) {
    err.println(template.source() + ": " + line);
    err.flush();
  }

  void waiting(Template template) {
    printError(template.target() + " is not rendered until the node has caught up with its peers");
  }

  private synchronized void printError(String message) {
    err.println("verdigris: " + message);
    err.flush();
  }
}
