package dev.verdigris.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.shaded.com.ongres.scram.client.ScramClient;
import org.postgresql.shaded.com.ongres.scram.common.util.TlsServerEndpoint;

class ScramServerTest {
  private static final byte[] SALT = Base64.getDecoder().decode("W22ZaJ0SNY7soEsUEjb6gQ==");
  private static final String NONCE = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
  private static final String FIRST = "n,,n=user,r=rOprNGfwEbeRWgbNEkqO";
  private static final String FINAL =
      "c=biws,r=rOprNGfwEbeRWgbNEkqO" + NONCE + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";

  private final Identities identities =
      new Identities(List.of(user("user", "pencil"), user("app", "old", "new")));

  private static User user(String name, String... passwords) {
    return new User(
        name,
        Role.WRITE,
        List.of(passwords).stream()
            .map(password -> PasswordHash.of(password, SALT, 4_096))
            .toList(),
        List.of(),
        List.of());
  }

  private ScramServer server(String user, @Nullable X509Certificate certificate) {
    return new ScramServer(identities, user, NONCE, certificate);
  }

  @Test
  void matchesTheExampleOfRfc7677() throws ScramException {
    ScramServer server = server("user", null);

    assertThat(server.challenge("SCRAM-SHA-256", FIRST))
        .isEqualTo("r=rOprNGfwEbeRWgbNEkqO" + NONCE + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096");
    ScramServer.Accepted accepted = Objects.requireNonNull(server.finish(FINAL));

    assertThat(accepted.message()).isEqualTo("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
    assertThat(accepted.login().identity()).isEqualTo(new Identity("user", Role.WRITE));
  }

  @ParameterizedTest
  @ValueSource(strings = {"old", "new"})
  void acceptsEachPasswordOfAUser(String password) throws Exception {
    assertThat(logIn("app", password, null)).isTrue();
  }

  @Test
  void rejectsWrongPassword() throws Exception {
    assertThat(logIn("app", "pencil", null)).isFalse();
  }

  @Test
  void bindsLoginOverTlsToTheCertificate() throws Exception {
    X509Certificate certificate = certificate();

    assertThat(server("app", certificate).mechanisms()).first().isEqualTo("SCRAM-SHA-256-PLUS");
    assertThat(logIn("app", "new", certificate)).isTrue();
  }

  /// Logs in with the SCRAM client of the PostgreSQL JDBC driver.
  private boolean logIn(String user, String password, @Nullable X509Certificate certificate)
      throws Exception {
    ScramServer server = server(user, certificate);
    var builder =
        ScramClient.builder()
            .advertisedMechanisms(server.mechanisms())
            .username("*")
            .password(password.toCharArray());
    ScramClient client =
        (certificate == null
                ? builder
                : builder.channelBinding(
                    TlsServerEndpoint.TLS_SERVER_END_POINT,
                    TlsServerEndpoint.getChannelBindingData(certificate)))
            .build();
    client.serverFirstMessage(
        server.challenge(
            client.getScramMechanism().getName(), client.clientFirstMessage().toString()));
    ScramServer.Accepted accepted = server.finish(client.clientFinalMessage().toString());
    if (accepted == null) {
      return false;
    }
    client.serverFinalMessage(accepted.message()); // throws if the server's signature is wrong
    return true;
  }

  private static X509Certificate certificate() throws IOException, CertificateException {
    try (InputStream file = ScramServerTest.class.getResourceAsStream("/server.pem")) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(file);
    }
  }

  @Test
  void challengeDoesNotRevealWhetherTheUserExists() throws ScramException {
    String real = server("user", null).challenge("SCRAM-SHA-256", FIRST);
    String unknown = server("nobody", null).challenge("SCRAM-SHA-256", FIRST);

    assertThat(unknown)
        .hasSameSizeAs(real)
        .endsWith(",i=4096")
        .isNotEqualTo(real)
        .isEqualTo(server("nobody", null).challenge("SCRAM-SHA-256", FIRST))
        .isNotEqualTo(server("noone", null).challenge("SCRAM-SHA-256", FIRST));
  }

  @Test
  void rejectsUserRemovedDuringLogin() throws ScramException {
    ScramServer server = server("user", null);
    server.challenge("SCRAM-SHA-256", FIRST);
    identities.replaceUsers(List.of());

    assertThat(server.finish(FINAL)).isNull();
  }

  @Test
  void rejectsChannelBindingDowngrade() {
    assertThatThrownBy(
            () -> server("user", certificate()).challenge("SCRAM-SHA-256", "y,,n=,r=abc"))
        .isInstanceOf(ScramException.class)
        .hasMessageContaining("may be intercepted");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "n,,",
        "n,,n=user",
        "n,,r=abc",
        "x,,n=,r=abc",
        "n,a=root,n=,r=abc",
        "p=tls-unique,,n=,r=abc",
        "n,,m=ext,n=,r=abc",
        "n,,n=,r=a c"
      })
  void rejectsMalformedFirstMessage(String first) {
    assertThatThrownBy(() -> server("user", null).challenge("SCRAM-SHA-256", first))
        .isInstanceOf(ScramException.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "c=biws,r=rOprNGfwEbeRWgbNEkqO,p=AAAA",
        "c=eSws,r=x,p=AAAA",
        "c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,p=?"
      })
  void rejectsMalformedFinalMessage(String last) throws ScramException {
    ScramServer server = server("user", null);
    server.challenge("SCRAM-SHA-256", FIRST);

    assertThatThrownBy(() -> server.finish(last)).isInstanceOf(ScramException.class);
  }
}
