package dev.verdigris.cli.setup;

import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.cli.support.ListColumn;
import dev.verdigris.cli.support.ListFormat;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.pki.JoinToken;
import dev.verdigris.pki.JoinTokenReply;
import dev.verdigris.pki.PkiException;
import dev.verdigris.pki.PkiRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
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
          @Nullable Path keyFile,
      @Option(
              names = "--kubernetes-secret",
              paramLabel = "NAME",
              description =
                  "In a pod, store the token in this Secret instead of printing it. The pod's"
                      + " service account must be allowed to create and patch the Secret.")
          @Nullable String secretName)
      throws IOException, InterruptedException, PkiException, TlsException {
    var request =
        new PkiRequest.CreateToken(options.limits(), SecretInput.authority(keyFile, null));
    if (secretName == null) {
      printLine(tokenFor(request));
      return;
    }
    var secret = new KubernetesSecret(secretName, target().context().environment());
    secret.requireWritable(); // Otherwise each failed attempt would leave an unused token.
    secret.store(tokenFor(request));
    printNotice("Stored a new join token in the Secret " + secretName + ".");
  }

  private String tokenFor(PkiRequest.CreateToken request) {
    return String.valueOf(ask(request).getFirst());
  }

  @Command(name = "list", description = "List the tokens that can still be used.")
  void list(@Mixin ListFormat format) {
    sendAndPrintList(
        new PkiRequest.ListTokens(),
        JoinTokenReply::fromJson,
        format,
        List.of(
            new ListColumn<>("id", JoinTokenReply::id),
            new ListColumn<>("expires", JoinTokenReply::expires),
            new ListColumn<>("uses_left", token -> Objects.toString(token.usesLeft(), "unlimited")),
            new ListColumn<>("replace", JoinTokenReply::replaces),
            new ListColumn<>("signer", JoinTokenReply::addsSigners)),
        "no join token is active");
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
