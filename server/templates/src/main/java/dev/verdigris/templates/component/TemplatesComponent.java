package dev.verdigris.templates.component;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.AdminRoute;
import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.Metric;
import dev.verdigris.config.TemplatesConfig;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.status.LocalView.Requirement;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.templates.Delays;
import dev.verdigris.templates.LiveTemplates;
import dev.verdigris.templates.Template;
import dev.verdigris.templates.TemplateStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs the configured templates, and reports their state.
public final class TemplatesComponent implements Component<TemplatesConfig> {
  /// Request `{"Templates":"Status"}`: An array of
  /// `{source, target, state, problem, retry_at, checked_at, written_at, written, bytes, queries}`.
  /// [`state`](templates.md#states) is `starting`, `pending`, `current` or `failing`. `checked_at`
  /// is when the template last became `current`, and `written` counts rewrites.
  public static final AdminRequest STATUS = AdminRequest.named("Templates", "Status");

  /// How long a template may fail before that is a problem of the node. A proxy often starts a few
  /// seconds after the node.
  private static final Duration FAILURE_GRACE = Duration.ofSeconds(10);

  private final ComponentContext context;
  private final TemplatesConfig initial;
  private final TemplateLog log = new TemplateLog();
  private volatile List<Template> templates = List.of();

  /// Null until the node has caught up, because the templates would render too few rows.
  private volatile @Nullable LiveTemplates live;

  private boolean isStopped; // guarded by this

  TemplatesComponent(ComponentContext context, TemplatesConfig initial) {
    this.context = context;
    this.initial = initial;
    context.node().problems().addSource(this::problems);
  }

  @Override
  public void start() {
    reload(initial);
    context.node().catchUp().whenReady(this::runTemplates);
    context.node().catchUp().whenCaughtUp(this::runTemplates);
  }

  /// Replaces the running templates with the configured ones.
  @Override
  public synchronized void reload(TemplatesConfig config) {
    templates = config.entries().stream().map(TemplatesComponent::template).toList();
    runTemplates();
  }

  private synchronized void runTemplates() {
    NodeContext node = context.node();
    LiveTemplates started = live;
    if (started == null) {
      if (templates.isEmpty() || !node.view().meets(Requirement.ONCE_COMPLETE)) {
        return;
      }
      var source =
          new InProcessQuerySource(node.store(), node.liveQueries(), context.clientObserver());
      started = new LiveTemplates(_ -> source, log);
      live = started;
    }
    started.run(isStopped ? List.of() : templates);
  }

  private static Template template(TemplatesConfig.Entry entry) {
    return new Template(
        entry.source(),
        entry.target(),
        entry.check(),
        entry.command(),
        new Delays(entry.delayLeast(), entry.delayMost()),
        entry.commandTimeout(),
        entry.commandInterval());
  }

  /// Returns the status of each template, in configuration order.
  private List<TemplateStatus> status() {
    LiveTemplates started = live;
    Map<Template, TemplateStatus> running = started == null ? Map.of() : started.status();
    return templates.stream()
        .map(template -> running.getOrDefault(template, TemplateStatus.starting(template)))
        .toList();
  }

  private List<NodeProblem> problems() {
    var problems = new ArrayList<NodeProblem>();
    for (TemplateStatus status : status()) {
      TemplateStatus.Problem problem = status.problem();
      if (problem != null && problem.since().plus(FAILURE_GRACE).isBefore(Instant.now())) {
        problems.add(
            new NodeProblem(
                ProblemCode.TEMPLATE_FAILING,
                problem.since(),
                "the template " + status.template().source() + " fails: " + problem.reason()));
      }
    }
    return problems;
  }

  private static TemplateReply describe(TemplateStatus status) {
    TemplateStatus.Problem problem = status.problem();
    return new TemplateReply(
        status.template().source().toString(),
        status.template().target().toString(),
        status.state().name().toLowerCase(Locale.ROOT),
        problem == null ? null : problem.reason(),
        problem == null ? null : text(problem.retryAt()),
        text(status.checkedAt()),
        text(status.writtenAt()),
        status.written(),
        status.bytes(),
        status.queries());
  }

  private static @Nullable String text(@Nullable Instant time) {
    return time == null ? null : time.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  @Override
  public List<AdminRoute<?>> adminRoutes() {
    return List.of(
        AdminRoute.of(
            STATUS,
            (_, replies) ->
                replies.sendArray(status().stream().map(TemplatesComponent::describe).toList())));
  }

  @Override
  public List<Metric> metrics() {
    return List.of(
        Metric.gauge("verdigris_templates", "Configured templates.", () -> templates.size()),
        Metric.gauge(
            "verdigris_templates_failing",
            "Templates whose last rendering, check or command failed.",
            () -> status().stream().filter(status -> status.problem() != null).count()),
        Metric.counter(
            "verdigris_template_files_written_total",
            "Number of times the output file of a template changed.",
            log::filesWritten));
  }

  @Override
  public synchronized void stop() {
    isStopped = true;
    LiveTemplates started = live;
    if (started != null) {
      started.close();
    }
  }
}
