package dev.verdigris.cli;

import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.templates.Delays;
import dev.verdigris.templates.LiveTemplate;
import dev.verdigris.templates.LiveTemplates;
import dev.verdigris.templates.Renderer;
import dev.verdigris.templates.Rendering;
import dev.verdigris.templates.Template;
import dev.verdigris.templates.TemplateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Makes files of templates and of the rows of a node.
@Command(name = "template", description = "Keep files as the rows are, from templates.")
final class TemplateCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "SRC:DST[:CMD]",
      arity = "0..*",
      description =
          "The template, the"
              + " file it becomes, and what to run when that file has changed. A ':' in a name is"
              + " written '\\:'.")
  private List<String> words = List.of();

  @Option(
      names = {"-o", "--once"},
      description =
          "Write the files and end, instead of" + " keeping them as the rows are until Ctrl-C.")
  private boolean once;

  @Option(
      names = "--delay-least",
      paramLabel = "MILLIS",
      defaultValue = "100",
      description =
          "How long nothing must have changed until a file is written" + " (${DEFAULT-VALUE}).")
  private int leastMillis;

  @Option(
      names = "--delay-most",
      paramLabel = "MILLIS",
      defaultValue = "2000",
      description = "After which it is written although changes go on" + " (${DEFAULT-VALUE}).")
  private int mostMillis;

  @Option(
      names = "--command-timeout",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "After which CMD is ended (${DEFAULT-VALUE}).")
  private int commandSeconds;

  @Spec private CommandSpec spec;

  TemplateCommand() {}

  @Override
  public Integer call() throws InterruptedException {
    List<Template> templates = templates();
    if (templates.isEmpty()) {
      return ExitCode.OK;
    }
    VerdigrisClient api = GlobalOptions.of(spec).target().api();
    var lines =
        new TemplateLines(
            spec.commandLine().getOut(), spec.commandLine().getErr(), GlobalOptions.of(spec).programName());
    Duration limit = Duration.ofSeconds(commandSeconds);
    if (!once) {
      var delays = new Delays(Duration.ofMillis(leastMillis), Duration.ofMillis(mostMillis));
      try (var live =
          LiveTemplates.start(
              templates.stream()
                  .map(template -> new LiveTemplate(template, api, delays, limit, lines))
                  .toList())) {
        live.await();
      }
    }
    boolean isWell = true;
    for (Template template : templates) {
      isWell &= render(template, api, limit, lines);
    }
    return isWell ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  @Command(
      name = "status",
      description = "Print how the templates of the node's configuration" + " are.")
  void status() {
    AdminOutput.ask(spec, "{\"Templates\":\"Status\"}");
  }

  private static boolean render(
      Template template, VerdigrisClient api, Duration limit, TemplateLines lines)
      throws InterruptedException {
    try {
      Rendering rendering =
          new Renderer(template, api, limit, line -> lines.printed(template, line)).render();
      lines.rendered(template, rendering);
      return rendering.command().isWell();
    } catch (TemplateException failure) {
      lines.complain(String.valueOf(failure.getMessage()));
      return false;
    }
  }

  private List<Template> templates() {
    if (words.isEmpty() && !GlobalOptions.of(spec).isCorrosionCompat()) {
      throw new ParameterException(spec.commandLine(), "Which template? Give SRC:DST");
    }
    if (commandSeconds <= 0) {
      throw new ParameterException(
          spec.commandLine(), "--command-timeout takes a number of seconds above 0");
    }
    if (leastMillis < 0 || mostMillis < leastMillis) {
      throw new ParameterException(
          spec.commandLine(), "--delay-least takes 0 or more, and --delay-most as much at least");
    }
    var templates = new ArrayList<Template>();
    var targets = new HashSet<>();
    for (String word : words) {
      Template template;
      try {
        template = TemplateSpecParser.parse(word);
      } catch (IllegalArgumentException wrong) {
        throw new ParameterException(spec.commandLine(), String.valueOf(wrong.getMessage()));
      }
      if (!targets.add(template.target().toAbsolutePath().normalize())) {
        throw new ParameterException(
            spec.commandLine(), "Two templates would write " + template.target());
      }
      templates.add(template);
    }
    return templates;
  }
}
