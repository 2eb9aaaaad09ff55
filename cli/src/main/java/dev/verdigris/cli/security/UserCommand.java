package dev.verdigris.cli.security;

import dev.verdigris.access.TokenHash;
import dev.verdigris.agent.users.UserRequest;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.sql.Format;
import dev.verdigris.cli.sql.RowPrinter;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.client.AdminClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The `user` command. It hashes credentials itself, so secrets never reach a node.
@Command(name = "user", description = "Manage the users of the whole cluster and their grants.")
public final class UserCommand extends CommandGroup {
  private static final UserRequest.Changes NO_CHANGES =
      new UserRequest.Changes(null, null, null, null, false, null, null, null, null);

  @Spec private CommandSpec spec;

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
      throw usage("add", "Specify --role read, --role write or --role admin");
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
      throw usage("set", "Specify what to change, such as --role or --token");
    }
    call(request.apply(changes));
    if (token != null) {
      out().print(token + "\n");
      out().flush();
    }
  }

  @Command(name = "remove", description = "Remove a user, and close their streams and connections.")
  void remove(@Parameters(paramLabel = "NAME", description = "Name of the user.") String name) {
    call(new UserRequest.Remove(name));
    report("removed user " + name, false);
  }

  @Command(
      name = "list",
      description = "List the users of the cluster and of this node's configuration.")
  void list(@Option(names = "--json", description = "Print JSON.") boolean json) {
    List<@Nullable Object> users = call(new UserRequest.ListUsers());
    if (json) {
      out().print(PrettyJson.of(users) + "\n");
    } else {
      RowPrinter table = Format.TABLE.printer(out(), true);
      table.columns(List.of("name", "source", "role", "register", "tables", "credentials"));
      for (Object each : users) {
        if (each instanceof Map<?, ?> user) {
          table.row(
              Arrays.<@Nullable Object>asList(
                  user.get("name"),
                  user.get("source"),
                  user.get("role"),
                  Boolean.TRUE.equals(user.get("register")) ? "yes" : "no",
                  user.get("read") == null
                      ? "all"
                      : labelled(user, "read", "read ", "write", "write "),
                  credentials(user)));
        }
      }
      table.end();
    }
    out().flush();
  }

  private static String credentials(Map<?, ?> user) {
    String others = labelled(user, "tokens", "token ", "certificates", "certificate ");
    return !Boolean.TRUE.equals(user.get("password"))
        ? others
        : others.isEmpty() ? "password" : "password, " + others;
  }

  /// Joins the elements of two lists, each with the label of its list.
  private static String labelled(
      Map<?, ?> user, String first, String firstLabel, String second, String secondLabel) {
    var parts = new ArrayList<String>();
    if (user.get(first) instanceof List<?> list) {
      list.forEach(each -> parts.add(firstLabel + each));
    }
    if (user.get(second) instanceof List<?> list) {
      list.forEach(each -> parts.add(secondLabel + each));
    }
    return String.join(", ", parts);
  }

  private List<@Nullable Object> call(UserRequest request) {
    try (AdminClient admin = target().admin()) {
      return request.send(admin);
    }
  }

  /// Writes to standard error, so that standard output contains only the token.
  private void report(String message, boolean hasToken) {
    PrintWriter err = spec.commandLine().getErr();
    err.println(message + (hasToken ? "; the token is shown only once" : ""));
    err.flush();
  }

  private ParameterException usage(String subcommand, String message) {
    return new ParameterException(spec.subcommands().get(subcommand), message);
  }
}
