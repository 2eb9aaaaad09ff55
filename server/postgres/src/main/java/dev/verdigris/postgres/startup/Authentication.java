package dev.verdigris.postgres.startup;

import dev.verdigris.access.Identities;
import dev.verdigris.access.Login;
import dev.verdigris.access.ScramException;
import dev.verdigris.access.ScramServer;
import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.postgres.startup.StartupHandshake.StartupRequest;
import dev.verdigris.postgres.wire.MessageReader;
import dev.verdigris.postgres.wire.MessageWriter;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Base64;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import org.jspecify.annotations.Nullable;

/// Authenticates a client by trust, client certificate or SCRAM password.
public final class Authentication {
  private static final String WRONG_PASSWORD = "28P01";

  private static final int OK = 0;
  private static final int SASL = 10;
  private static final int SASL_CONTINUE = 11;
  private static final int SASL_FINAL = 12;

  private static final int NONCE_BYTES = 18;
  private static final int MESSAGE_BYTES_MAX = 10_000;

  private static final SecureRandom RANDOM = new SecureRandom();

  private final StartupRequest client;
  private final ListenerConfig listener;
  private final Identities identities;

  public Authentication(StartupRequest client, ListenerConfig listener, Identities identities) {
    this.client = client;
    this.listener = listener;
    this.identities = identities;
  }

  /// Runs the authentication exchange.
  ///
  /// @return null if the client disconnected
  /// @throws PgException if authentication fails
  public @Nullable Login run() throws IOException {
    ServerTls tls = listener.tls();
    if (tls != null && tls.requiresClientCertificate() && !client.isEncrypted()) {
      throw PgException.fatal(
          SqlStates.INVALID_AUTHORIZATION,
          "this server requires TLS with a client certificate; connect with sslmode=verify-full,"
              + " sslcert and sslkey");
    }
    String user = client.user();
    if (user.isEmpty()) {
      throw PgException.fatal(
          SqlStates.INVALID_AUTHORIZATION, "no PostgreSQL user name specified in startup packet");
    }
    Login login = listener.usesTrustAuth() ? identities.trust(user) : byCertificate(user);
    if (login == null) {
      login = byPassword(user);
    }
    if (login != null) {
      client.wire().out().begin('R').int32(OK).end();
    }
    return login;
  }

  private @Nullable Login byCertificate(String user) {
    X509Certificate certificate = client.certificate();
    String commonName = certificate == null ? null : commonName(certificate);
    return commonName == null ? null : identities.byCertificate(user, commonName);
  }

  private static @Nullable String commonName(X509Certificate certificate) {
    try {
      return new LdapName(certificate.getSubjectX500Principal().getName())
          .getRdns().stream()
              .filter(part -> part.getType().equalsIgnoreCase("CN"))
              .map(Rdn::getValue)
              .map(String::valueOf)
              .findFirst()
              .orElse(null);
    } catch (InvalidNameException _) {
      return null;
    }
  }

  private @Nullable Login byPassword(String user) throws IOException {
    byte[] nonce = new byte[NONCE_BYTES];
    RANDOM.nextBytes(nonce);
    ServerTls tls = client.isEncrypted() ? listener.tls() : null;
    var scram =
        new ScramServer(
            identities,
            user,
            Base64.getEncoder().encodeToString(nonce),
            tls == null ? null : tls.certificate());
    MessageReader in = client.wire().in();
    MessageWriter out = client.wire().out();
    out.begin('R').int32(SASL);
    scram.mechanisms().forEach(out::string);
    out.int8(0).end();
    out.flush();
    if (in.next(MESSAGE_BYTES_MAX) != 'p') {
      return null;
    }
    try {
      String mechanism = in.string();
      in.int32(); // length of the remaining data
      send(SASL_CONTINUE, scram.challenge(mechanism, text(in)));
      if (in.next(MESSAGE_BYTES_MAX) != 'p') {
        return null;
      }
      InetAddress address = client.wire().socket().getInetAddress();
      if (!identities.guard().admitPassword(address, user)) {
        throw PgException.fatal(
            SqlStates.INVALID_AUTHORIZATION,
            "too many failed logins for user \"" + user + "\" from this address; retry later");
      }
      ScramServer.Accepted accepted = scram.finish(text(in));
      identities.guard().recordPassword(address, user, accepted != null);
      if (accepted == null) {
        throw PgException.fatal(
            WRONG_PASSWORD, "password authentication failed for user \"" + user + '"');
      }
      out.begin('R')
          .int32(SASL_FINAL)
          .put(accepted.message().getBytes(StandardCharsets.UTF_8))
          .end();
      return accepted.login();
    } catch (ScramException violation) {
      throw PgException.fatal(SqlStates.PROTOCOL_VIOLATION, String.valueOf(violation.getMessage()));
    }
  }

  private static String text(MessageReader in) {
    return new String(in.rest(), StandardCharsets.UTF_8);
  }

  private void send(int kind, String message) throws IOException {
    client.wire().out().begin('R').int32(kind).put(message.getBytes(StandardCharsets.UTF_8)).end();
    client.wire().out().flush();
  }
}
