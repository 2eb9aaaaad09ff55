package dev.verdigris.live;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests resumes on a node without peers that starts from an older disk image. The image has change
/// 1, and a client has since received changes 2 and 3.
class SubscriptionIdsTest {
  private static final String ALL = "SELECT * FROM tests";

  @TempDir private Path original = Path.of("");
  @TempDir private Path image = Path.of("");
  private LiveNode node;
  private UUID id;

  @BeforeEach
  void restoreOlderImage() throws IOException {
    try (var before = new LiveNode(original, 1)) {
      var subscriber = before.subscribe(ALL);
      id = subscriber.subscription().id();
      subscriber.lines();
      before.live().makeDurable(id, () -> false);
      before.write("INSERT INTO tests VALUES (1, 'kept')");
      assertThat(subscriber.lines()).hasSize(1);
      copy(original, image);
      before.write("INSERT INTO tests VALUES (2, 'lost'), (3, 'lost')");
      assertThat(subscriber.lines()).hasSize(2);
    }
    node = new LiveNode(image, 1);
    node.write("INSERT INTO tests VALUES (4, 'new'), (5, 'new'), (6, 'new')");
    node.live().awaitPublished();
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path target = to.resolve(from.relativize(file));
        Files.createDirectories(requireNonNull(target.getParent()));
        Files.copy(file, target);
      }
    }
  }

  @AfterEach
  void close() {
    node.close();
  }

  private void restart() {
    node.close();
    node = new LiveNode(image, 1);
  }

  private boolean resumes(UUID subscription, long after) {
    return node.live().subscribeExisting(subscription, new Start.After(after)) != null;
  }

  private Subscription resumeByText(Start start) {
    return node.subscribe(ALL, Statement::expandedSql, start).subscription();
  }

  @Test
  void rejectsResumeAfterLostChangeWhoseIdWasAssignedAgain() {
    assertThat(resumes(id, 3)).isFalse();
  }

  @Test
  void rejectsResumeAfterLostChangeAlsoAfterAnotherRestart() {
    restart();

    assertThat(resumes(id, 3)).isFalse();
  }

  @Test
  void rejectsResumeByTextAfterLostChange() {
    var start = new Start.InBatches(new Start.After(3));
    assertThatThrownBy(() -> resumeByText(start)).hasMessageContaining("subscribe again");
  }

  @Test
  void newSubscriberResumesByTextWhileAnEarlierIdIsUnused() {
    UUID fresh = node.subscribe(ALL).subscription().id();

    assertThat(resumeByText(new Start.After(4)).id()).isEqualTo(fresh);
    restart();
    assertThat(resumeByText(new Start.After(4)).id()).isEqualTo(fresh);
  }

  @Test
  void resumeBesideOpenStreamsLeavesThemRunning() {
    var other = node.subscribeExisting(id, new Start.After(1));
    other.lines();

    var first = node.subscribeExisting(id, new Start.After(4));
    var second = node.subscribeExisting(id, new Start.After(4));
    node.write("INSERT INTO tests VALUES (7, 'new')");

    for (var each : List.of(other, first, second)) {
      assertThat(each.lines()).singleElement().asString().startsWith("{\"change\"");
    }
  }

  @Test
  void newSubscriberGetsAnotherIdAndResumesWithIt() {
    UUID fresh = node.subscribe(ALL).subscription().id();

    assertThat(node.subscribe(ALL).subscription().id()).isEqualTo(fresh).isNotEqualTo(id);
    assertThat(resumes(fresh, 3)).isTrue();
    assertThat(resumes(id, 3)).isFalse();
    restart();
    assertThat(resumes(fresh, 3)).isTrue();
  }

  @Test
  void clientAtStoredChangeResumesRepeatedlyBesideNewSubscriber() {
    node.subscribe(ALL);

    assertThat(node.subscribeExisting(id, new Start.After(1)).lines()).hasSize(3);
    assertThat(resumes(id, 3)).isTrue();
    restart();
    assertThat(resumes(id, 4)).isTrue();
    assertThat(node.live().list()).hasSize(1);
  }

  @Test
  void resumeByTextAtStoredChangeKeepsTheId() {
    assertThat(resumeByText(new Start.After(1)).id()).isEqualTo(id);
    assertThat(resumeByText(new Start.After(4)).id()).isEqualTo(id);
  }

  @Test
  void rejectedResumeRevokesTheIdForAllItsClients() {
    assertThat(resumes(id, 3)).isFalse();

    assertThat(resumes(id, 1)).isFalse();
    restart();
    assertThat(resumes(id, 1)).isFalse();
    assertThat(node.subscribe(ALL).lines()).hasSize(6);
  }

  @Test
  void rejectsChangeThatWasNotAssignedYetWithoutRevokingAnIdInUse() {
    assertThat(resumes(id, 1)).isTrue();

    assertThat(resumes(id, 5)).isFalse();
    assertThat(resumes(id, 4)).isTrue();
  }

  @Test
  void forkRejectsClientWhoseIdAnotherClientHadReactivated() {
    UUID fresh = node.subscribe(ALL).subscription().id();
    assertThat(resumes(id, 1)).isTrue();

    node.live().revokeAfterFork(false);
    restart();

    assertThat(resumes(id, 3)).isFalse();
    assertThat(resumes(fresh, 4)).isTrue();
  }

  @Test
  void noClientReactivatesAnIdAfterAFork() {
    node.live().revokeAfterFork(false);
    restart();

    assertThat(resumes(id, 1)).isFalse();
    assertThat(resumes(id, 3)).isFalse();
  }

  @Test
  void clientOfARevokedIdCannotResumeByText() {
    assertThat(resumes(id, 3)).isFalse();
    node.subscribe(ALL);

    assertThatThrownBy(() -> resumeByText(new Start.After(3)))
        .hasMessageContaining("subscribe again");
  }

  @Test
  void forkOfMemoryCopyAlsoRejectsIdsThatTheProcessHasIssued() {
    UUID fresh = node.subscribe(ALL).subscription().id();

    node.live().revokeAfterFork(true);
    restart();

    assertThat(resumes(fresh, 4)).isFalse();
  }

  @Test
  void earlierIdExpiresUnlessAClientHasResumed() {
    UUID resumed = node.subscribe(ALL).subscription().id();
    restart();
    node.subscribe(ALL);
    assertThat(resumes(resumed, 4)).isTrue();

    node.advanceClock(LiveConfig.IDLE_TIMEOUT_DEFAULT.minus(Duration.ofMinutes(1)));
    node.live().awaitPublished();
    assertThat(node.live().info(id)).isNotNull();
    node.advanceClock(Duration.ofMinutes(1));
    node.live().awaitPublished();

    assertThat(node.live().info(id)).isNull();
    assertThat(resumes(resumed, 4)).isTrue();
  }

  @Test
  void numberOfIdsIsLimited() {
    var issued = new ArrayList<UUID>();
    for (int i = 0; i < SubscriptionIds.PER_QUERY_MAX; i++) {
      issued.add(node.subscribe(ALL).subscription().id());
      restart();
    }

    assertThat(node.live().info(id)).isNull();
    assertThat(issued).allMatch(kept -> node.live().info(kept) != null);
  }

  @Test
  void queryOfReleaseWithoutSubscriptionTableKeepsItsId() {
    node.close();
    try (Connection results = ResultTables.writer(node.results())) {
      results.exec("DROP TABLE IF EXISTS subscription");
    }
    node = new LiveNode(image, 1);

    assertThat(resumes(id, 4)).isTrue();
  }
}
