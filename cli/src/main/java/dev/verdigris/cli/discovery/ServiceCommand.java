package dev.verdigris.cli.discovery;

import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.sql.TerminalText;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.discovery.admin.ExplanationReply;
import dev.verdigris.discovery.admin.InstanceReply;
import dev.verdigris.discovery.admin.ServiceRequest;
import dev.verdigris.discovery.definition.DefinitionLimits;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.Json;
import dev.verdigris.discovery.definition.Names;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.runtime.DefinitionFiles;
import dev.verdigris.node.files.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `service` command.
@Command(
    name = "service",
    description = "Register services, and list them with their health.",
    subcommands = ServiceHistoryCommand.class)
public final class ServiceCommand extends CommandGroup {
  /// The limit of the admin socket, less the envelope of the request.
  private static final int REQUEST_BYTES_MAX = (1 << 20) - 64;

  private static final int REASON_COLUMNS_MAX = 80;

  ServiceCommand() {}

  @Command(
      name = "register",
      description =
          "Register a service on this node, from options or from a file in Consul's JSON or HCL"
              + " format. Replaces the instance with the same ID.")
  void register(
      @Parameters(
              paramLabel = "FILE",
              arity = "0..1",
              description = "Definition file, or - for standard input.")
          @Nullable String file,
      @Mixin ServiceOptions options)
      throws IOException {
    if (file == null ? !options.hasName() : !options.isEmpty()) {
      throw usageError(
          "register", "Specify either a definition file, or --name and further options");
    }
    Object document;
    try {
      document = file == null ? options.toJson() : read(file);
      Definitions.file(document, false);
    } catch (InvalidDefinitionException invalid) {
      String message = String.valueOf(invalid.getMessage());
      throw new CommandFailedException(
          file == null ? ServiceOptions.withOptionName(message) : message);
    }
    if (Json.write(document).getBytes(StandardCharsets.UTF_8).length > REQUEST_BYTES_MAX) {
      throw new CommandFailedException(
          "the definitions are larger than 1 MiB; split the file, or add it to"
              + " discovery.service_paths");
    }
    send(new ServiceRequest.Register(document));
  }

  private static Object read(String file) throws IOException, InvalidDefinitionException {
    String name = file.equals("-") ? "standard input" : file;
    String text =
        file.equals("-")
            ? TextFile.decode(System.in.readNBytes(DefinitionLimits.DOCUMENT_BYTES_MAX + 1), name)
            : DefinitionFiles.text(Path.of(file));
    return Objects.requireNonNull(DefinitionFiles.parse(name, text, false).document());
  }

  @Command(name = "deregister", description = "Remove a service instance, on this or another node.")
  void deregister(
      @Parameters(paramLabel = "ID", arity = "0..1", description = "ID of the instance.")
          @Nullable String id,
      @Option(
              names = "--node",
              paramLabel = "NAME",
              description = "Node of the instance (default: this node).")
          @Nullable String node,
      @Option(
              names = "--all",
              description = "Remove the failed node given by --node, with all its instances.")
          boolean all,
      @Option(names = "--if-exists", description = "Succeed if there is no instance with this ID.")
          boolean ifExists) {
    if (all && id == null && node != null) {
      send(new ServiceRequest.RemoveNode(node));
    } else if (!all && id != null) {
      send(new ServiceRequest.Deregister(Objects.requireNonNullElse(node, ""), id, ifExists));
    } else {
      throw usageError("deregister", "Specify either an ID, or --node with --all");
    }
  }

  @Command(
      name = "list",
      description = "List the service instances of the cluster and their health.")
  void list(
      @Parameters(paramLabel = "SERVICE", arity = "0..1", description = "List only this service.")
          @Nullable String service,
      @Option(
              names = "--node",
              paramLabel = "NAME",
              description = "List only the instances on this node.")
          @Nullable String node,
      @Option(names = "--json", description = "Print JSON, including all checks.") boolean json) {
    List<@Nullable Object> instances =
        ask(
            new ServiceRequest.ListInstances(
                Objects.requireNonNullElse(service, ""), Objects.requireNonNullElse(node, "")));
    if (json) {
      printLine(PrettyJson.of(instances));
    } else if (instances.isEmpty()) {
      printHint("verdigris: no service instances found");
    } else {
      printRows(
          List.of("service", "id", "node", "address", "tags", "status", "reason"),
          instances.stream().map(InstanceReply::fromJson).map(ServiceCommand::row));
    }
  }

  static List<@Nullable Object> row(InstanceReply instance) {
    return Arrays.<@Nullable Object>asList(
        instance.service(),
        instance.id(),
        instance.node(),
        address(instance.address(), instance.port()),
        String.join(",", instance.tags()),
        instance.verdict() != null && instance.verdict().evidence().equals("last_known")
            ? "last known"
            : instance.status(),
        reason(instance));
  }

  static String address(String host, long port) {
    return port == 0 ? host : Names.hostAndPort(host, (int) port);
  }

  /// Returns the verdict of `service explain`, unless the instance simply passes.
  private static String reason(InstanceReply instance) {
    String verdict =
        instance.verdict() instanceof InstanceReply.Verdict(var isReturned, _, var reason)
            ? (isReturned ? "" : "left out: ") + reason
            : "";
    String output = failingOutput(instance);
    return verdict.isEmpty() || output.isEmpty() ? verdict + output : verdict + ": " + output;
  }

  /// Returns the output of the first reported check that has the instance's status, unless that is passing.
  private static String failingOutput(InstanceReply instance) {
    for (InstanceReply.CheckResult check : instance.checks()) {
      if (!"passing".equals(check.status())
          && !Check.isDerived(check.id())
          && Objects.equals(check.status(), instance.status())) {
        String output = check.output().strip();
        String notes = check.notes().strip();
        String text = output.isEmpty() ? "no result yet" : output;
        if ("maintenance".equals(check.type())) {
          text = notes;
        }
        return TerminalText.truncate(text.replaceAll("\\s+", " "), REASON_COLUMNS_MAX);
      }
    }
    return "";
  }

  @Command(
      name = "explain",
      description =
          "Show whether this node returns each instance of a service, why, and which node observed"
              + " what and when.")
  void explain(
      @Parameters(paramLabel = "SERVICE", description = "Name of the service.") String service,
      @Option(names = "--json", description = "Print JSON.") boolean json) {
    List<@Nullable Object> instances = ask(new ServiceRequest.Explain(service));
    if (instances.isEmpty()) {
      throw new CommandFailedException(
          "this node knows no instance of the service "
              + service
              + "; see `verdigris service list`");
    }
    if (json) {
      out().print(PrettyJson.of(instances) + "\n");
    } else {
      new ExplanationPrinter(out(), Instant.now())
          .print(instances.stream().map(ExplanationReply::fromJson).toList());
    }
    out().flush();
  }

  @Command(
      name = "maintenance",
      description = "Take an instance on this node, or the whole node, out of service or back in.")
  void maintenance(
      @Parameters(index = "0", paramLabel = "on|off", description = "Whether maintenance is on.")
          String mode,
      @Parameters(
              index = "1",
              paramLabel = "ID",
              arity = "0..1",
              description = "ID of the instance (default: the whole node).")
          @Nullable String id,
      @Option(names = "--reason", paramLabel = "TEXT", description = "Reason to show to others.")
          @Nullable String reason) {
    if (!mode.equals("on") && !mode.equals("off")) {
      throw usageError("maintenance", "The first argument must be on or off, not " + mode);
    }
    if ("".equals(id)) { // an unset shell variable must not select the whole node
      throw usageError("maintenance", "The ID is empty; omit it to select the whole node");
    }
    send(
        new ServiceRequest.Maintenance(
            Objects.requireNonNullElse(id, ""),
            mode.equals("on"),
            Objects.requireNonNullElse(reason, "")));
  }
}
