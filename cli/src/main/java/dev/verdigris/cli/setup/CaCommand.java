package dev.verdigris.cli.setup;

import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.cli.support.JsonOption;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.pki.PkiException;
import dev.verdigris.pki.PkiRequest;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The `ca` command, which manages the CA that `init` has created.
@Command(
    name = "ca",
    description = "Add signers to the cluster's certificate authority, or replace it.")
public final class CaCommand extends CommandGroup {
  /// The options that authorize a command.
  static final class AuthorityOptions {
    @Option(
        names = "--ca-key",
        paramLabel = "FILE",
        description = "The CA's key (default: ca.key in the node's pki directory).")
    private @Nullable Path keyFile;

    @Option(
        names = "--token-file",
        paramLabel = "FILE",
        description =
            "A file with a signer token, or - for standard input, instead of the CA's key.")
    private @Nullable Path tokenFile;

    PkiRequest.Authority read() throws PkiException, TlsException {
      return SecretInput.authority(keyFile, tokenFile);
    }
  }

  CaCommand() {}

  @Command(
      name = "status",
      description = "Show the CA, the signers, and the nodes that still use a previous CA.")
  void status(@Mixin JsonOption json) {
    send(new PkiRequest.Status(), json);
  }

  @Command(name = "add-signer", description = "Make this running node a signer.")
  void addSigner(@Mixin AuthorityOptions authority) throws PkiException, TlsException {
    send(new PkiRequest.AddSigner(authority.read()));
  }

  @Command(
      name = "rotate",
      description =
          "Replace the CA and all certificates while the cluster runs. Run it on a signer.")
  void rotate(@Mixin AuthorityOptions authority) throws PkiException, TlsException {
    send(new PkiRequest.Rotate(authority.read()));
  }
}
