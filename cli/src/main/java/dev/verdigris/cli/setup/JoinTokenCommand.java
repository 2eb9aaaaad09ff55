package dev.verdigris.cli.setup;

import dev.verdigris.admin.AdminHandler;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.cli.support.ListColumn;
import dev.verdigris.cli.support.ListFormat;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.pki.JoinToken;
import dev.verdigris.pki.JoinTokenReply;
import dev.verdigris.pki.PkiException;
import dev.verdigris.pki.PkiRequest;
import dev.verdigris.pki.TokenLimits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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
          @Nullable String secretName,
      @Option(
              names = "--save",
              paramLabel = "FILE",
              description =
                  "Write the token to this file instead of printing it. If the file has a token"
                      + " of this kind with more than half of its lifetime left, keep that.")
          @Nullable Path file)
      throws IOException, InterruptedException, PkiException, TlsException {
    var request =
        new PkiRequest.CreateToken(options.limits(), SecretInput.authority(keyFile, null));
    if (file != null && secretName != null) {
      throw usageError("create", "Specify either --save or --kubernetes-secret");
    } else if (file != null) {
      save(file, request);
      return;
    } else if (secretName == null) {
      printLine(tokenFor(request));
      return;
    }
    var secret = new KubernetesSecret(secretName, target().context().environment());
    secret.requireWritable(); // Otherwise each failed attempt would leave an unused token.
    secret.store(tokenFor(request));
    printNotice("Stored a new join token in the Secret " + secretName + ".");
  }

  /// A file with other content is an error, because the path may be a mistake.
  private void save(Path file, PkiRequest.CreateToken request)
      throws IOException, PkiException, TlsException {
    String id = Files.exists(file) && Files.size(file) > 0 ? savedId(file) : "";
    Optional<JoinTokenReply> saved =
        fetch(new PkiRequest.ListTokens(), JoinTokenReply::fromJson).stream()
            .filter(each -> each.id().equals(id))
            .findAny();
    if (saved.filter(each -> fits(each, request.limits())).isPresent()) {
      printNotice(AdminHandler.UNCHANGED);
      return;
    }
    boolean exists = Files.exists(file);
    if (!Files.isWritable(exists ? file : file.toAbsolutePath().resolveSibling("."))) {
      throw new CommandFailedException(
          "cannot write " + file + ": its directory is missing, or permission is denied");
    }
    byte[] text = (tokenFor(request) + "\n").getBytes(StandardCharsets.UTF_8);
    if (exists) { // keeps the owner and the mode, by which the node may read it
      Files.write(file, text, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.SYNC);
    } else {
      CertificateFiles.writeSecret(file, text);
    }
    printNotice("Saved a new join token in " + file + ".");
    if (saved.isPresent()) {
      printNotice(
          "The previous one stays valid until it expires, or until you run `verdigris join-token"
              + " revoke "
              + id
              + "`.");
    }
  }

  private static String savedId(Path file) {
    try {
      return SecretInput.token(file).id();
    } catch (PkiException _) {
      throw new CommandFailedException(
          file + " exists and contains no join token; delete it, or specify another file");
    }
  }

  /// Returns whether `token` could have been created with these limits, and has aged or been used.
  private static boolean fits(JoinTokenReply token, TokenLimits limits) {
    Duration left = Duration.between(Instant.now(), Instant.parse(token.expires()));
    boolean isUnlimited = limits.uses() == TokenLimits.UNLIMITED;
    return token.replaces() == limits.replaces()
        && token.addsSigners() == limits.addsSigners()
        && (token.usesLeft() == null
            ? isUnlimited
            : !isUnlimited && token.usesLeft() <= limits.uses())
        && left.compareTo(limits.lifetime()) <= 0
        // A token is replaced well before it expires, because hosts keep a copy.
        && left.compareTo(limits.lifetime().dividedBy(2)) > 0;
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
