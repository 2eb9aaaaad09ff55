package dev.verdigris.cli.setup;

import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.files.FileProblem;
import dev.verdigris.pki.JoinToken;
import dev.verdigris.pki.PkiException;
import dev.verdigris.pki.PkiRequest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// Reads join tokens and the CA's key.
final class SecretInput {
  private static final int TOKEN_BYTES_MAX = 16_384;

  private SecretInput() {}

  /// @param file `-` for standard input
  static JoinToken token(Path file) throws PkiException {
    try {
      if (file.toString().equals("-")) {
        return token(System.in);
      }
      try (InputStream in = Files.newInputStream(file)) {
        return token(in);
      }
    } catch (IOException failure) {
      throw new CommandFailedException(
          "cannot read the join token: " + FileProblem.describeWithPath(failure));
    }
  }

  private static JoinToken token(InputStream in) throws IOException, PkiException {
    byte[] input = in.readNBytes(TOKEN_BYTES_MAX);
    boolean isUtf16 = input.length > 1 && (input[0] & 0xfe) == 0xfe; // a byte-order mark
    String text = new String(input, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
    return JoinToken.parseSaved(text);
  }

  /// Returns the contents of whichever file is specified, or else a reference to the node's own key.
  static PkiRequest.Authority authority(@Nullable Path keyFile, @Nullable Path tokenFile)
      throws PkiException, TlsException {
    if (keyFile != null && tokenFile != null) {
      throw new CommandFailedException("specify either --ca-key or --token-file");
    }
    if (keyFile != null) {
      return new PkiRequest.Authority(
          Base64.getEncoder().encodeToString(CertificateFiles.readKey(keyFile, null).getEncoded()));
    }
    return new PkiRequest.Authority(tokenFile == null ? "" : token(tokenFile).text());
  }
}
