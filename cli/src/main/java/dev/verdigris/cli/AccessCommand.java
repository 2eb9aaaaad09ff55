package dev.verdigris.cli;

import dev.verdigris.access.PasswordHash;
import dev.verdigris.access.TokenHash;
import dev.verdigris.access.User;
import dev.verdigris.config.AccessConfig;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// Makes what users prove with who they are. Secrets are neither arguments, which every process on
/// the host can read, nor kept anywhere.
@Command(
    name = "access",
    description =
        "Make passwords and tokens for users; `docs/access.md` says" + " how they are used.")
final class AccessCommand extends CommandGroup {
  private static final int TOKEN_BYTES = 32;

  /// Lets people and programs that look for lost secrets see what it is.
  private static final String TOKEN_PREFIX = "verdigris_";

  @Spec private CommandSpec spec;

  private final SecureRandom random = new SecureRandom();

  AccessCommand() {}

  @Command(
      name = "password",
      description =
          "Ask for a password, or read it from a pipe, and"
              + " print the hash that the configuration takes.")
  void password(
      @Option(
              names = "--user",
              paramLabel = "NAME",
              description =
                  "Make another password for a user of the configuration, which is good beside"
                      + " those there are.")
          @Nullable String user)
      throws IOException {
    PasswordHash former = user == null ? null : passwordOf(user);
    String password = ask();
    PasswordHash hash;
    try {
      hash =
          former == null
              ? PasswordHash.of(password, random(PasswordHash.SALT_BYTES), PasswordHash.ITERATIONS)
              : PasswordHash.of(
                  password, Base64.getDecoder().decode(former.salt()), former.iterations());
    } catch (IllegalArgumentException unfit) {
      throw new CommandFailed(String.valueOf(unfit.getMessage()));
    }
    print(
        hash.text() + "\n",
        "For passwords of a user in [[access.users]]; then `verdigris" + " reload`.");
  }

  /// One that another must be like; null if the user has none yet.
  private @Nullable PasswordHash passwordOf(String name) throws IOException {
    for (User user : target().configOfNode().get(AccessConfig.class).users()) {
      if (user.name().equals(name)) {
        return user.passwords().isEmpty() ? null : user.passwords().getFirst();
      }
    }
    throw new CommandFailed(
        "the configuration has no user "
            + name
            + ": see access.users there"
            + " for the name, or leave out --user for a new one");
  }

  private static String ask() throws IOException {
    Optional<Console> console = Optional.ofNullable(System.console()).filter(Console::isTerminal);
    if (console.isPresent()) {
      return askTwice(console.get());
    }
    if (Terminal.isStandardInput()) {
      throw new CommandFailed(
          "what is typed can only be hidden if the output goes to the"
              + " terminal too: run it so, or send the password through a pipe");
    }
    String line =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
    return line == null ? "" : line;
  }

  private static String askTwice(Console console) {
    char[] first = console.readPassword("Password: ");
    char[] second = console.readPassword("The same once more: ");
    if (first == null || !Arrays.equals(first, second)) {
      throw new CommandFailed("the two are not the same: nothing was made");
    }
    return new String(first);
  }

  @Command(
      name = "token",
      description =
          "Make a token and print it, for the client, and its"
              + " hash, which the configuration takes.")
  void token() {
    String token =
        TOKEN_PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(random(TOKEN_BYTES));
    print(
        token + "\n" + TokenHash.of(token).text() + "\n",
        "The first line is the token, which"
            + " is shown only now. The second is for tokens of a user in [[access.users]]; then"
            + " `verdigris reload`.");
  }

  private byte[] random(int length) {
    var bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  /// @param advice for people, and not among the output
  private void print(String result, String advice) {
    out().print(result);
    out().flush();
    PrintWriter err = spec.commandLine().getErr();
    err.println(advice);
    err.flush();
  }
}
