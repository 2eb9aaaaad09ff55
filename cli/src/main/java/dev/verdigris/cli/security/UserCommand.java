package dev.verdigris.cli.security;

import dev.verdigris.access.PasswordHash;
import dev.verdigris.access.TokenHash;
import dev.verdigris.access.User;
import dev.verdigris.admin.AdminHandler;
import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.ProblemReply;
import dev.verdigris.agent.users.UserReply;
import dev.verdigris.agent.users.UserRequest;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.client.AdminClient;
import dev.verdigris.node.status.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `user` command. It hashes credentials itself, so secrets never reach a node.
@Command(name = "user", description = "Manage the users of the whole cluster and their grants.")
public final class UserCommand extends CommandGroup {
  private static final UserRequest.Changes NO_CHANGES =
      new UserRequest.Changes(null, null, null, null, false, null, null, null, null);

  private static final Duration CATCH_UP_WAIT = Duration.ofMinutes(1);
  private static final Duration CATCH_UP_POLL = Duration.ofMillis(200);

  UserCommand() {}

  /// The options that `add` and `set` share.
  static final class UserOptions {
    @Option(names = "--role", paramLabel = "ROLE", description = "One of read, write and admin.")
    @Nullable String role;

    @Option(
        names = "--read",
        paramLabel = "TABLE",
        split = ",",
        description =
            "Tables that the user may read. With --write, replaces all grants. A trailing * matches"
                + " any suffix.")
    @Nullable List<String> read;

    @Option(
        names = "--write",
        paramLabel = "TABLE",
        split = ",",
        description = "Tables that the user may read and write.")
    @Nullable List<String> write;

    @Option(
        names = "--register",
        negatable = true,
        description = "Allow a user without a policy to register and deregister any service.")
    @Nullable Boolean register;

    @Option(
        names = "--policy",
        paramLabel = "FILE",
        description =
            "Limit the user to the services, nodes and keys in a Consul ACL policy, in HCL or JSON."
                + " May be repeated. With --services, replaces the whole policy.")
    List<Path> policies = List.of();

    @Option(
        names = "--services",
        paramLabel = "NAME",
        split = ",",
        description =
            "Give the user a policy to write these services, and to read all services and nodes. A"
                + " trailing * matches any suffix.")
    List<String> services = List.of();

    @Option(
        names = "--token-file",
        paramLabel = "FILE",
        description = "Add the token in this file, such as the secret ID of a Consul token.")
    @Nullable Path tokenFile;

    @Option(names = "--token", description = "Generate a token and print it.")
    boolean token;

    @Option(
        names = "--password",
        description = "Prompt for a PostgreSQL password, or read it from standard input.")
    boolean password;

    @Option(
        names = "--certificate",
        paramLabel = "NAME",
        description = "Accept PostgreSQL client certificates with this common name.")
    @Nullable String certificate;

    boolean hasPolicy() {
      return !policies.isEmpty() || !services.isEmpty();
    }
  }

  @Command(
      name = "add",
      description =
          "Create a user on all nodes. Prints a token, unless another credential is given.")
  void add(
      @Parameters(paramLabel = "NAME", description = "Name of the user.") String name,
      @Mixin UserOptions options,
      @Option(
              names = "--or-update",
              description =
                  "If the user exists, give it exactly this role, these grants and this policy, and"
                      + " add the credentials that it lacks. No token is generated then.")
          boolean updates)
      throws IOException {
    if (options.role == null && !options.hasPolicy()) {
      throw usageError("add", "Specify --services, --policy, or --role with read, write or admin");
    }
    if (options.role
        == null) { // Like a Consul token, the user gets no tables unless they are listed.
      options.role = options.write == null ? "read" : "write";
      options.read = options.read == null ? List.of() : options.read;
    }
    UserReply existing = updates ? findWhenCaughtUp(name) : null;
    if (existing != null) {
      update(existing, options);
      return;
    }
    boolean isAnonymous = name.equals(User.ANONYMOUS) && options.hasPolicy();
    options.token |=
        !options.password
            && options.certificate == null
            && options.tokenFile == null
            && !isAnonymous;
    submit(options, false, false, null, null, changes -> new UserRequest.Add(name, changes));
    report("added user " + name, options.token);
  }

  /// Resets what the options omit, as for a new user. Credentials stay, because clients use them.
  private void update(UserReply user, UserOptions options) throws IOException {
    requireOneToken(options);
    options.token = false;
    options.register = Boolean.TRUE.equals(options.register);
    boolean allTables = options.read == null && options.write == null;
    change(user.name(), options, allTables, !options.hasPolicy(), null);
    int tokens = find(user.name()).map(each -> each.tokens().size()).orElse(0);
    if (tokens > user.tokens().size() && !user.tokens().isEmpty()) {
      printNotice(
          "the earlier tokens remain valid; remove each with `verdigris user set %s --revoke ID`: %s"
              .formatted(user.name(), String.join(", ", user.tokens())));
    }
  }

  private Optional<UserReply> find(String name) {
    return fetch(new UserRequest.ListUsers(), UserReply::fromJson).stream()
        .filter(each -> each.name().equals(name))
        .findFirst();
  }

  /// A node that has just joined lacks the users. One that it added would replace the cluster's.
  private @Nullable UserReply findWhenCaughtUp(String name) {
    long start = System.nanoTime();
    while (fetch(BasicCommand.PROBLEMS, ProblemReply::fromJson).stream()
        .anyMatch(each -> each.code().equals(ProblemCode.NOT_CAUGHT_UP.code()))) {
      if (System.nanoTime() - start > CATCH_UP_WAIT.toNanos()) {
        throw new CommandFailedException(
            "this node has not caught up with its peers, so it cannot tell whether the user "
                + name
                + " exists; run the command on another node, or again later");
      }
      LockSupport.parkNanos(CATCH_UP_POLL.toNanos());
    }
    return find(name).orElse(null);
  }

  @Command(name = "set", description = "Change the role, grants, policy or credentials of a user.")
  void set(
      @Parameters(paramLabel = "NAME", description = "Name of the user.") String name,
      @Mixin UserOptions options,
      @Option(
              names = "--all-tables",
              description = "Remove all grants, so that the role applies to every table.")
          boolean allTables,
      @Option(
              names = "--no-policy",
              description =
                  "Remove the policy, so that the role and grants apply to service discovery.")
          boolean noPolicy,
      @Option(
              names = "--revoke",
              paramLabel = "ID",
              description =
                  "Remove a credential: a token's ID, a certificate's name, or `password`.")
          @Nullable String revoke)
      throws IOException {
    change(name, options, allTables, noPolicy, revoke);
  }

  private void change(
      String name,
      UserOptions options,
      boolean allTables,
      boolean noPolicy,
      @Nullable String revoke)
      throws IOException {
    // With the same salt, the same password has the same hash, and is no change.
    String salt = options.password ? find(name).map(UserReply::passwordSalt).orElse(null) : null;
    if (submit(
        options,
        allTables,
        noPolicy,
        revoke,
        salt,
        changes -> new UserRequest.Set(name, changes))) {
      report("changed user " + name, options.token);
    }
  }

  private void requireOneToken(UserOptions options) {
    if (options.token && options.tokenFile != null) {
      throw usageError("Specify either --token or --token-file");
    }
  }

  /// Returns whether the request has changed anything.
  private boolean submit(
      UserOptions options,
      boolean allTables,
      boolean noPolicy,
      @Nullable String revoke,
      @Nullable String salt,
      Function<UserRequest.Changes, UserRequest> request)
      throws IOException {
    requireOneToken(options);
    String token = options.token ? AccessCommand.newToken() : null;
    String secret = options.tokenFile == null ? token : PolicyFiles.readToken(options.tokenFile);
    String policy =
        options.hasPolicy()
            ? PolicyFiles.read(options.policies, options.services, this::printNotice).text()
            : null;
    var changes =
        new UserRequest.Changes(
            options.role,
            options.register,
            options.read,
            options.write,
            allTables,
            secret == null ? null : TokenHash.of(secret).text(),
            options.password
                ? AccessCommand.readPasswordHash(salt, PasswordHash.ITERATIONS).text()
                : null,
            options.certificate,
            revoke,
            policy,
            noPolicy);
    if (changes.equals(NO_CHANGES)) {
      throw usageError("set", "Specify what to change, such as --role or --token");
    }
    var lines = new ArrayList<String>();
    try (AdminClient admin = target().admin()) {
      request.apply(changes).send(admin, lines::add, _ -> {});
    }
    lines.forEach(this::printNotice);
    if (token != null) {
      printLine(token);
    }
    return !lines.contains(AdminHandler.UNCHANGED);
  }

  @Command(name = "remove", description = "Remove a user, and close their streams and connections.")
  void remove(
      @Parameters(paramLabel = "NAME", description = "Name of the user.") String name,
      @Option(names = "--if-exists", description = "Succeed if there is no such user.")
          boolean ifExists) {
    if (ifExists && findWhenCaughtUp(name) == null) {
      printNotice(AdminHandler.UNCHANGED);
      return;
    }
    ask(new UserRequest.Remove(name));
    report("removed user " + name, false);
  }

  @Command(
      name = "list",
      description = "List the users of the cluster and of this node's configuration.")
  void list(
      @Option(
              names = "--json",
              description = "Print JSON, which includes the rules of each policy.")
          boolean json,
      @Option(
              names = "--changes",
              description =
                  "List when and through which node each user, permission and credential was"
                      + " written.")
          boolean changes) {
    var request = new UserRequest.ListUsers();
    if (json) {
      printLine(PrettyJson.of(ask(request)));
    } else if (changes) {
      printRows(
          List.of("time", "node", "user", "item"),
          changesOf(fetch(request, UserReply::fromJson)).stream().map(UserChange::row));
    } else {
      printRows(
          List.of(
              "name",
              "source",
              "role",
              "register",
              "tables",
              "policy",
              "credentials",
              "created",
              "changed"),
          fetch(request, UserReply::fromJson).stream().map(UserCommand::row));
    }
  }

  /// Returns the changes of all users, oldest first.
  private static List<UserChange> changesOf(List<UserReply> users) {
    return users.stream()
        .flatMap(user -> user.changes().stream().map(change -> new UserChange(user.name(), change)))
        .sorted(Comparator.comparing(each -> Objects.toString(each.change().time(), "")))
        .toList();
  }

  private record UserChange(String user, UserReply.Change change) {
    List<@Nullable Object> row() {
      return Arrays.<@Nullable Object>asList(time(change), node(change), user, change.item());
    }
  }

  private static String time(UserReply.Change change) {
    return Objects.toString(change.time(), "unknown").replaceFirst("\\.\\d+Z$", "Z");
  }

  private static String node(UserReply.Change change) {
    return Objects.toString(change.node(), "unknown");
  }

  private static String summary(UserReply.Change change) {
    return change.time() == null
        ? "unknown"
        : time(change) + " " + node(change).replaceFirst(" .*", "");
  }

  private static List<@Nullable Object> row(UserReply user) {
    List<UserReply.Change> changes = user.changes();
    int rules = user.policy() == null ? 0 : user.policy().size();
    var tables = new ArrayList<String>();
    if (user.read() != null && user.write() != null) {
      user.read().forEach(table -> tables.add("read " + table));
      user.write().forEach(table -> tables.add("write " + table));
    }
    var credentials = new ArrayList<String>();
    if (user.hasPassword()) {
      credentials.add("password");
    }
    user.tokens().forEach(id -> credentials.add("token " + id));
    user.certificates().forEach(name -> credentials.add("certificate " + name));
    return Arrays.<@Nullable Object>asList(
        user.name(),
        user.source(),
        user.role(),
        user.mayRegister() ? "yes" : "no",
        user.read() == null ? "all" : tables.isEmpty() ? "none" : String.join(", ", tables),
        user.policy() == null ? "" : rules + (rules == 1 ? " rule" : " rules"),
        String.join(", ", credentials),
        changes.isEmpty() ? "" : summary(changes.getFirst()),
        changes.isEmpty() ? "" : summary(changesOf(List.of(user)).getLast().change()));
  }

  /// Writes to standard error, so that standard output contains only the token.
  private void report(String message, boolean hasToken) {
    printNotice(message + (hasToken ? "; the token is shown only once" : ""));
  }
}
