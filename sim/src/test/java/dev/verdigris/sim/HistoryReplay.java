package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.catalog.Lookup;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.catalog.Ranking;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.history.HistoryEntry;
import dev.verdigris.discovery.history.HistoryEntry.Changes;
import dev.verdigris.discovery.history.HistoryFile;
import dev.verdigris.discovery.history.HistoryQuery;
import dev.verdigris.discovery.history.HistoryQueue;
import dev.verdigris.discovery.history.HistoryRecorder;
import dev.verdigris.discovery.history.InstanceChange;
import dev.verdigris.discovery.history.InstanceChange.State;
import dev.verdigris.discovery.history.InstanceChange.Subject;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.sqlite.Connection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Records the service history of one agent, and checks that replaying it gives the agent's answers.
final class HistoryReplay {
  final List<InstanceChange> changes = new ArrayList<>();

  private final MemoryCatalog catalog;
  private final HistoryQueue queue = new HistoryQueue(Long.MAX_VALUE);

  /// The instances of the first rank when the history began, which it does not list.
  private final Map<Subject, String> initial;

  private final Map<Subject, String> replayed;

  /// The agent's catalog must be ready.
  HistoryReplay(DiscoveryAgent agent) {
    catalog = agent.catalog;
    var _ = new HistoryRecorder(catalog, agent.registry.health(), agent::unixMillis, queue);
    var _ = agent.registry.health().call(() -> true);
    initial = answers();
    initial.values().removeIf(each -> !each.endsWith(" current"));
    replayed = new HashMap<>(initial);
  }

  void check() {
    for (InstanceChange each : queue.take().changes()) {
      changes.add(each);
      apply(each, replayed);
    }
    assertThat(replayed).as("the history of %s", catalog.localNode().name()).isEqualTo(answers());
  }

  /// Checks that the stored entries, with their summaries, lead to the same answers.
  void checkStored() {
    try (var file = new HistoryFile(Connection.openMemory())) {
      changes.forEach(file::add);
      var stored = new HashMap<>(initial);
      for (HistoryEntry each : file.read(HistoryQuery.of(""), _ -> true).entries().reversed()) {
        apply(((Changes) each).last(), stored);
      }
      assertThat(stored).isEqualTo(replayed);
    }
  }

  private static void apply(InstanceChange change, Map<Subject, String> answers) {
    String before =
        change.after() == State.RETURNED
            ? answers.put(change.subject(), change.address() + " " + change.evidence())
            : answers.remove(change.subject());
    assertThat(before != null)
        .as("returned before %s", change)
        .isEqualTo(change.before() == State.RETURNED);
  }

  /// Looks up every service as DNS does, and returns the address and the rank of each instance.
  private Map<Subject, String> answers() {
    var services = new ArrayList<>(catalog.services());
    catalog.regions().forEach(each -> services.addAll(each.services()));
    var answers = new HashMap<Subject, String>();
    for (ServiceView service : services) {
      Ranking best = new Lookup(catalog, true).rank(catalog.service(service.name()), false, null);
      for (Instance each : best.instances()) {
        answers.put(
            Subject.of(each),
            each.address() + ":" + each.service().port() + " " + best.rank().label());
      }
    }
    return answers;
  }
}
