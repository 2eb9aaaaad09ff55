package dev.verdigris.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.node.status.ProblemRegistry;
import dev.verdigris.node.storage.DatabaseLock;
import dev.verdigris.protocol.Event;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ActorResetHandlerTest {
  private static final ActorId FORKED = new ActorId(0, 1);

  private final ProblemRegistry problems = new ProblemRegistry();
  @TempDir private Path directory;

  /// Handles an event, and returns whether the next start uses a new actor.
  private boolean endsActor(Event event) throws IOException {
    Path database = directory.resolve("state.db");
    try (DatabaseLock lock = DatabaseLock.acquire(database);
        var lockWriter = ActorResetHandler.newLockWriter()) {
      lock.markRunning();
      new ActorResetHandler(lock, lockWriter, new Termination(), problems).onEvent(event, 0);
    }
    try (DatabaseLock lock = DatabaseLock.acquire(database)) {
      return lock.actorEnded();
    }
  }

  @Test
  void onlyAForkOfTheLocalActorEndsIt() throws IOException {
    assertThat(endsActor(new Event.ActorForked(FORKED, false))).isFalse();
    assertThat(endsActor(new Event.ActorForked(FORKED, true))).isTrue();
    assertThat(problems.has(ProblemCode.DUPLICATE_ACTOR)).isTrue();
  }

  @Test
  void eventLoopLeavesTheLockFileToAnotherThread() throws IOException {
    var writes = new ArrayList<Runnable>();
    try (DatabaseLock lock = DatabaseLock.acquire(directory.resolve("state.db"))) {
      new ActorResetHandler(lock, writes::add, new Termination(), problems)
          .onEvent(new Event.ActorForked(FORKED, true), 0);
      assertThat(directory.resolve("state.db-lock")).isEmptyFile();

      writes.forEach(Runnable::run);

      assertThat(directory.resolve("state.db-lock")).isNotEmptyFile();
    }
  }

  @Test
  void forkIsAProblemUntilItsRecoveryEnds() throws IOException {
    assertThat(endsActor(new Event.ForkRecovery(List.of(FORKED)))).isFalse();
    assertThat(problems.list())
        .singleElement()
        .matches(problem -> problem.message().contains(FORKED.toString()));
    assertThat(endsActor(new Event.ForkRecovery(List.of()))).isFalse();
    assertThat(problems.list()).isEmpty();
  }
}
