package dev.verdigris.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class IdentitiesTest {
  private static final User READER =
      new User(
          "reader",
          Role.READ,
          List.of(),
          List.of(TokenHash.of("one"), TokenHash.of("two")),
          List.of("reader.example"));

  private final Identities identities =
      new Identities(List.of(User.ofBearerToken("secret"), READER));

  private Login login(String token) {
    return Objects.requireNonNull(identities.byToken(token));
  }

  @Test
  void tokenIdentifiesItsUser() {
    assertThat(login("two").identity()).isEqualTo(READER.identity());
    assertThat(login("secret").identity().role()).isEqualTo(Role.ADMIN);
    assertThat(identities.byToken("")).isNull();
    assertThat(identities.byToken("three")).isNull();
  }

  @Test
  void certificateAuthenticatesOnlyItsUser() {
    assertThat(identities.byCertificate("reader", "reader.example")).isNotNull();
    assertThat(identities.byCertificate("reader", "other.example")).isNull();
    assertThat(identities.byCertificate("bearer-token", "reader.example")).isNull();
  }

  @Test
  void loginBecomesInvalidWhenItsCredentialIsRemoved() {
    Login one = login("one");
    Login two = login("two");

    identities.replaceUsers(
        List.of(
            new User("reader", Role.WRITE, List.of(), List.of(TokenHash.of("two")), List.of())));

    assertThat(identities.revalidate(one)).isNull();
    assertThat(identities.revalidate(two)).isEqualTo(new Identity("reader", Role.WRITE));
  }

  @Test
  void listenersRunAfterTheChangeTakesEffect() {
    var tokens = new AtomicInteger();
    Runnable removeListener =
        identities.onChange(() -> tokens.addAndGet(identities.requiresToken() ? 1 : 10));

    identities.replaceUsers(List.of());
    removeListener.run();
    identities.replaceUsers(List.of(READER));

    assertThat(tokens).hasValue(10);
  }

  @Test
  void trustKeepsTheRoleOfKnownUsersAndMakesOthersAdmins() {
    assertThat(identities.trust("reader").identity().role()).isEqualTo(Role.READ);
    assertThat(identities.trust("anna").identity()).isEqualTo(new Identity("anna", Role.ADMIN));
  }

  @Test
  void toStringOmitsHashes() {
    assertThat(login("one").toString() + READER).doesNotContain(TokenHash.of("one").hex());
  }
}
