package dev.verdigris.cli.admin;

import dev.verdigris.admin.AdminCommand;
import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.LiveQueryReply;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.cli.support.JsonOption;
import dev.verdigris.cli.support.ListColumn;
import dev.verdigris.cli.support.ListFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The `subs` command, which inspects a node's live queries.
@Command(name = "subs", description = "Inspect a node's live queries.")
public final class SubsCommand extends CommandGroup {
  SubsCommand() {}

  @Command(name = "list", description = "List the live queries and their cost.")
  void list(@Mixin ListFormat format) {
    sendAndPrintList(
        BasicCommand.LIST_LIVE_QUERIES,
        LiveQueryReply::fromJson,
        format,
        List.of(
            new ListColumn<>("hash", LiveQueryReply::hash),
            new ListColumn<>("rows", LiveQueryReply::rows),
            new ListColumn<>("followers", LiveQueryReply::subscribers),
            new ListColumn<>("strategy", LiveQueryReply::strategy),
            new ListColumn<>(
                "ms_per_sec_cost", query -> Math.round(query.costMillisPerSecond() * 1e3) / 1e3),
            new ListColumn<>("sql", LiveQueryReply::sql)),
        "the node has no live query");
  }

  @Command(name = "info", description = "Show the details of one live query.")
  void info(
      @Option(
              names = "--hash",
              paramLabel = "HASH",
              description = "Hash of the query text, as shown by `subs list`.")
          @Nullable String hash,
      @Option(
              names = "--id",
              paramLabel = "UUID",
              description = "ID of the live query. Ignored if --hash is given.")
          @Nullable String id,
      @Mixin JsonOption json) {
    send(new AdminCommand.DescribeLiveQuery(hash, id), json);
  }
}
