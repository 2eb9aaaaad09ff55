package dev.verdigris.templates.component;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.AdminRoute;
import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.Metric;
import dev.verdigris.config.TemplatesConfig;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.status.LocalView.Requirement;
import dev.verdigris.templates.Delays;
import dev.verdigris.templates.LiveTemplate;
import dev.verdigris.templates.LiveTemplates;
import dev.verdigris.templates.Rendering;
import dev.verdigris.templates.Template;
import dev.verdigris.templates.TemplateListener;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Renders the configured templates whenever their rows change, and tracks the state of each.
public final class TemplatesComponent implements Component<TemplatesConfig>, TemplateListener {
  /// The admin request for the state of all templates.
  public static final AdminRequest STATUS = AdminRequest.named("Templates", "Status");

  private static final System.Logger LOG = Component.logger(TemplatesComponent.class);

  /// @param checkedAt when the file was last known to be up to date
  /// @param problem the current error; null if there is none
  /// @param retryAt the time of the next retry, if the template failed
  private record State(
      long written,
      @Nullable Instant writtenAt,
      @Nullable Instant checkedAt,
      int bytes,
      int queries,
      @Nullable String problem,
      @Nullable Instant retryAt) {
    static final State NEW = new State(0, null, null, 0, 0, null, null);
  }

  private final ComponentContext context;
  private final TemplatesConfig initial;
  private final Map<Template, State> states = new ConcurrentHashMap<>();
  private final AtomicLong written = new AtomicLong();
  private List<Template> templates = List.of(); // guarded by this, as is the next field
  private @Nullable LiveTemplates live;

  /// The templates that wait for the node to catch up, because they would render too few rows.
  private @Nullable TemplatesConfig pending; // guarded by this

  TemplatesComponent(ComponentContext context, TemplatesConfig initial) {
    this.context = context;
    this.initial = initial;
  }

  @Override
  public void start() {
    reload(initial);
    context.node().catchUp().whenReady(this::renderPending);
    context.node().catchUp().whenCaughtUp(this::renderPending);
  }

  /// Replaces the running templates with the configured ones.
  @Override
  public synchronized void reload(TemplatesConfig config) {
    stop();
    templates = config.entries().stream().map(TemplatesComponent::template).toList();
    states.keySet().retainAll(templates);
    templates.forEach(template -> states.putIfAbsent(template, State.NEW));
    pending = templates.isEmpty() ? null : config;
    renderPending();
  }

  private synchronized void renderPending() {
    TemplatesConfig config = pending;
    if (config == null || !context.node().view().meets(Requirement.ONCE_COMPLETE)) {
      return;
    }
    pending = null;
    NodeContext node = context.node();
    var source =
        new InProcessQuerySource(node.store(), node.liveQueries(), context.clientObserver());
    live =
        LiveTemplates.start(
            config.entries().stream()
                .map(
                    entry ->
                        new LiveTemplate(
                            template(entry),
                            source,
                            new Delays(entry.delayLeast(), entry.delayMost()),
                            entry.commandTimeout(),
                            this))
                .toList());
  }

  private static Template template(TemplatesConfig.Entry entry) {
    return new Template(entry.source(), entry.target(), entry.command());
  }

  @Override
  public void rendered(Template template, Rendering rendering) {
    Instant now = Instant.now();
    String problem =
        rendering.command().isSuccess() ? null : "the command " + rendering.command().describe();
    State before = states.getOrDefault(template, State.NEW);
    boolean isWritten = rendering.isWritten();
    states.replace(
        template,
        new State(
            before.written() + (isWritten ? 1 : 0),
            isWritten ? now : before.writtenAt(),
            now,
            rendering.bytes(),
            rendering.queries().size(),
            problem,
            null));
    if (isWritten) {
      written.incrementAndGet();
      LOG.log(
          Level.INFO,
          "template written file={0} bytes={1}",
          template.target(),
          Integer.toString(rendering.bytes()));
    }
    if (problem != null && (isWritten || !problem.equals(before.problem()))) {
      LOG.log(
          Level.ERROR,
          "template command failed, will retry file={0} reason={1}",
          template.target(),
          problem);
    }
  }

  @Override
  public void failed(Template template, String reason, Duration retryIn) {
    State before = states.getOrDefault(template, State.NEW);
    states.replace(
        template,
        new State(
            before.written(),
            before.writtenAt(),
            before.checkedAt(),
            before.bytes(),
            before.queries(),
            reason,
            Instant.now().plus(retryIn)));
    if (!Objects.equals(before.problem(), reason)) {
      LOG.log(
          Level.ERROR,
          "template rendering failed, will retry file={0} reason={1}",
          template.target(),
          reason);
    }
  }

  @Override
  public void printed(Template template, String line) {
    LOG.log(Level.INFO, "template printed source={0} text={1}", template.source(), line);
  }

  /// Returns the status of each template, in configuration order.
  private synchronized List<TemplateReply> status() {
    return templates.stream()
        .map(template -> describe(template, states.getOrDefault(template, State.NEW)))
        .toList();
  }

  private static TemplateReply describe(Template template, State state) {
    return new TemplateReply(
        template.source().toString(),
        template.target().toString(),
        state.problem() != null ? "failing" : state.checkedAt() == null ? "starting" : "current",
        state.problem(),
        text(state.retryAt()),
        text(state.checkedAt()),
        text(state.writtenAt()),
        state.written(),
        state.bytes(),
        state.queries());
  }

  private static @Nullable String text(@Nullable Instant time) {
    return time == null ? null : time.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  @Override
  public List<AdminRoute<?>> adminRoutes() {
    return List.of(AdminRoute.of(STATUS, (_, replies) -> replies.sendArray(status())));
  }

  @Override
  public List<Metric> metrics() {
    return List.of(
        Metric.gauge("verdigris_templates", "Configured templates.", states::size),
        Metric.gauge(
            "verdigris_templates_failing",
            "Templates whose last rendering or command failed.",
            () -> states.values().stream().filter(state -> state.problem() != null).count()),
        Metric.counter(
            "verdigris_template_files_written_total",
            "Number of times the output file of a template changed.",
            written::get));
  }

  @Override
  public synchronized void stop() {
    pending = null;
    if (live != null) {
      live.close();
      live = null;
    }
  }
}
