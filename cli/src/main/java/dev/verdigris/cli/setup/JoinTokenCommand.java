package dev.verdigris.cli.setup;

import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.pki.JoinToken;
import dev.verdigris.pki.PkiException;
import dev.verdigris.pki.PkiRequest;
import dev.verdigris.pki.TokenLimits;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The `join-token` command, which manages the signer's tokens.
@Command(
    name = "join-token",
    description = "Create, list or revoke join tokens. Run it on the signer.")
public final class JoinTokenCommand extends CommandGroup {
  JoinTokenCommand() {}

  @Command(name = "create", description = "Print a new token for `verdigris join`.")
  void create(@Mixin TokenOptions options) {
    TokenLimits limits = options.limits();
    sendAndPrintText(new PkiRequest.CreateToken(limits.lifetime().toSeconds(), limits.uses()));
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
