package dev.verdigris.cli;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.CertificateFiles.Existing;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.TlsException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/// Makes the keys and certificates of a cluster.
@Command(
    name = "tls",
    description = "Make keys and certificates for a cluster.",
    subcommands = {
      TlsCommand.Ca.class,
      TlsCommand.Server.class,
      TlsCommand.Client.class,
      TlsInspectCommand.class
    })
final class TlsCommand extends CommandGroup {
  TlsCommand() {}

  @Command(
      name = "renew",
      description =
          "Replace server_cert.pem and client_cert.pem, whichever"
              + " are there, by new ones for the same names, and their keys.")
  void renew(
      @Mixin Signing signing,
      @Option(
              names = "--out",
              paramLabel = "FOLDER",
              defaultValue = ".",
              description = "Where they are (the current folder).")
          Path folder)
      throws TlsException {
    CertificateAuthority authority = signing.authority();
    var destination = new Destination();
    destination.folder = folder;
    destination.force = true;
    boolean any = false;
    for (String name : List.of("server", "client")) {
      Path former = folder.resolve(name + "_cert.pem");
      if (Files.exists(former)) {
        any = true;
        save(
            this,
            authority.renew(CertificateFiles.readCertificates(former).getFirst(), Instant.now()),
            name,
            destination);
      }
    }
    if (!any) {
      throw new CommandFailed(
          "there is no server_cert.pem and no client_cert.pem in "
              + folder.toAbsolutePath().normalize()
              + "; name another folder with --out");
    }
  }

  @Command(
      name = "revoke",
      description =
          "Add certificates to the list of those that nodes"
              + " refuse, or make it anew without any.")
  void revoke(
      @Mixin Signing signing,
      @Option(
              names = "--crl",
              paramLabel = "FILE",
              defaultValue = "crl.pem",
              description = "The list, which crl_file names on the nodes" + " (${DEFAULT-VALUE}).")
          Path file,
      @Parameters(
              paramLabel = "CERTIFICATE",
              arity = "0..*",
              description = "Files with" + " certificates of the authority.")
          @Nullable List<Path> certificates)
      throws TlsException {
    X509CRL former =
        Files.exists(file) ? Revocations.load(List.of(file)).lists().getFirst().content() : null;
    var revoked = new ArrayList<X509Certificate>();
    for (Path each : Objects.requireNonNullElse(certificates, List.<Path>of())) {
      revoked.add(CertificateFiles.readCertificates(each).getFirst());
    }
    X509CRL list = signing.authority().revoke(former, revoked, Instant.now());
    CertificateFiles.writeRevocations(file, list);
    out()
        .print(
            "Wrote " + file + ", to be renewed until " + list.getNextUpdate().toInstant() + ".\n");
    out().flush();
  }

  @Command(name = "ca", description = "The authority that all nodes of a cluster trust.")
  static final class Ca extends CommandGroup {
    Ca() {}

    @Command(
        name = "generate",
        description = "Write ca_cert.pem for every node, and ca_key.pem for none of them.")
    void generate(@Mixin Destination destination) throws TlsException {
      save(this, CertificateAuthority.create(Instant.now()).credentials(), "ca", destination);
    }
  }

  @Command(name = "server", description = "The certificate that a node shows those who dial it.")
  static final class Server extends CommandGroup {
    Server() {}

    @Command(name = "generate", description = "Write server_cert.pem and server_key.pem.")
    void generate(
        @Parameters(
                paramLabel = "IP",
                arity = "1..*",
                converter = IpConverter.class,
                description = "Every address that peers dial the node at.")
            List<InetAddress> addresses,
        @Option(
                names = "--dns",
                paramLabel = "NAME",
                description =
                    "A name that clients of"
                        + " PostgreSQL connect to; may be repeated. Peers do not look at it.")
            @Nullable List<String> names,
        @Mixin Signing signing,
        @Mixin Destination destination)
        throws TlsException {
      save(
          this,
          signing
              .authority()
              .issueServer(addresses, Objects.requireNonNullElse(names, List.of()), Instant.now()),
          "server",
          destination);
    }
  }

  @Command(
      name = "client",
      description =
          "The certificate that a node shows those it dials, or a"
              + " user in the place of a password.")
  static final class Client extends CommandGroup {
    Client() {}

    @Command(name = "generate", description = "Write client_cert.pem and client_key.pem.")
    void generate(
        @Option(
                names = "--name",
                paramLabel = "NAME",
                description =
                    "Whose it is, as in"
                        + " certificates of a user in [[access.users]]. Without it, a node's.")
            @Nullable String name,
        @Mixin Signing signing,
        @Mixin Destination destination)
        throws TlsException {
      CertificateAuthority authority = signing.authority();
      save(
          this,
          name == null
              ? authority.issueClient(Instant.now())
              : authority.issueClient(name, Instant.now()),
          "client",
          destination);
    }
  }

  static final class Signing {
    @Option(
        names = "--ca-key",
        paramLabel = "FILE",
        defaultValue = "ca_key.pem",
        description = "Key of the authority (${DEFAULT-VALUE}).")
    private Path key = Path.of("ca_key.pem");

    @Option(
        names = "--ca-cert",
        paramLabel = "FILE",
        defaultValue = "ca_cert.pem",
        description = "Certificate of the authority (${DEFAULT-VALUE}).")
    private Path certificate = Path.of("ca_cert.pem");

    @Option(
        names = "--days",
        paramLabel = "DAYS",
        defaultValue = "365",
        description =
            "How long it is valid (${DEFAULT-VALUE}), but no longer than the" + " authority's.")
    private int days = 365;

    Signing() {}

    CertificateAuthority authority() throws TlsException {
      if (days < 1) {
        throw new CommandFailed("--days must be at least 1, not " + days);
      }
      return CertificateAuthority.load(certificate, key).issuingFor(Duration.ofDays(days));
    }
  }

  static final class Destination {
    @Option(
        names = "--out",
        paramLabel = "FOLDER",
        defaultValue = ".",
        description = "Where to write (the current folder).")
    private Path folder = Path.of(".");

    @Option(names = "--force", description = "Replace files that exist.")
    private boolean force;

    Destination() {}
  }

  static final class IpConverter implements ITypeConverter<InetAddress> {
    IpConverter() {}

    @Override
    public InetAddress convert(String text) {
      try {
        return InetAddress.ofLiteral(text);
      } catch (IllegalArgumentException _) {
        throw new TypeConversionException("'" + text + "' is not an IP address");
      }
    }
  }

  private static void save(
      CommandGroup command, Credentials credentials, String name, Destination destination)
      throws TlsException {
    Path certificate = destination.folder.resolve(name + "_cert.pem").normalize();
    Path key = destination.folder.resolve(name + "_key.pem").normalize();
    try {
      credentials.save(certificate, key, destination.force ? Existing.REPLACE : Existing.REFUSE);
    } catch (TlsException refused) {
      if (refused.code() == TlsException.Code.EXISTS) {
        throw new CommandFailed(refused.getMessage() + "; replace it with --force");
      }
      throw refused;
    }
    command
        .out()
        .print(
            "Wrote "
                + certificate
                + ", valid until "
                + credentials.certificate().getNotAfter().toInstant()
                + ".\n"
                + "Wrote "
                + key
                + ", readable by you alone.\n");
    command.out().flush();
  }
}
