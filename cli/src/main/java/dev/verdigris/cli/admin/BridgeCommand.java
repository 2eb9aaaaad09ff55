package dev.verdigris.cli.admin;

import dev.verdigris.bridge.BridgeRequest;
import dev.verdigris.bridge.GatewayReply;
import dev.verdigris.bridge.HeldChangeReply;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.cli.support.ListColumn;
import dev.verdigris.cli.support.ListFormat;
import dev.verdigris.json.JsonTrees;
import java.util.Arrays;
import java.util.List;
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
    GatewayReply gateway = GatewayReply.fromJson(status);
    String reason = gateway.reason().isEmpty() ? "" : " (" + gateway.reason() + ")";
    printLine("Gateway of the region " + gateway.region() + ": " + gateway.state() + reason);
    printRows(
        List.of("region", "status", "rtt_ms"),
        gateway.regions().stream()
            .map(each ->
                Arrays.<@Nullable Object>asList(each.name(), each.status(), each.rttMillis())));
    printRows(
        List.of("name", "direction", "status", "rows", "held", "reason"),
        gateway.bridges().stream()
            .map(each ->
                Arrays.<@Nullable Object>asList(
                    each.name(),
                    each.direction(),
                    each.status(),
                    each.rows(),
                    each.held(),
                    each.reason())));
  }

  @Command(name = "held", description = "List the changes that a bridge holds back.")
  void held(
      @Parameters(paramLabel = "NAME", description = "The bridge.") String name,
      @Mixin ListFormat format) {
    List<@Nullable Object> changes = ask(new BridgeRequest("held", name));
    if (format.isTable()) {
      printList(
          List.of(
              new ListColumn<>("change", HeldChangeReply::change),
              new ListColumn<>("row", HeldChangeReply::row)),
          changes.stream().map(HeldChangeReply::fromJson).toList(),
          "the bridge holds no change back");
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
