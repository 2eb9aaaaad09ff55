package dev.verdigris.cli.template;

import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.ListColumn;
import dev.verdigris.cli.support.ListFormat;
import dev.verdigris.cli.support.ShellWords;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.templates.Delays;
import dev.verdigris.templates.HttpQuerySource;
import dev.verdigris.templates.LiveTemplates;
import dev.verdigris.templates.Template;
import dev.verdigris.templates.component.TemplateReply;
import dev.verdigris.templates.component.TemplatesComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Renders files from templates that query a node.
@Command(
    name = "template",
    description = "Render files from templates and update them when the data changes.")
public final class TemplateCommand extends CliCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "SRC:DST[:CMD]",
      arity = "0..*",
      description =
          "Template file, output file, and an optional command to run when the output changes."
              + " Write a ':' in a file name as '\\:'.")
  private List<String> specs = List.of();

  @Option(
      names = {"-o", "--once"},
      description = "Render the files once and exit instead of running until Ctrl-C.")
  private boolean once;

  @Option(
      names = "--delay-least",
      paramLabel = "MILLIS",
      defaultValue = "100",
      description =
          "Render only after the data has been unchanged for this long (default:"
              + " ${DEFAULT-VALUE}).")
  private int minDelayMillis;

  @Option(
      names = "--delay-most",
      paramLabel = "MILLIS",
      defaultValue = "2000",
      description =
          "Render after this long even if the data keeps changing (default: ${DEFAULT-VALUE}).")
  private int maxDelayMillis;

  @Option(
      names = "--command-timeout",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "Terminate CMD or the check after this time (default: ${DEFAULT-VALUE}).")
  private int commandSeconds;

  @Option(
      names = "--command-interval",
      paramLabel = "MILLIS",
      defaultValue = "2000",
      description = "Wait at least this long between two runs of CMD (default: ${DEFAULT-VALUE}).")
  private int commandIntervalMillis;

  @Option(
      names = "--check",
      paramLabel = "COMMAND",
      description =
          "Keep a new file only if this command succeeds. It runs with the file in place, or on a"
              + " temporary file if it contains {candidate}.")
  private String check = "";

  TemplateCommand() {}

  @Override
  public Integer call() throws InterruptedException {
    List<Template> templates = templates();
    if (templates.isEmpty()) {
      return ExitCode.OK;
    }
    VerdigrisClient api = target().api();
    var reporter = new TemplateReporter(info(options().programName()), err(), !once);
    try (var live =
        new LiveTemplates(
            template -> new HttpQuerySource(api, () -> reporter.waiting(template)), reporter)) {
      if (once) {
        return live.runOnce(templates) ? ExitCode.OK : ExitCode.SOFTWARE;
      }
      live.run(templates);
      awaitShutdown(live);
      return ExitCode.OK;
    }
  }

  /// Stops the templates on a signal, so that no file stays in place with an unfinished check.
  private static void awaitShutdown(LiveTemplates live) throws InterruptedException {
    var hook = new Thread(live::close, "template-shutdown");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      live.await();
    } catch (InterruptedException interrupt) {
      Runtime.getRuntime().removeShutdownHook(hook);
      throw interrupt;
    }
  }

  @Command(
      name = "status",
      description = "Show the status of the templates in the node's configuration.")
  void status(@Mixin ListFormat format) {
    sendAndPrintList(
        TemplatesComponent.STATUS,
        TemplateReply::fromJson,
        format,
        List.of(
            new ListColumn<>("target", TemplateReply::target),
            new ListColumn<>("state", TemplateReply::state),
            new ListColumn<>("written_at", TemplateReply::writtenAt),
            new ListColumn<>("problem", TemplateReply::problem)),
        "the configuration has no template");
  }

  private List<Template> templates() {
    if (specs.isEmpty() && !options().isCorrosionCompat()) {
      throw usageError("Missing template; specify SRC:DST");
    }
    if (commandSeconds <= 0) {
      throw usageError("--command-timeout must be greater than 0");
    }
    if (minDelayMillis < 0 || maxDelayMillis < minDelayMillis) {
      throw usageError("--delay-least must not be negative or greater than --delay-most");
    }
    if (commandIntervalMillis < 0) {
      throw usageError("--command-interval must not be negative");
    }
    var templates = new ArrayList<Template>();
    var targets = new HashSet<>();
    for (String templateSpec : specs) {
      Template template;
      try {
        template = withOptions(TemplateSpecParser.parse(templateSpec));
      } catch (IllegalArgumentException invalid) {
        throw usageError(invalid.getMessage());
      }
      if (!targets.add(template.target().toAbsolutePath().normalize())) {
        throw usageError("Two templates would write " + template.target());
      }
      templates.add(template);
    }
    return templates;
  }

  private Template withOptions(Template template) {
    return new Template(
        template.source(),
        template.target(),
        ShellWords.split(check),
        template.command(),
        new Delays(Duration.ofMillis(minDelayMillis), Duration.ofMillis(maxDelayMillis)),
        Duration.ofSeconds(commandSeconds),
        Duration.ofMillis(commandIntervalMillis));
  }
}
