package dev.verdigris.migration;

import dev.verdigris.discovery.admin.ProbeRequest;
import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.text.Secrets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Gatherers;

/// Has the node run the agent's checks, and compares the results. The node publishes none of them.
final class CheckComparison {
  /// Keeps a request below the limit of the admin socket.
  private static final int BATCH_CHECKS = 200;

  /// How long to wait for the agent to run a check again.
  private static final Duration AGENT_WAIT_MAX = Duration.ofSeconds(30);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final int OUTPUT_CHARS_MAX = 200;

  /// The results that one side has had for a check.
  private static final class Results {
    private final Set<Status> statuses = EnumSet.noneOf(Status.class);
    private String last = "no result";

    void add(Status status, String output) {
      statuses.add(status);
      String text = Secrets.redactUrls(output).strip().replaceAll("\\s+", " ");
      String start = text.substring(0, Math.min(text.length(), OUTPUT_CHARS_MAX));
      last = status.label() + (start.isEmpty() ? "" : " (" + start + ")");
    }
  }

  /// @param lag the time within which the agent notices a change
  private record Trial(CheckDefinition check, Duration lag, Results consul, Results node) {
    boolean hasAgreed() {
      return !Collections.disjoint(consul.statuses, node.statuses);
    }
  }

  private final HostMove move;

  /// The checks on which both sides have not agreed yet, by ID.
  private final Map<String, Trial> open = new TreeMap<>();

  private final List<String> skippedScripts = new ArrayList<>();
  private final int size;

  /// A script runs only if the agent has it as a script check, and never in a dry run.
  CheckComparison(HostMove move, AgentState agent) {
    this.move = move;
    for (Check state : agent.states().values()) {
      String id = state.id();
      CheckDefinition check = move.files().checks().getOrDefault(id, agent.checks().get(id));
      if (check == null || !(check.probe() instanceof Probe.Periodic probe)) {
        continue;
      }
      if (probe instanceof Probe.Script
          && (move.isDryRun() || !state.type().equals(probe.type()))) {
        skippedScripts.add(id);
      } else {
        int runs = Math.max(check.thresholds().passing(), check.thresholds().critical());
        Duration lag = shorter(probe.schedule().interval(), AGENT_WAIT_MAX).multipliedBy(runs);
        open.put(id, new Trial(check, lag, new Results(), new Results()));
      }
    }
    size = open.size();
  }

  int size() {
    return size;
  }

  List<String> skippedScripts() {
    return skippedScripts;
  }

  /// Returns the checks for which the two sides never had the same status, so an instance may
  /// change meanwhile. The node runs a check at most three times.
  List<String> differences() throws IOException, InterruptedException {
    readAgent();
    runOnNode();
    runOnNode();
    awaitAgent();
    runOnNode();
    return open.values().stream()
        .map(each ->
            new Difference(
                "check " + each.check.id(), Set.of(each.consul.last), Set.of(each.node.last)))
        .map(Difference::toString)
        .toList();
  }

  private void runOnNode() throws IOException {
    List<String> paths = move.files().paths().stream().map(Path::toString).toList();
    for (List<Trial> batch :
        open.values().stream().gather(Gatherers.windowFixed(BATCH_CHECKS)).toList()) {
      move.requireNotInterrupted();
      List<CheckDefinition> definitions =
          batch.stream()
              .filter(each -> !move.files().checks().containsKey(each.check.id()))
              .map(each -> each.check)
              .toList();
      List<String> ids = batch.stream().map(each -> each.check.id()).toList();
      for (ProbeRequest.Result result :
          move.node()
              .fetch(new ProbeRequest(ids, paths, definitions), ProbeRequest.Result::fromJson)) {
        Trial trial = open.get(result.id());
        if (trial != null) {
          trial.node.add(result.status(), result.output());
        }
      }
      readAgent();
    }
  }

  private void awaitAgent() throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (open.values().stream().anyMatch(each -> System.nanoTime() - start < waitNanos(each))) {
      move.requireNotInterrupted();
      Thread.sleep(POLL_INTERVAL);
      readAgent();
    }
  }

  private static long waitNanos(Trial trial) {
    return shorter(trial.lag.plus(Difference.SETTLE_TIME), AGENT_WAIT_MAX).toNanos();
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  private void readAgent() throws IOException {
    Map<String, Check> states = AgentState.states(move.consul().get("agent/checks"));
    open.keySet().retainAll(states.keySet());
    states.forEach((id, state) -> {
      Trial trial = open.get(id);
      if (trial != null) {
        trial.consul.add(state.status(), state.output());
      }
    });
    open.values().removeIf(Trial::hasAgreed);
  }
}
