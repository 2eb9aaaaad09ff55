package dev.verdigris.templates.component;

import dev.verdigris.component.Component;
import dev.verdigris.templates.Template;
import dev.verdigris.templates.TemplateListener;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// Writes the events of templates to the node's log. Thread-safe.
final class TemplateLog implements TemplateListener {
  private static final System.Logger LOG = Component.logger(TemplatesComponent.class);

  private final AtomicLong filesWritten = new AtomicLong();

  long filesWritten() {
    return filesWritten.get();
  }

  @Override
  public void rendered(Template template, boolean isWritten, long bytes) {
    if (isWritten) {
      filesWritten.incrementAndGet();
      LOG.log(
          Level.INFO,
          "template written file={0} bytes={1}",
          template.target(),
          Long.toString(bytes));
    }
  }

  @Override
  public void failed(
      Template template, Stage stage, String reason, boolean isRepeated, Duration retryIn) {
    if (!isRepeated) {
      LOG.log(
          Level.ERROR,
          switch (stage) {
            case FILE -> "template rendering failed, will retry file={0} reason={1}";
            case COMMAND -> "template command failed, will retry file={0} reason={1}";
          },
          template.target(),
          reason);
    }
  }

  @Override
  public void edited(Template template) {
    LOG.log(
        Level.WARNING,
        "template file changed by another program, will restore it file={0}",
        template.target());
  }

  @Override
  public void printed(Template template, String line) {
    LOG.log(Level.INFO, "template printed source={0} text={1}", template.source(), line);
  }
}
