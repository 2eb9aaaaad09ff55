package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.catalog.Lookup;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.catalog.Ranking;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.history.HistoryEntry.Changes;
import dev.verdigris.discovery.history.HistoryFile;
import dev.verdigris.discovery.history.HistoryPage;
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
import java.util.Objects;
import java.util.stream.Collectors;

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

  /// Checks that the stored entries lead to the same answers, and that their summaries hide nothing.
  ///
  /// @return the number of summaries
  long checkStored() {
    try (var file = new HistoryFile(Connection.openMemory())) {
      changes.forEach(file::add);
      var stored = new HashMap<>(initial);
      Map<Subject, List<InstanceChange>> unmatched =
          changes.stream()
              .collect(
                  Collectors.groupingBy(
                      InstanceChange::subject, Collectors.toCollection(ArrayList::new)));
      List<Changes> entries = readAll(file);
      for (Changes each : entries) {
        apply(each.last(), stored);
        List<InstanceChange> covered =
            Objects.requireNonNull(unmatched.get(each.last().subject()))
                .subList(0, (int) each.count());
        checkEntry(each, covered);
        covered.clear();
      }
      assertThat(stored).isEqualTo(replayed);
      assertThat(unmatched.values()).allMatch(List::isEmpty);
      return entries.stream().filter(each -> each.count() > 1).count();
    }
  }

  private static List<Changes> readAll(HistoryFile file) {
    var entries = new ArrayList<Changes>();
    long cursor = 0;
    do {
      var query = new HistoryQuery("", "", 0, Long.MAX_VALUE, cursor, HistoryQuery.LIMIT_MAX);
      HistoryPage page = file.read(query, _ -> true);
      page.entries().forEach(each -> entries.add((Changes) each));
      cursor = page.next();
    } while (cursor != 0);
    return entries.reversed();
  }

  /// An entry must state every cause and address of its changes, and cover no long outage.
  private static void checkEntry(Changes entry, List<InstanceChange> covered) {
    assertThat(entry.sinceMillis()).isEqualTo(covered.getFirst().atMillis());
    assertThat(entry.last().atMillis()).isEqualTo(covered.getLast().atMillis());
    String stated =
        withoutNumbers(
            String.join(
                "\n", entry.last().reason(), entry.last().detail(), entry.describeInterruptions()));
    long outageMillis = 0;
    for (int i = 0; i < covered.size() - 1; i++) {
      InstanceChange each = covered.get(i);
      assertThat(stated).contains(withoutNumbers(each.reason()), withoutNumbers(each.detail()));
      assertThat(each.address()).isEqualTo(entry.last().address());
      long millis = covered.get(i + 1).atMillis() - each.atMillis();
      boolean isAsStated = each.evidence().equals(entry.last().evidence());
      outageMillis =
          each.evidence().equals("current") ? 0 : isAsStated ? millis : outageMillis + millis;
      assertThat(outageMillis).as("the outage at %s in %s", each, entry).isLessThan(15_000);
      outageMillis = isAsStated ? 0 : outageMillis;
    }
  }

  private static String withoutNumbers(String text) {
    return text.replaceAll("\\d+", "");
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
