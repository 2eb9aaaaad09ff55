package dev.verdigris.sim;

import dev.verdigris.deletion.KeyComparison;
import dev.verdigris.deletion.LocalRows;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Input;
import dev.verdigris.verify.InitialLengths;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/// Runs a [KeyComparison] in virtual time, so that writes and faults occur between its steps.
final class SimKeyComparison {
  /// The time of a request or a response, including the database work.
  private static final Duration ONE_WAY_TIME = Duration.ofMillis(40);

  private final World world;
  private final SimProcess process;
  private final Effect.CompareKeys task;
  private final KeyComparison comparison;
  private final Set<TableRef> askedTables = new HashSet<>();

  SimKeyComparison(World world, SimProcess process, Effect.CompareKeys task) {
    this.world = world;
    this.process = process;
    this.task = task;
    comparison =
        new KeyComparison(
            task, process.host().store.localRows(), world.worldConfig.keyComparison());
  }

  void start() {
    if (world.worldConfig.bugInjection().skipsKeyComparison()) {
      process.repair(this::skip);
    } else {
      perform(comparison.first());
    }
  }

  private void skip() {
    LocalRows rows = process.host().store.localRows();
    rows.begin(InitialLengths.NONE, Timestamp.ZERO, Collections.emptySortedMap());
    rows.finish(task.horizon());
    perform(new KeyComparison.Step.Done(comparison.outcome()));
  }

  private void perform(KeyComparison.Step step) {
    switch (step) {
      case KeyComparison.Step.Ask(var request) -> {
        count(request);
        process.later(ONE_WAY_TIME, () -> deliver(process.askPeer(task.peer(), request)));
      }
      case KeyComparison.Step.Failed _ -> process.handle(new Input.KeysCompared(false));
      case KeyComparison.Step.Done(var outcome) -> {
        world.counters.missedDeletions += outcome.removed();
        process.handle(new Input.HorizonRaised(task.horizon()));
        process.handle(new Input.KeysCompared(true));
      }
    }
  }

  private void count(VerifyRequest request) {
    if (request instanceof VerifyRequest.FindAbsent page && !askedTables.add(page.table())) {
      world.counters.furtherKeyPages++;
    }
    if (comparison.outcome().removed() > 0) {
      world.counters.requestsAfterRemoval++;
    }
  }

  private void deliver(VerifyResponse response) {
    process.later(ONE_WAY_TIME, () -> process.repair(() -> perform(comparison.next(response))));
  }
}
