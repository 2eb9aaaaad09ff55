package dev.verdigris.sim.system;

import dev.verdigris.model.Position;
import dev.verdigris.sim.Endpoint;
import dev.verdigris.sim.SystemCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What all applications share: they send their requests through this class, which records the responses and
/// checks what they promise.
final class Clients {
  /// The default of the product.
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  final SystemCluster cluster;
  final Journal journal;
  final AcknowledgedWrites writes = new AcknowledgedWrites();
  final DiscardedWrites discarded;

  /// The tables that every node has from its start. A token does not promise the others, whose definitions
  /// may come from another writer.
  private final List<TrackedTable> tables = new ArrayList<>();

  private int values;
  private boolean hasAlteredRows;

  /// @param write null if the transaction has failed, or has changed no replicated row
  record Result(Endpoint.Response response, @Nullable Write write) {}

  Clients(SystemCluster cluster, Journal journal) {
    this.cluster = cluster;
    this.journal = journal;
    discarded = new DiscardedWrites(cluster.health());
  }

  TrackedTable track(TrackedTable table) {
    tables.add(table);
    return table;
  }

  /// Returns a value that no other write has.
  String newValue() {
    return "v" + ++values;
  }

  Result execute(Endpoint node, List<String> statements) {
    return record(node, String.join("; ", statements), node.execute(statements));
  }

  Result record(Endpoint node, String request, Endpoint.Response response) {
    Position token = response.token();
    Write write = token == null ? null : writes.add(node, token);
    if (write != null) {
      journal.add(node + ", " + write + ": " + request + noticesOf(response));
    } else if (response.error() != null) {
      journal.add(node + " rejects " + request + ": " + response.error());
    }
    return new Result(response, write);
  }

  private static String noticesOf(Endpoint.Response response) {
    return response.notices().isEmpty() ? "" : "; with the notices " + response.notices();
  }

  /// Sends a request, and adds the rows that it changes to the histories of these tables.
  Result recordChanges(Endpoint node, List<TrackedTable> changed, Supplier<Result> request) {
    List<Rows> before = changed.stream().map(table -> table.read(node)).toList();
    Result result = request.get();
    Write write = result.write();
    for (int i = 0; write != null && i < changed.size(); i++) {
      TrackedTable table = changed.get(i);
      table.history().record(write, before.get(i), table.read(node), List.of());
    }
    return result;
  }

  /// Waits as a request with the tokens of these writes does. If the node serves it, it must show them.
  void awaitTokens(Endpoint node, List<Write> awaited, Duration timeout, Consumer<Boolean> onEnd) {
    List<Write> latest = AcknowledgedWrites.latestOfEachOrigin(awaited);
    node.awaitTokens(
        AcknowledgedWrites.tokensOf(latest),
        timeout,
        isServed -> {
          if (isServed) {
            writes.onServed(node, latest);
            findContradiction(node, write -> latest.stream().anyMatch(each -> each.covers(write)))
                .ifPresent(reason -> {
                  throw new Violation(
                      Violation.Rule.WRITES_SURVIVE,
                      "%s serves the tokens of %s, but %s".formatted(node, latest, reason));
                });
          }
          onEnd.accept(isServed);
        });
  }

  /// Waits as a write with `replicas` does. If it succeeds, that many other hosts must have the write.
  void awaitReplicas(Result result, int replicas, Duration timeout, Consumer<Boolean> onEnd) {
    Write write = result.write();
    if (write == null) {
      return;
    }
    write.origin.awaitReplicas(
        result.response(),
        replicas,
        timeout,
        isReplicated -> {
          if (isReplicated) {
            journal.add(write + " has " + replicas + " replicas");
            writes.onReplicated(write, replicas);
            requireCopies(write.origin.host(), write::covers, replicas - write.disksLostSince);
          }
          onEnd.accept(isReplicated);
        });
  }

  /// Fails unless this many hosts besides `writer` show the writes. One that is down, or has parked versions, counts as showing them.
  void requireCopies(int writer, Predicate<Write> promised, int copies) {
    var lacking = new ArrayList<String>();
    List<Integer> others = cluster.hosts().stream().filter(host -> host != writer).toList();
    for (int host : others) {
      cluster
          .connect(host)
          .filter(node -> !node.hasParkedVersions())
          .flatMap(node -> findContradiction(node, promised))
          .ifPresent(reason -> lacking.add("on host " + host + ", " + reason));
    }
    if (others.size() - lacking.size() < copies) {
      throw new Violation(
          Violation.Rule.WRITES_SURVIVE,
          "host %d has reported %d other copies of its writes, but %s"
              .formatted(writer, copies, lacking));
    }
  }

  /// Describes a cell on a node that contradicts the required writes, if there is one.
  Optional<String> findContradiction(Endpoint node, Predicate<Write> required) {
    Supplier<Optional<String>> search =
        () ->
            tables.stream()
                .flatMap(table -> table.findContradiction(node, required, discarded).stream())
                .findFirst();
    if (hasAlteredRows || search.get().isEmpty()) {
      return Optional.empty();
    }
    pollDiscardedWrites();
    return search.get();
  }

  /// Accepts any rows from requests that end while a disk has altered ones.
  void withAlteredRows(Runnable alterAndRepair) {
    hasAlteredRows = true;
    alterAndRepair.run();
    hasAlteredRows = false;
  }

  void pollDiscardedWrites() {
    cluster.runningNodes().forEach(discarded::poll);
  }
}
