package dev.verdigris.backup;

import static dev.verdigris.access.UserRecordNames.SPACE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.backup.Restore.Identity;
import dev.verdigris.backup.Restore.Policy;
import dev.verdigris.backup.Restore.UnverifiedUsers;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.node.storage.BackupProgress;
import dev.verdigris.node.storage.BackupRejectedException;
import dev.verdigris.store.database.ClusterIdentity;
import dev.verdigris.store.database.DatabaseCheck;
import dev.verdigris.store.database.ProtectedRecordsFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that a restore neither revives users nor mixes clusters.
class RestoreAccessTest {
  private static final Map<String, String> BACKED_UP =
      Map.of(
          "enabled", "true",
          "name/ann", "1",
          "1/role", "admin",
          "1/password", "first-hash",
          "1/token/a", "leaked",
          "name/bob", "2",
          "2/token/b", "bob's",
          "name/cat", "3",
          "3/token/c", "cat's");

  @TempDir private Path directory;
  private Path database = Path.of("");
  private Path backup = Path.of("");

  @BeforeEach
  void backUp() throws IOException {
    database = directory.resolve("state.db");
    backup = directory.resolve("backup.db");
    TestNode.populate(database, Snapshots.newActor(), "INSERT INTO t VALUES (1, 'first')");
    edit(records -> records.putAll(BACKED_UP));
    identity("old").saveTo(database);
    Backup.run(database, backup, false, Backup.Clocks.KEEP, BackupProgress.NONE, () -> false);
  }

  static Stream<Identity> rollbacks() {
    return Stream.of(new Identity.Fresh(), new Identity.Own(), new Identity.NewCluster());
  }

  @ParameterizedTest
  @MethodSource("rollbacks")
  void laterRemovalsAndChangesOfUsersSurvive(Identity identity) throws IOException {
    edit(records -> {
      records.keySet().removeAll(List.of("1/token/a", "name/bob", "2/token/b"));
      records.putAll(Map.of("1/role", "read", "1/password", "second-hash"));
    });
    assertThat(restore(identity, Policy.DEFAULT)).anyMatch(note -> note.endsWith(": ann, bob"));
    assertThat(records())
        .isEqualTo(
            Map.of(
                "enabled", "true",
                "name/ann", "1",
                "1/role", "read",
                "1/password", "second-hash",
                "name/cat", "3",
                "3/token/c", "cat's"));
    assertThat(ClusterIdentity.of(database)).isEqualTo(identity("old"));
  }

  @Test
  void reusedNameDoesNotReturnToItsFormerAccount() throws IOException {
    edit(records -> records.keySet().removeAll(List.of("name/bob", "2/token/b")));
    edit(records -> records.putAll(Map.of("name/bob", "4", "4/token/d", "new")));
    restore(new Identity.NewCluster(), Policy.DEFAULT);
    assertThat(records()).doesNotContainKeys("name/bob", "2/token/b", "4/token/d");
  }

  @Test
  void usersNeedDecisionIfDatabaseIsLostUnreadableOrEmpty() throws IOException {
    Files.delete(database);
    assertNeedsDecision("ann, bob, cat");
    assertThat(database).doesNotExist();
    Files.writeString(database, "damaged".repeat(1_000));
    assertNeedsDecision("ann, bob, cat");
    Files.delete(database);
    TestNode.populate(database, Snapshots.newActor());
    assertNeedsDecision("ann, bob, cat");

    assertThat(restore(new Identity.Fresh(), users(UnverifiedUsers.KEEP)))
        .anyMatch(note -> note.endsWith("a peer knows of that: ann, bob, cat"));
    assertThat(records()).isEqualTo(BACKED_UP);
    Files.delete(database);
    restore(new Identity.Fresh(), users(UnverifiedUsers.REMOVE));
    assertThat(records()).containsOnlyKeys("enabled");
  }

  @Test
  void secondReseedListsOnlyUsersThatDiffer() throws IOException {
    edit(records -> records.keySet().removeAll(List.of("name/bob", "2/token/b")));
    restore(new Identity.NewCluster(), Policy.DEFAULT);
    assertNeedsDecision("bob");
    restore(new Identity.NewCluster(), users(UnverifiedUsers.REMOVE));
    assertThat(records()).containsKeys("name/ann", "name/cat").doesNotContainKey("name/bob");
  }

  @Test
  void backupWithResetClocksKeepsItsClusterAndRevivesNoUser() throws IOException {
    Backup.run(database, backup, true, Backup.Clocks.RESET, BackupProgress.NONE, () -> false);
    assertThat(ClusterIdentity.of(backup)).isEqualTo(identity("old"));
    edit(records -> records.remove("1/token/a"));
    assertNeedsDecision("ann");
  }

  @ParameterizedTest
  @MethodSource("rollbacks")
  void backupOfAnotherClusterIsRejectedUnlessDeclaredOwn(Identity identity) throws IOException {
    identity("new").saveTo(database);
    byte[] before = Files.readAllBytes(database);
    assertThatThrownBy(() -> restore(identity, Policy.DEFAULT))
        .isInstanceOf(BackupRejectedException.class)
        .hasMessageContaining("is from another cluster");
    assertThat(database).hasBinaryContent(before);
    restore(identity, new Policy(List.of("new"), true, UnverifiedUsers.REJECT));
    assertThat(ClusterIdentity.of(database)).isEqualTo(identity("new", "old"));
  }

  @Test
  void foreignDatabaseDoesNotVouchForItsBackup() {
    assertThatThrownBy(() -> restore(new Identity.Fresh(), trusting("new")))
        .hasMessageContaining("is from another cluster");
  }

  @Test
  void backupFromBeforeRotationIsAccepted() throws IOException {
    identity("new", "old").saveTo(database);
    restore(new Identity.Fresh(), trusting("new"));
    assertThat(ClusterIdentity.of(database).isForeignTo(List.of("new"))).isFalse();
  }

  @Test
  void importKeepsRowsButNoUserAndLeavesAuthenticationRequired() throws IOException {
    Files.delete(database);
    edit(records -> records.putAll(Map.of("enabled", "true", "name/dan", "9")));
    restore(new Identity.Import(), trusting("new"));
    assertThat(Files.readString(database, StandardCharsets.ISO_8859_1))
        .doesNotContain("first-hash");
    assertThat(records()).containsOnlyKeys("enabled");
    assertThat(ClusterIdentity.of(database)).isEqualTo(identity("new"));
    try (TestNode node = TestNode.start(database, Snapshots.newActor())) {
      assertThat(node.rows()).isEqualTo("1first");
    }
  }

  private void assertNeedsDecision(String users) {
    assertThatThrownBy(() -> restore(new Identity.Fresh(), Policy.DEFAULT))
        .isInstanceOf(BackupRejectedException.class)
        .hasMessageContaining("removed later: " + users + ". Add --unverified-users");
  }

  @ParameterizedTest
  @MethodSource("rollbacks")
  void policyThatWasAddedAfterTheBackupSurvives(Identity identity) throws IOException {
    Map<String, String> policy =
        Map.of("2/policy", "service write blog", "2/token/policy", "policy");
    edit(records -> records.putAll(policy));

    assertThat(restore(identity, Policy.DEFAULT)).anyMatch(note -> note.endsWith(": bob"));
    assertThat(records()).containsAllEntriesOf(policy);
  }

  private List<String> restore(Identity identity, Policy policy) throws IOException {
    List<String> notes =
        Restore.run(backup, database, identity, policy, BackupProgress.NONE).notes();
    assertThat(DatabaseCheck.run(database, CheckProgress.NONE).findings()).isEmpty();
    return notes;
  }

  private void edit(Consumer<SortedMap<String, String>> edit) {
    try (TestNode node = TestNode.start(database, Snapshots.newActor())) {
      node.store().protectedRecords().update(SPACE, edit);
    }
  }

  private Map<String, String> records() {
    return ProtectedRecordsFile.read(database, SPACE);
  }

  private static ClusterIdentity identity(String... authorities) {
    return new ClusterIdentity(List.of(authorities), false);
  }

  private static Policy users(UnverifiedUsers decision) {
    return new Policy(List.of(), false, decision);
  }

  private static Policy trusting(String authority) {
    return new Policy(List.of(authority), false, UnverifiedUsers.REJECT);
  }
}
