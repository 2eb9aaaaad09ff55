package dev.verdigris.deletion;

import dev.verdigris.model.PackedKey;
import dev.verdigris.protocol.Effect;
import dev.verdigris.verify.InitialLengths;
import dev.verdigris.verify.LiveKey;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes an [Effect.CompareKeys]: asks a peer about each local row whose tombstone it may have
/// collected, a page at a time. The caller transports the requests.
///
/// No transaction spans two steps, so clients keep writing. The horizon is adopted last, so a node
/// whose comparison is interrupted is still stale, and repeats it.
public final class KeyComparison {
  /// Simulations shrink these limits.
  ///
  /// @param pageRows the most rows that one step scans
  /// @param pendingRows findings are resolved together up to this many rows. Clients then usually see related rows
  ///     of several tables, such as a host and its instances, disappear in one transaction
  public record Limits(int pageRows, int pendingRows) {
    public static final Limits DEFAULT = new Limits(VerifyRequest.FindAbsent.ROWS_MAX, 32_768);
  }

  /// Findings of this size are resolved, however few rows they have.
  private static final int PENDING_BYTES_MAX = 4 << 20;

  /// The approximate size of an epoch in a finding, with its share of the writers' versions.
  private static final int EPOCH_BYTES = 128;

  private final Effect.CompareKeys task;
  private final LocalRows local;
  private final Limits limits;
  private final ArrayDeque<TableRef> tables = new ArrayDeque<>();
  private final List<LocalRows.Finding> pending = new ArrayList<>();
  private int pendingRows;
  private long pendingBytes;
  private InitialLengths lengths = InitialLengths.NONE;
  private @Nullable PackedKey after;
  private VerifyRequest request = new VerifyRequest.ListCollected();
  private LocalRows.Outcome outcome = LocalRows.Outcome.NONE;

  /// What the caller must do next.
  public sealed interface Step {
    /// Send the request to the peer, and pass the response to [KeyComparison#next].
    record Ask(VerifyRequest request) implements Step {}

    record Done(LocalRows.Outcome outcome) implements Step {}

    record Failed(String reason) implements Step {}
  }

  public KeyComparison(Effect.CompareKeys task, LocalRows local) {
    this(task, local, Limits.DEFAULT);
  }

  public KeyComparison(Effect.CompareKeys task, LocalRows local, Limits limits) {
    this.task = task;
    this.local = local;
    this.limits = limits;
  }

  /// Sends a request to the peer, and waits for the response.
  @FunctionalInterface
  public interface BlockingPeer<X extends Exception> {
    VerifyResponse ask(VerifyRequest request) throws X;
  }

  /// Runs all steps on the calling thread.
  ///
  /// @throws IllegalStateException if a request fails
  public <X extends Exception> LocalRows.Outcome run(BlockingPeer<X> peer) throws X {
    Step step = first();
    while (true) {
      switch (step) {
        case Step.Ask(var next) -> step = next(peer.ask(next));
        case Step.Failed(var reason) -> throw new IllegalStateException(reason);
        case Step.Done(var result) -> {
          return result;
        }
      }
    }
  }

  /// Returns what the steps so far have done.
  public LocalRows.Outcome outcome() {
    return outcome;
  }

  public Step first() {
    return new Step.Ask(request);
  }

  public Step next(VerifyResponse response) {
    if (request instanceof VerifyRequest.ListCollected
        && response instanceof VerifyResponse.Collected collected) {
      if (!collected.replica().equals(task.peer())) {
        return new Step.Failed("another node has taken the peer's address");
      }
      lengths = collected.lengths();
      tables.addAll(local.begin(lengths, collected.lamportTime(), task.missing()));
      tables.removeIf(table -> lengths.of(table.name()) == 1);
    } else if (request instanceof VerifyRequest.FindAbsent asked
        && response instanceof VerifyResponse.Absent absent) {
      if (!absent.rows().isEmpty()) {
        add(new LocalRows.Finding(asked.table(), absent));
      }
    } else {
      return new Step.Failed(
          response instanceof VerifyResponse.Failed failed
              ? failed.detail()
              : "the response does not match the request");
    }
    return nextPage();
  }

  private void add(LocalRows.Finding finding) {
    List<LiveKey> rows = finding.absent().rows();
    pending.add(finding);
    pendingRows += rows.size();
    pendingBytes += (long) EPOCH_BYTES * finding.absent().epochs().size();
    pendingBytes += rows.stream().mapToLong(row -> row.key().bytes().length).sum();
    if (pendingRows >= limits.pendingRows() || pendingBytes >= PENDING_BYTES_MAX) {
      resolvePending();
    }
  }

  private void resolvePending() {
    if (!pending.isEmpty()) {
      outcome = outcome.plus(local.resolve(List.copyOf(pending)));
      pending.clear();
      pendingRows = 0;
      pendingBytes = 0;
    }
  }

  private Step nextPage() {
    while (!tables.isEmpty()) {
      TableRef table = tables.element();
      LocalRows.Page page = local.read(table, after, lengths.of(table.name()), limits.pageRows());
      after = page.stoppedAt();
      if (after == null) {
        tables.remove();
      }
      if (!page.request().rows().isEmpty()) {
        request = page.request();
        return new Step.Ask(request);
      }
    }
    resolvePending();
    local.finish(task.horizon());
    return new Step.Done(outcome);
  }
}
