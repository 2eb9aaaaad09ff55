package dev.verdigris.cli.security;

import dev.verdigris.access.TokenHash;
import dev.verdigris.admin.JsonFields;
import dev.verdigris.agent.users.UserRequest;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.support.CommandGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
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
        description = "Allow the user to register services and checks.")
    @Nullable Boolean register;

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
  }

  @Command(
      name = "add",
      description =
          "Create a user on all nodes. Prints a token, unless only --password or --certificate is"
              + " given.")
  void add(
      @Parameters(paramLabel = "NAME", description = "Name of the user.") String name,
      @Mixin UserOptions options)
      throws IOException {
    if (options.role == null) {
      throw usageError("add", "Specify --role read, --role write or --role admin");
    }
    options.token |= !options.password && options.certificate == null;
    submit(options, false, null, changes -> new UserRequest.Add(name, changes));
    report("added user " + name, options.token);
  }

  @Command(name = "set", description = "Change the role, grants or credentials of a user.")
  void set(
      @Parameters(paramLabel = "NAME", description = "Name of the user.") String name,
      @Mixin UserOptions options,
      @Option(
              names = "--all-tables",
              description = "Remove all grants, so that the role applies to every table.")
          boolean allTables,
      @Option(
              names = "--revoke",
              paramLabel = "ID",
              description =
                  "Remove a credential: a token's ID, a certificate's name, or `password`.")
          @Nullable String revoke)
      throws IOException {
    submit(options, allTables, revoke, changes -> new UserRequest.Set(name, changes));
    report("changed user " + name, options.token);
  }

  private void submit(
      UserOptions options,
      boolean allTables,
      @Nullable String revoke,
      Function<UserRequest.Changes, UserRequest> request)
      throws IOException {
    String token = options.token ? AccessCommand.newToken() : null;
    var changes =
        new UserRequest.Changes(
            options.role,
            options.register,
            options.read,
            options.write,
            allTables,
            token == null ? null : TokenHash.of(token).text(),
            options.password ? AccessCommand.readPasswordHash(null).text() : null,
            options.certificate,
            revoke);
    if (changes.equals(NO_CHANGES)) {
      throw usageError("set", "Specify what to change, such as --role or --token");
    }
    ask(request.apply(changes));
    if (token != null) {
      printLine(token);
    }
  }

  @Command(name = "remove", description = "Remove a user, and close their streams and connections.")
  void remove(@Parameters(paramLabel = "NAME", description = "Name of the user.") String name) {
    ask(new UserRequest.Remove(name));
    report("removed user " + name, false);
  }

  @Command(
      name = "list",
      description = "List the users of the cluster and of this node's configuration.")
  void list(@Option(names = "--json", description = "Print JSON.") boolean json) {
    List<@Nullable Object> users = ask(new UserRequest.ListUsers());
    if (json) {
      printLine(PrettyJson.of(users));
    } else {
      printTable(
          List.of("name", "source", "role", "register", "tables", "credentials"),
          users,
          UserCommand::row);
    }
  }

  private static List<@Nullable Object> row(Map<?, ?> user) {
    var tables = new ArrayList<String>();
    JsonFields.texts(user, "read").forEach(table -> tables.add("read " + table));
    JsonFields.texts(user, "write").forEach(table -> tables.add("write " + table));
    var credentials = new ArrayList<String>();
    if (JsonFields.flag(user, "password")) {
      credentials.add("password");
    }
    JsonFields.texts(user, "tokens").forEach(id -> credentials.add("token " + id));
    JsonFields.texts(user, "certificates").forEach(name -> credentials.add("certificate " + name));
    return Arrays.<@Nullable Object>asList(
        user.get("name"),
        user.get("source"),
        user.get("role"),
        JsonFields.flag(user, "register") ? "yes" : "no",
        user.get("read") == null ? "all" : String.join(", ", tables),
        String.join(", ", credentials));
  }

  /// Writes to standard error, so that standard output contains only the token.
  private void report(String message, boolean hasToken) {
    printNotice(message + (hasToken ? "; the token is shown only once" : ""));
  }
}
