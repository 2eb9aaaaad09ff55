package dev.verdigris.cli.admin;

import dev.verdigris.admin.JsonFields;
import dev.verdigris.bridge.BridgeRequest;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.cli.support.ListColumn;
import dev.verdigris.cli.support.ListFormat;
import dev.verdigris.json.JsonTrees;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `bridge` command, which operates on a gateway.
@Command(name = "bridge", description = "Inspect and resume a gateway's bridges between regions.")
public final class BridgeCommand extends CommandGroup {
  BridgeCommand() {}

  @Command(name = "status", description = "Show the gateway's state, the regions and the bridges.")
  void status(@Option(names = "--json", description = "Print the status as JSON.") boolean json) {
    Object status = ask(new BridgeRequest("status", "")).getFirst();
    if (json) {
      printLine(PrettyJson.of(status));
      return;
    }
    Map<String, @Nullable Object> all = JsonFields.entries(status);
    String reason = "".equals(all.get("reason")) ? "" : " (" + all.get("reason") + ")";
    printLine("Gateway of the region " + all.get("region") + ": " + all.get("state") + reason);
    print(all.get("regions"), List.of("region", "status", "rtt_ms"));
    print(all.get("bridges"), List.of("name", "direction", "status", "rows", "held", "reason"));
  }

  private void print(@Nullable Object rows, List<String> columns) {
    printTable(columns, rows, row -> columns.stream().<@Nullable Object>map(row::get).toList());
  }

  @Command(name = "held", description = "List the changes that a bridge holds back.")
  void held(
      @Parameters(paramLabel = "NAME", description = "The bridge.") String name,
      @Mixin ListFormat format) {
    List<@Nullable Object> changes = ask(new BridgeRequest("held", name));
    if (format.isTable()) {
      printList(ListColumn.fields("change", "row"), changes, "the bridge holds no change back");
    } else {
      changes.forEach(each -> printLine(JsonTrees.toText(each)));
    }
  }

  @Command(name = "release", description = "Apply the changes that a bridge holds back.")
  void release(@Parameters(paramLabel = "NAME", description = "The bridge.") String name) {
    send(new BridgeRequest("release", name));
  }

  @Command(name = "discard", description = "Resume without the held additions and deletions.")
  void discard(@Parameters(paramLabel = "NAME", description = "The bridge.") String name) {
    send(new BridgeRequest("discard", name));
  }
}
