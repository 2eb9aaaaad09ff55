package dev.verdigris.agent.limits;

import dev.verdigris.admin.AdminHandler;
import dev.verdigris.admin.AdminRoute;
import dev.verdigris.admin.CancelReply;
import dev.verdigris.admin.ComponentStats;
import dev.verdigris.admin.MemoryUseReply;
import dev.verdigris.admin.StatementReply;
import dev.verdigris.admin.StatementsRequest;
import dev.verdigris.component.Component;
import dev.verdigris.component.Metric;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.store.StatementLimits;
import dev.verdigris.store.StatementRegistry;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;

/// Connects the store's [StatementRegistry] and the [MemoryPlan] to the configuration, the admin
/// socket and the metrics.
final class LimitsComponent implements Component<LimitsConfig> {
  private static final System.Logger LOG = Component.logger(LimitsComponent.class);
  private static final MemoryPlan PLAN = MemoryPlan.PROCESS;

  private final NodeContext node;
  private final StatementRegistry statements;

  LimitsComponent(NodeContext node) {
    this.node = node;
    this.statements = node.store().statements();
  }

  @Override
  public void start() {}

  @Override
  public void reload(LimitsConfig config) {
    // A large statement fills the page cache, which must not exhaust the default budget.
    statements.setLimits(
        new StatementLimits(
            config.readTimeout(),
            config.writeTimeout(),
            config.slowStatement(),
            config.memoryMib() > 0
                ? config.memoryMib() << 20
                : Math.max(StatementLimits.DEFAULT.memoryBytes(), 2 * cacheBytes())));
    for (String reason : mismatches()) {
      LOG.log(Level.WARNING, "the node may exceed its memory limit reason={0}", reason);
    }
  }

  private long cacheBytes() {
    return (long) node.settings().storage().cacheKib() << 10;
  }

  private List<String> mismatches() {
    return PLAN.mismatches(cacheBytes() + statements.limits().memoryBytes());
  }

  @Override
  public ComponentStats stats() {
    return new ComponentStats.Memory(MemoryUseReply.allOf(PLAN), mismatches());
  }

  @Override
  public void stop() {}

  @Override
  public List<Metric> metrics() {
    var metrics =
        new ArrayList<>(
            List.of(
                Metric.gauge(
                    "verdigris_statements",
                    "Client statements that are running or waiting for a connection.",
                    () -> statements.list().size()),
                Metric.counter(
                    "verdigris_statements_slow_total",
                    "Statements that ran for at least `limits.slow_statement_ms`.",
                    statements::slowCount),
                Metric.gauge(
                    "verdigris_memory_budget_bytes",
                    "The memory budget of statements and templates.",
                    () -> statements.limits().memoryBytes()),
                Metric.gauge(
                    "verdigris_memory_budget_used_bytes",
                    "The estimated memory of running statements and templates.",
                    statements::usedBytes)));
    List<MemoryPlan.Usage> uses = PLAN.report();
    for (int i = 0; i < uses.size(); i++) {
      metrics.add(
          memoryGauge(
              uses,
              i,
              "limit_bytes",
              MemoryPlan.Usage::limitBytes,
              "The memory limit of each `use`."));
      metrics.add(
          memoryGauge(
              uses,
              i,
              "used_bytes",
              MemoryPlan.Usage::usedBytes,
              "The memory that each `use` holds."));
    }
    for (StatementRegistry.StopCause cause : StatementRegistry.StopCause.values()) {
      metrics.add(
          new Metric(
              Metric.Kind.COUNTER,
              "verdigris_statements_stopped_total",
              "Statements that the node stopped, by `cause`: `canceled`, `time_limit` or"
                  + " `memory_limit`.",
              Map.of("cause", cause.name().toLowerCase(Locale.ROOT)),
              () -> statements.stoppedCount(cause)));
    }
    return metrics;
  }

  private static Metric memoryGauge(
      List<MemoryPlan.Usage> uses,
      int i,
      String field,
      ToLongFunction<MemoryPlan.Usage> bytes,
      String help) {
    return new Metric(
        Metric.Kind.GAUGE,
        "verdigris_memory_" + field,
        help,
        Map.of("use", uses.get(i).use()),
        () -> bytes.applyAsLong(PLAN.report().get(i)));
  }

  @Override
  public List<AdminRoute<?>> adminRoutes() {
    return List.of(new AdminRoute<StatementsRequest>(StatementsRequest::fromJson, this::handle));
  }

  private void handle(StatementsRequest request, AdminHandler.Replies replies) throws IOException {
    switch (request) {
      case StatementsRequest.ListAll _ ->
          replies.sendArray(statements.list().stream().map(StatementReply::of).toList());
      case StatementsRequest.Cancel(long id) ->
          replies.send(new CancelReply(statements.cancel(id)));
    }
  }
}
