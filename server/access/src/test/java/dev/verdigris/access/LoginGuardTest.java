package dev.verdigris.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.access.LoginGuard.Protocol;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoginGuardTest {
  private static final InetAddress CLIENT = InetAddress.ofLiteral("2001:db8::1");
  private static final InetAddress SAME_NETWORK = InetAddress.ofLiteral("2001:db8::2");
  private static final InetAddress OTHER = InetAddress.ofLiteral("192.0.2.1");
  private static final String LONG_TOKEN = "x".repeat(LoginGuard.UNGUESSABLE_TOKEN_CHARS);

  private long nanos;
  private final LoginGuard guard =
      new LoginGuard(
          new Identities(
              List.of(
                  new User(
                      "app",
                      Role.READ,
                      List.of(),
                      List.of(TokenHash.of("short"), TokenHash.of(LONG_TOKEN)),
                      List.of()))),
          () -> nanos);

  private void guessUpToLimit() {
    for (int i = 0; i < LoginGuard.BURST; i++) {
      assertThat(guard.rejectToken(Protocol.HTTP, CLIENT, "guess" + i)).isFalse();
    }
    assertThat(guard.rejectToken(Protocol.HTTP, CLIENT, "one more")).isTrue();
  }

  @Test
  void rightGuessFailsAboveLimitUntilTimePasses() {
    guessUpToLimit();
    assertThat(guard.byToken(SAME_NETWORK, "short")).isNull();
    assertThat(guard.byToken(CLIENT, LONG_TOKEN)).isNotNull();
    assertThat(guard.byToken(OTHER, "short")).isNotNull();
    nanos += LoginGuard.REFILL_INTERVAL.toNanos();
    assertThat(guard.byToken(CLIENT, "short")).isNotNull();
  }

  @Test
  void knownClientIsNotLockedOut() {
    guard.byToken(CLIENT, "short");
    guessUpToLimit();
    assertThat(guard.byToken(CLIENT, "short")).isNotNull();
  }

  @Test
  void repeatedOutdatedTokenIsCountedButNotLimited() {
    for (int i = 0; i < 100; i++) {
      assertThat(guard.rejectToken(Protocol.CONSUL, CLIENT, "outdated")).isFalse();
    }
    assertThat(guard.failureCount(Protocol.CONSUL)).isEqualTo(100);
    assertThat(guard.failureCount(Protocol.HTTP)).isZero();
  }

  @Test
  void passwordsAreLimitedPerAddressAndUser() {
    for (int i = 0; i < LoginGuard.BURST; i++) {
      assertThat(guard.admitPassword(CLIENT, "app")).isTrue();
      guard.recordPassword(CLIENT, "app", false);
    }
    assertThat(guard.admitPassword(CLIENT, "app")).isFalse();
    assertThat(guard.admitPassword(CLIENT, "other")).isTrue();
    assertThat(guard.admitPassword(OTHER, "app")).isTrue();
    assertThat(guard.failureCount(Protocol.POSTGRES)).isEqualTo(LoginGuard.BURST + 1);
  }
}
