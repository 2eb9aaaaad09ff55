package dev.verdigris.cli.consul;

import dev.verdigris.cli.support.CommandFailedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Copies what belongs to the whole cluster from Consul. It reads everything before it changes anything.
final class ClusterImport {
  /// @param overwrites whether Consul wins conflicts
  /// @param writesBack whether to copy the keys that only Verdigris has changed to Consul
  /// @param excluded prefixes of keys to leave out, besides those of earlier imports
  record Options(boolean isDryRun, boolean overwrites, boolean writesBack, List<String> excluded) {}

  private final ConsulAgent consul;
  private final LocalNode node;
  private final Options options;
  private final Report report;
  private final Progress progress;
  private int conflicts;

  ClusterImport(
      ConsulAgent consul, LocalNode node, Options options, Report report, Progress progress) {
    this.consul = consul;
    this.node = node;
    this.options = options;
    this.report = report;
    this.progress = progress;
  }

  /// Returns the number of conflicts, whose items it leaves as they are.
  int run() throws IOException {
    node.requireDatacenterOf(consul);
    ConsulAcls acls = ConsulAcls.requireFullView(consul);
    ImportLedger ledger = ImportLedger.open(node, consul);
    var excluded = new HashSet<>(ImportLedger.excludedPrefixes(node));
    excluded.addAll(options.excluded());
    Keys keys = Keys.read(consul.api(), excluded, progress);
    if (keys.inConsul().size() > Keys.KEYS_MAX) {
      throw new CommandFailedException(
          "Consul has %d keys, but the limit is %d; leave some out with `verdigris consul import --exclude PREFIX`"
              .formatted(keys.inConsul().size(), Keys.KEYS_MAX));
    }
    var datasets =
        new ArrayList<Dataset>(
            List.of(keys, Queries.read(consul.api()), ExternalNodes.read(consul.api())));
    if (acls != null) {
      datasets.add(Tokens.read(consul.api(), acls, progress));
    }
    list("leaving out", "the keys with the prefix", new TreeSet<>(excluded));
    if (!options.isDryRun()) {
      ledger.begin(options.excluded());
    }
    for (Dataset each : datasets) {
      copy(each, ledger);
    }
    return conflicts;
  }

  private void copy(Dataset data, ImportLedger ledger) throws IOException {
    String kind = data.kind();
    Map<String, String> inConsul = data.inConsul();
    ImportPlan plan =
        ImportPlan.of(
            inConsul,
            data.readNode(node),
            ImportLedger.read(node, kind),
            ledger.source(),
            options.overwrites());
    var outcomes = new Recorder(kind, ledger);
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
  }

  private void list(String action, String kind, Collection<String> names) {
    if (!names.isEmpty()) {
      report.line(action + " " + kind + " " + Report.some(names));
    }
  }

  private final class Recorder implements Dataset.Outcomes {
    private final String kind;
    private final ImportLedger ledger;
    private long done;

    Recorder(String kind, ImportLedger ledger) {
      this.kind = kind;
      this.ledger = ledger;
    }

    @Override
    public void copied(String name, @Nullable String hash) {
      ledger.record(kind, name, hash);
      progress.update("copying each " + kind, ++done);
    }

    @Override
    public void conflicted(String name, String reason) {
      conflicts++;
      report.line("conflict in " + kind + " " + name + ": " + reason);
    }
  }
}
