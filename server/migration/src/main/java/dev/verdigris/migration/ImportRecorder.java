package dev.verdigris.migration;

import dev.verdigris.client.Statement;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Passes the outcomes of one dataset to the ledger and the operator. Not thread-safe.
final class ImportRecorder implements Dataset.Outcomes {
  private final String kind;
  private final ImportLedger ledger;
  private final Report report;
  private final Progress progress;
  private long done;
  private int conflicts;

  ImportRecorder(String kind, ImportLedger ledger, Report report, Progress progress) {
    this.kind = kind;
    this.ledger = ledger;
    this.report = report;
    this.progress = progress;
  }

  @Override
  public void copied(String name, @Nullable String hash) {
    ledger.record(kind, name, hash);
    progress.update("copying each " + kind, ++done);
  }

  @Override
  public void commit(Statement change, Map<String, String> hashes, Collection<String> replaced) {
    ledger.commit(change, hashes, replaced);
    done += hashes.size();
    progress.update("copying each " + kind, done);
  }

  @Override
  public void conflicted(String name, String reason) {
    conflicts++;
    report.line("conflict in " + kind + " " + name + ": " + reason);
  }

  int conflicts() {
    return conflicts;
  }
}
