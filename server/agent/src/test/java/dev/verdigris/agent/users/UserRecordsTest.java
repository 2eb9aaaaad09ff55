package dev.verdigris.agent.users;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.access.Role;
import dev.verdigris.access.TokenHash;
import dev.verdigris.agent.users.UserRequest.Changes;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UserRecordsTest {
  private static final TokenHash FIRST = TokenHash.of("first");
  private static final TokenHash SECOND = TokenHash.of("second");

  private final SortedMap<String, String> records = new TreeMap<>();
  private final UserRecords users = new UserRecords(records, "here");

  @BeforeEach
  void addUser() {
    users.add("app", new Changes("write", null, null, null, false, FIRST.text(), null, null, null));
  }

  private static Changes role(String role) {
    return new Changes(role, null, null, null, false, null, null, null, null);
  }

  private static Changes write(String table) {
    return new Changes(null, null, null, List.of(table), false, null, null, null, null);
  }

  /// Applies two edits that start from the same records, as two nodes would.
  private void concurrently(Consumer<UserRecords> one, Consumer<UserRecords> other) {
    var before = new TreeMap<>(records);
    var remote = new TreeMap<>(records);
    one.accept(users);
    other.accept(new UserRecords(remote, "there"));
    remote.entrySet().removeAll(before.entrySet());
    records.putAll(remote);
  }

  @Test
  void revocationSurvivesConcurrentChange() {
    var revoke =
        new Changes(null, null, null, null, false, null, null, null, UserRecords.idOf(FIRST));
    concurrently(one -> one.set("app", revoke), other -> other.set("app", role("read")));
    assertThat(users.user("app").tokens()).isEmpty();
    assertThat(users.user("app").role()).isEqualTo(Role.READ);
  }

  @Test
  void tokenAddedDuringRemovalDoesNotReturnWithName() {
    var add = new Changes(null, null, null, null, false, SECOND.text(), null, null, null);
    concurrently(one -> one.remove("app"), other -> other.set("app", add));
    users.add("app", role("admin"));
    assertThat(users.user("app").tokens()).isEmpty();
  }

  @Test
  void narrowerPermissionWinsWhenRoleAndGrantsChangeConcurrently() {
    concurrently(one -> one.set("app", write("t")), other -> other.set("app", role("admin")));
    assertThat(users.user("app").role()).isEqualTo(Role.WRITE);
  }

  private static Changes policy(String text) {
    return new Changes(null, null, null, null, false, null, null, null, null, text, false);
  }

  @Test
  void userWhoseRulesHaveNotArrivedIsRejected() {
    users.set("app", policy("service write blog"));
    records.remove(records.get("name/app") + "/policy"); // as after a sync of a replaced value

    assertThatThrownBy(() -> users.user("app")).hasMessageContaining("has not been replicated");
  }

  @Test
  void policyWinsOverAConcurrentPromotionToAdmin() {
    concurrently(one -> one.set("app", policy("")), other -> other.set("app", role("admin")));

    assertThat(users.user("app").role()).isEqualTo(Role.WRITE);
    assertThat(users.user("app").policy()).isNotNull();
  }

  @Test
  void laterChangeDoesNotHideTheOriginOfAnother() {
    new UserRecords(records, "stolen").set("app", role("admin"));
    users.set("app", new Changes(null, true, null, null, false, null, null, null, null));

    assertThat(users.origins("app"))
        .filteredOn(each -> "stolen".equals(each.node()))
        .extracting(UserRecords.Origin::item)
        .containsExactly("role");
  }

  @Test
  void valueThatAnEarlierReleaseHasWrittenHasNoOrigin() {
    records.put(records.get("name/app") + "/role", "admin");

    assertThat(users.origins("app"))
        .filteredOn(each -> each.node() == null)
        .extracting(UserRecords.Origin::item)
        .containsExactly("role");
  }

  @Test
  void credentialThatIsAddedAgainIsNotRevokedByItsOldFingerprint() {
    Set<String> revoked = new HashSet<>(users.fingerprints("app").keySet());
    users.set(
        "app",
        new Changes(
            null, null, null, null, false, FIRST.text(), null, null, UserRecords.idOf(FIRST)));
    revoked.removeAll(users.fingerprints("app").keySet());

    users.removeRevoked(revoked);

    assertThat(revoked).hasSize(1);
    assertThat(users.user("app").tokens()).containsExactly(FIRST);
  }

  @Test
  void rejectsInvalidChanges() {
    assertThatThrownBy(() -> users.add("app", role("read"))).hasMessageContaining("exists");
    assertThatThrownBy(() -> users.add("a/b", role("read"))).hasMessageContaining("user name");
    assertThatThrownBy(() -> users.set("app", role("root"))).hasMessageContaining("not a role");
    assertThatThrownBy(() -> users.set("app", write("a*b"))).hasMessageContaining("prefix");
    assertThatThrownBy(() -> users.set("app", write("t\nwrite *"))).hasMessageContaining("control");
    users.set("app", write("t"));
    assertThatThrownBy(() -> users.set("app", role("admin"))).hasMessageContaining("an admin");
  }

  @Test
  void replacementKeepsTheAccountAndItsExpiryIsNoTokenForAnEarlierRelease() {
    String account = records.get("name/app");

    users.replace(new UserRequest.Replacement("app", "key read a", FIRST.text(), Instant.EPOCH));

    assertThat(records).containsEntry("name/app", account);
    assertThat(users.user("app").tokens()).containsExactly(FIRST);
    assertThat(users.user("app").identity().mayReadTable("orders")).isFalse();
    assertThat(users.expiry("app")).isEqualTo(Instant.EPOCH);
    assertThatThrownBy(
            () -> TokenHash.parse(records.getOrDefault(account + "/token/expiry", FIRST.text())))
        .hasMessageContaining("not a valid token hash");
  }
}
