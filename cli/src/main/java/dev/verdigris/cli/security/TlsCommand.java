package dev.verdigris.cli.security;

import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.CommandGroup;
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

/// The `tls` command, which generates the keys and certificates of a cluster.
@Command(
    name = "tls",
    description = "Generate and manage TLS keys and certificates.",
    subcommands = {
      TlsCommand.Ca.class,
      TlsCommand.Server.class,
      TlsCommand.Client.class,
      TlsInspectCommand.class
    })
public final class TlsCommand extends CommandGroup {
  TlsCommand() {}

  @Command(
      name = "renew",
      description =
          "Renew server_cert.pem and client_cert.pem, whichever exist, with new keys and the same"
              + " names.")
  void renew(
      @Mixin Signing signing,
      @Option(
              names = "--out",
              paramLabel = "DIR",
              defaultValue = ".",
              description =
                  "Directory that contains the certificates (default: the current directory).")
          Path directory)
      throws TlsException {
    CertificateAuthority authority = signing.authority();
    var destination = new Destination();
    destination.directory = directory;
    destination.force = true;
    boolean found = false;
    for (String name : List.of("server", "client")) {
      Path existing = directory.resolve(name + "_cert.pem");
      if (Files.exists(existing)) {
        found = true;
        save(
            this,
            authority.renew(CertificateFiles.readCertificates(existing).getFirst(), Instant.now()),
            name,
            destination);
      }
    }
    if (!found) {
      throw new CommandFailedException(
          "found neither server_cert.pem nor client_cert.pem in "
              + directory.toAbsolutePath().normalize()
              + "; specify a different directory with --out");
    }
  }

  @Command(
      name = "revoke",
      description =
          "Add certificates to the revocation list (CRL). Without arguments, create or renew the"
              + " list.")
  void revoke(
      @Mixin Signing signing,
      @Option(
              names = "--crl",
              paramLabel = "FILE",
              defaultValue = "crl.pem",
              description =
                  "Revocation list file, for the nodes' crl_file setting (default:"
                      + " ${DEFAULT-VALUE}).")
          Path file,
      @Parameters(
              paramLabel = "CERTIFICATE",
              arity = "0..*",
              description = "Certificate files to revoke, which this CA must have issued.")
          @Nullable List<Path> certificates)
      throws TlsException {
    X509CRL existing =
        Files.exists(file) ? Revocations.load(List.of(file)).lists().getFirst().content() : null;
    var revoked = new ArrayList<X509Certificate>();
    for (Path each : Objects.requireNonNullElse(certificates, List.<Path>of())) {
      revoked.add(CertificateFiles.readCertificates(each).getFirst());
    }
    X509CRL list = signing.authority().revoke(existing, revoked, Instant.now());
    CertificateFiles.writeRevocations(file, list);
    printLine(
        "Wrote " + file + ", which must be renewed by " + list.getNextUpdate().toInstant() + ".");
  }

  @Command(
      name = "ca",
      description = "Manage the certificate authority (CA) that all nodes of a cluster trust.")
  static final class Ca extends CommandGroup {
    Ca() {}

    @Command(
        name = "generate",
        description =
            "Generate ca_cert.pem, which every node needs, and ca_key.pem, which must not be copied"
                + " to nodes.")
    void generate(@Mixin Destination destination) throws TlsException {
      save(this, CertificateAuthority.create(Instant.now()).credentials(), "ca", destination);
    }
  }

  @Command(
      name = "server",
      description = "Manage the certificate that a node presents for incoming connections.")
  static final class Server extends CommandGroup {
    Server() {}

    @Command(name = "generate", description = "Generate server_cert.pem and server_key.pem.")
    void generate(
        @Parameters(
                paramLabel = "IP",
                arity = "1..*",
                converter = IpConverter.class,
                description = "Every IP address at which peers connect to the node.")
            List<InetAddress> addresses,
        @Option(
                names = "--dns",
                paramLabel = "NAME",
                description =
                    "Host name that PostgreSQL clients connect to. Peers ignore it. Repeatable.")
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
          "Manage the certificate that a node presents for outgoing connections, or that a user"
              + " presents instead of a password.")
  static final class Client extends CommandGroup {
    Client() {}

    @Command(name = "generate", description = "Generate client_cert.pem and client_key.pem.")
    void generate(
        @Option(
                names = "--name",
                paramLabel = "NAME",
                description =
                    "Certificate name, as listed in a user's `certificates` in [[access.users]]."
                        + " Omit it for a node certificate.")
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
        description = "CA private key (default: ${DEFAULT-VALUE}).")
    private Path key = Path.of("ca_key.pem");

    @Option(
        names = "--ca-cert",
        paramLabel = "FILE",
        defaultValue = "ca_cert.pem",
        description = "CA certificate (default: ${DEFAULT-VALUE}).")
    private Path certificate = Path.of("ca_cert.pem");

    @Option(
        names = "--days",
        paramLabel = "DAYS",
        defaultValue = "365",
        description =
            "Validity period, limited by that of the CA certificate (default: ${DEFAULT-VALUE}).")
    private int days = 365;

    Signing() {}

    CertificateAuthority authority() throws TlsException {
      if (days < 1) {
        throw new CommandFailedException("--days must be at least 1, not " + days);
      }
      return CertificateAuthority.load(certificate, key).issuingFor(Duration.ofDays(days));
    }
  }

  static final class Destination {
    @Option(
        names = "--out",
        paramLabel = "DIR",
        defaultValue = ".",
        description = "Output directory (default: the current directory).")
    private Path directory = Path.of(".");

    @Option(names = "--force", description = "Overwrite existing files.")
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
    Path certificate = destination.directory.resolve(name + "_cert.pem").normalize();
    Path key = destination.directory.resolve(name + "_key.pem").normalize();
    try {
      credentials.save(certificate, key, destination.force ? Existing.REPLACE : Existing.FAIL);
    } catch (TlsException failure) {
      if (failure.code() == TlsException.Code.EXISTS) {
        throw new CommandFailedException(failure.getMessage() + "; use --force to overwrite it");
      }
      throw failure;
    }
    Instant validUntil = credentials.certificate().getNotAfter().toInstant();
    command.printLine("Wrote " + certificate + ", valid until " + validUntil + ".");
    command.printLine("Wrote " + key + ", readable only by you.");
  }
}
