package dev.verdigris.cli.setup;

import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.pki.JoinToken;
import dev.verdigris.pki.PkiException;
import dev.verdigris.pki.PkiRequest;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `join-token` command, which manages join tokens.
@Command(
    name = "join-token",
    description = "Create, list or revoke join tokens. Run it on a signer.")
public final class JoinTokenCommand extends CommandGroup {
  JoinTokenCommand() {}

  @Command(name = "create", description = "Print a new token for `verdigris join`.")
  void create(
      @Mixin TokenOptions options,
      @Option(
              names = "--ca-key",
              paramLabel = "FILE",
              description =
                  "The CA's key, for --signer (default: ca.key in the node's pki directory).")
          @Nullable Path keyFile)
      throws PkiException, TlsException {
    sendAndPrintText(
        new PkiRequest.CreateToken(options.limits(), SecretInput.authority(keyFile, null)));
    out().print("\n");
    out().flush();
  }

  @Command(name = "list", description = "List the tokens that can still be used.")
  void list() {
    sendAndPrintList(new PkiRequest.ListTokens(), "no join token is active");
  }

  @Command(name = "revoke", description = "Make a token unusable. Nodes that joined with it stay.")
  void revoke(
      @Parameters(paramLabel = "ID", description = "The token's ID from `list`, or the token.")
          String token)
      throws PkiException {
    send(
        new PkiRequest.RevokeToken(
            token.startsWith(JoinToken.PREFIX) ? JoinToken.parse(token).id() : token));
  }
}
