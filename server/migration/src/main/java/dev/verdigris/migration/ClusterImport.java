package dev.verdigris.migration;

import dev.verdigris.consul.ConsulClient;
import dev.verdigris.discovery.consulapi.kv.KvStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Copies what belongs to the whole cluster from Consul. It reads everything before it changes anything.
final class ClusterImport {
  /// What an import has read.
  ///
  /// @param conflicts the number of items that it has left as they are
  /// @param hosts those that run Verdigris
  /// @param acls null if Consul has none
  record Result(
      int conflicts,
      Keys keys,
      List<Dataset> others,
      Set<String> hosts,
      @Nullable ConsulAcls acls,
      ImportLedger ledger) {}

  private final ConsulAgent consul;
  private final LocalNode node;
  private final ImportOptions options;
  private final Report report;
  private final Progress progress;

  ClusterImport(
      ConsulAgent consul, LocalNode node, ImportOptions options, Report report, Progress progress) {
    this.consul = consul;
    this.node = node;
    this.options = options;
    this.report = report;
    this.progress = progress;
  }

  Result run() throws IOException {
    node.requireDatacenterOf(consul);
    ConsulAcls acls = ConsulAcls.requireFullView(consul);
    ImportLedger ledger = ImportLedger.open(node, consul);
    var excluded = new HashSet<>(ImportLedger.excludedPrefixes(node));
    excluded.addAll(options.excluded());
    // Before Consul is read: what a concurrent import records later would look as if Consul had
    // deleted it.
    NodeKeys ours = NodeKeys.readAll(node);
    var recorded = new HashMap<String, Map<String, ImportPlan.Recorded>>();
    for (String kind : List.of(Queries.KIND, ExternalNodes.KIND, Tokens.KIND)) {
      recorded.put(kind, ImportLedger.read(node, kind));
    }
    Keys keys = Keys.read(consul.api(), excluded, progress);
    if (keys.inConsul().size() > KvStore.KEYS_MAX) {
      throw new MigrationException(
          "Consul has %d keys, but the limit is %d; leave some out with `verdigris consul import --exclude PREFIX`"
              .formatted(keys.inConsul().size(), KvStore.KEYS_MAX));
    }
    Set<String> hosts = node.hosts();
    List<Dataset> others = readOthers(consul.api(), hosts, acls, progress);
    list("leaving out", "the keys with the prefix", new TreeSet<>(excluded));
    if (!options.isDryRun()) {
      ledger.begin(options.excluded());
    }
    int conflicts = copy(keys, ours.hashes(), ours.recorded(), ledger);
    for (Dataset each : others) {
      conflicts +=
          copy(
              each, each.readNode(node), Objects.requireNonNull(recorded.get(each.kind())), ledger);
    }
    return new Result(conflicts, keys, others, hosts, acls, ledger);
  }

  /// Reads everything but the keys, always in the same order.
  static List<Dataset> readOthers(
      ConsulClient api, Set<String> hosts, @Nullable ConsulAcls acls, Progress progress)
      throws IOException {
    var datasets =
        new ArrayList<Dataset>(List.of(Queries.read(api), ExternalNodes.read(api, hosts)));
    if (acls != null) {
      datasets.add(Tokens.read(api, acls.withoutCache(), progress));
    }
    return datasets;
  }

  /// Returns the number of conflicts.
  private int copy(
      Dataset data,
      Map<String, String> ours,
      Map<String, ImportPlan.Recorded> recorded,
      ImportLedger ledger)
      throws IOException {
    String kind = data.kind();
    Map<String, String> inConsul = data.inConsul();
    ImportPlan plan =
        ImportPlan.of(inConsul, ours, recorded, ledger.source(), options.overwrites());
    var outcomes = new ImportRecorder(kind, ledger, report, progress);
    data.unsupported()
        .forEach((name, reason) -> report.line("skipped " + kind + " " + name + ": " + reason));
    plan.conflicts().forEach(outcomes::conflicted);
    List<String> writtenBack =
        options.writesBack() && data instanceof Keys keys
            ? plan.changedHere().stream()
                .filter(key -> !keys.isExcluded(key) && !keys.unsupported().containsKey(key))
                .toList()
            : List.of();
    if (options.isDryRun()) {
      list("would write", kind, plan.writes().keySet());
      list("would delete", kind, plan.deletes().keySet());
      list("would write back", kind, writtenBack);
    } else {
      try {
        plan.settled().forEach(name -> outcomes.copied(name, inConsul.get(name)));
        data.apply(node, plan, outcomes);
        if (data instanceof Keys keys) {
          for (String key : writtenBack) {
            keys.writeBack(node, key, outcomes);
          }
        }
      } finally {
        ledger.flush();
      }
    }
    report.line(
        "%s: %d in Consul, %d to write, %d to delete, %d changed only in Verdigris%s"
            .formatted(
                kind,
                inConsul.size(),
                plan.writes().size(),
                plan.deletes().size(),
                plan.changedHere().size(),
                writtenBack.isEmpty() ? "" : ", " + writtenBack.size() + " to write back"));
    if (options.writesBack() && data instanceof Keys keys) {
      list(
          "not writing back the excluded",
          kind,
          plan.changedHere().stream().filter(keys::isExcluded).toList());
    }
    return outcomes.conflicts();
  }

  private void list(String action, String kind, Collection<String> names) {
    if (!names.isEmpty()) {
      report.line(action + " " + kind + " " + Report.some(names));
    }
  }
}
