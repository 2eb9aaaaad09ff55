package dev.verdigris.cli.security;

import dev.verdigris.access.PasswordHash;
import dev.verdigris.access.TokenHash;
import dev.verdigris.access.User;
import dev.verdigris.cli.output.Terminal;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.config.AccessConfig;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Generates client credentials. Secrets are never stored, and never passed as arguments, which
/// every process on the host could read.
@Command(
    name = "access",
    description = "Generate password hashes and tokens for users (see docs/operations/access.md).")
public final class AccessCommand extends CommandGroup {
  private static final int TOKEN_BYTES = 32;

  /// Makes the token recognizable to people and to secret scanners.
  private static final String TOKEN_PREFIX = "verdigris_";

  private static final SecureRandom RANDOM = new SecureRandom();

  AccessCommand() {}

  @Command(
      name = "password",
      description =
          "Prompt for a password, or read it from standard input, and print its hash for the"
              + " configuration file.")
  void password(
      @Option(
              names = "--user",
              paramLabel = "NAME",
              description =
                  "Hash an additional password for this configured user. The user's existing"
                      + " passwords remain valid.")
          @Nullable String user)
      throws IOException {
    PasswordHash existing = user == null ? null : existingPasswordHash(user);
    PasswordHash hash =
        existing == null
            ? readPasswordHash(null, PasswordHash.ITERATIONS)
            : readPasswordHash(existing.salt(), existing.iterations());
    printLine(hash.text());
    printHint(
        "Add this hash to the user's `passwords` in [[access.users]], then run `verdigris"
            + " reload`.");
  }

  /// Returns an existing hash of the user, whose salt and iteration count an additional password
  /// must share, or null if the user has no password.
  private @Nullable PasswordHash existingPasswordHash(String name) throws IOException {
    for (User user : target().nodeConfig().get(AccessConfig.class).users()) {
      if (user.name().equals(name)) {
        return user.passwords().isEmpty() ? null : user.passwords().getFirst();
      }
    }
    throw new CommandFailedException(
        "the configuration has no user "
            + name
            + "; check the name in access.users, or omit --user for a new user");
  }

  /// Prompts for a password and hashes it.
  ///
  /// @param salt in Base64; null for a new one
  static PasswordHash readPasswordHash(@Nullable String salt, int iterations) throws IOException {
    String password = readPassword();
    try {
      return PasswordHash.of(
          password,
          salt == null ? randomBytes(PasswordHash.SALT_BYTES) : Base64.getDecoder().decode(salt),
          iterations);
    } catch (IllegalArgumentException invalid) {
      throw new CommandFailedException(String.valueOf(invalid.getMessage()));
    }
  }

  private static String readPassword() throws IOException {
    Optional<Console> console = Optional.ofNullable(System.console()).filter(Console::isTerminal);
    if (console.isPresent()) {
      return promptTwice(console.get());
    }
    if (Terminal.isStandardInput()) {
      throw new CommandFailedException(
          "cannot hide the password while standard output is redirected; remove the redirection, or"
              + " pipe the password to standard input");
    }
    String line =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
    return line == null ? "" : line;
  }

  private static String promptTwice(Console console) {
    char[] first = console.readPassword("Password: ");
    char[] second = console.readPassword("Repeat password: ");
    if (first == null || !Arrays.equals(first, second)) {
      throw new CommandFailedException("the passwords do not match");
    }
    return new String(first);
  }

  @Command(
      name = "token",
      description =
          "Generate a token, and print the token for the client and its hash for the configuration"
              + " file.")
  void token() {
    String token = newToken();
    printLine(token + "\n" + TokenHash.of(token).text());
    printHint(
        "The first line is the token; it is shown only once. Add the second line to the user's"
            + " `tokens` in [[access.users]], then run `verdigris reload`.");
  }

  static String newToken() {
    return TOKEN_PREFIX
        + Base64.getUrlEncoder().withoutPadding().encodeToString(randomBytes(TOKEN_BYTES));
  }

  private static byte[] randomBytes(int length) {
    var bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return bytes;
  }
}
