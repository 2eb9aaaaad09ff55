package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.verdigris.sim.system.WholeSystem;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Verifies that the whole-system simulation detects injected bugs, with seeds that pass without them.
@Tag("long")
class BugDetectionTest {
  /// `SystemSimulationTest` runs the same seeds without a bug.
  private static final int SEEDS = 40;

  private static final String WRONG_ROWS = "WRITES_SURVIVE|TABLES_SURVIVE|EQUALS_SQLITE";

  static Stream<Arguments> bugs() {
    return Stream.of(
        bug("relays and syncs are dropped", Bugs.DROPPED_RELAY, "SETTLES"),
        bug("relays are repeated", Bugs.REPEATED_RELAY, "sent the same chunk"),
        bug("pings are not answered", Bugs.NO_ACK, "SETTLES"),
        bug("suspicions never end", Bugs.ENDLESS_SUSPICION, "SUSPECT"),
        bug("an incarnation is forgotten", Bugs.INCARNATION_REVERTED, "its incarnation fell"),
        bug("two batches run at once", Bugs.TWO_BATCHES, "a second batch"),
        bug("a gap is forgotten", Bugs.LOST_GAP, "advertises .* but has|SETTLES"),
        bug("a head is too high", Bugs.HEAD_ONE_TOO_HIGH, "advertises .* but has"),
        bug("a version is recorded without its rows", Bugs.RECORDED_BUT_NOT_STORED, WRONG_ROWS),
        bug("a chunk counts as a whole version", Bugs.CHUNK_TREATED_AS_COMPLETE, WRONG_ROWS),
        bug("the lower column version wins", Bugs.BROKEN_MERGE_RULE, WRONG_ROWS),
        bug("deletions are ignored", Bugs.DELETIONS_IGNORED, WRONG_ROWS),
        bug("write times are forgotten", Bugs.TIMESTAMPS_DISCARDED, WRONG_ROWS + "|SETTLES"),
        bug("sync omits the last version", Bugs.LAST_VERSION_NOT_SERVED, "SETTLES"),
        bug("sync omits partial versions", Bugs.PARTS_NOT_SERVED, "SETTLES"),
        bug("sessions are never closed", Bugs.SESSION_NOT_CLOSED, "keeps \\d+ streams|SETTLES"),
        bug("stale nodes do not compare keys", Bugs.KEYS_NOT_COMPARED, WRONG_ROWS + "|SETTLES"),
        bug("repairs are dropped", Bugs.REPAIRS_DROPPED, WRONG_ROWS + "|SETTLES"));
  }

  private static Arguments bug(String name, BugInjection bug, String symptom) {
    return arguments(named(name, bug), symptom);
  }

  @ParameterizedTest
  @MethodSource("bugs")
  @Tag("extended")
  void someSeedFailsWithTheSymptom(BugInjection bug, String symptom) {
    Optional<Throwable> failure =
        LongStream.rangeClosed(1, SEEDS)
            .mapToObj(seed -> WholeSystem.findFailure(seed, with(bug)))
            .flatMap(Optional::stream)
            .findFirst();

    assertThat(failure)
        .hasValueSatisfying(each -> assertThat(each).message().containsPattern(symptom));
  }

  /// Forks are rare, so this is the first seed that detects the bug.
  @Test
  void laterSeedFailsIfAForkedActorReissuesNothing() {
    assertThat(WholeSystem.findFailure(54, SystemCluster::new)).isEmpty();
    assertThat(WholeSystem.findFailure(54, with(Bugs.VERSIONS_NOT_REISSUED)).orElseThrow())
        .message()
        .containsPattern(WRONG_ROWS);
  }

  @Test
  void reportHasAShortHistoryAndTheCommandThatReplaysIt() {
    WholeSystem.ClusterFactory clusters = with(Bugs.RECORDED_BUT_NOT_STORED);
    Throwable failure = WholeSystem.findFailure(1, clusters).orElseThrow();

    assertThat(WholeSystem.report(1, failure, clusters))
        .message()
        .containsPattern("shrunk from \\d\\d+ steps to \\d,")
        .contains("host 1 starts", "replay: build/simulate --seed 1 SystemSimulationTest");
  }

  private static WholeSystem.ClusterFactory with(BugInjection bug) {
    return (settings, listener) -> new SystemCluster(settings, listener, bug);
  }
}
