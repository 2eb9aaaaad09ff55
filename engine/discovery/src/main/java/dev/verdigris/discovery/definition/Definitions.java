package dev.verdigris.discovery.definition;

import dev.verdigris.discovery.model.Service;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The services and checks in one document, and the parser for Consul's JSON definitions.
///
/// @param checks the checks that are defined outside a service
public record Definitions(List<ServiceDefinition> services, List<CheckDefinition> checks) {
  public static final Definitions NONE = new Definitions(List.of(), List.of());

  public Definitions {
    services = List.copyOf(services);
    checks = List.copyOf(checks);
  }

  /// Parses the body of `agent/service/register`. Script checks are rejected.
  public static ServiceDefinition parseService(@Nullable Object body)
      throws InvalidDefinitionException {
    var json = new Fields(body, "");
    if (!json.has("Name") && (json.has("service") || json.has("services"))) {
      throw new InvalidDefinitionException(
          "the request has the format of a definition file; send only the object of one service,"
              + " or run verdigris service register FILE");
    }
    return ServiceParser.read(json, false);
  }

  /// Parses one service. Script checks are rejected.
  public static ServiceDefinition service(@Nullable Object json) throws InvalidDefinitionException {
    return ServiceParser.read(new Fields(json, ""), false);
  }

  /// Parses one check, such as the body of `agent/check/register`. Script checks are rejected.
  public static CheckDefinition check(@Nullable Object json) throws InvalidDefinitionException {
    return CheckParser.standalone(new Fields(json, ""), false);
  }

  /// Reads the fields of [Service.Extras] from an object.
  public static Service.Extras extras(@Nullable Object json) throws InvalidDefinitionException {
    return ServiceParser.extras(new Fields(json, ""));
  }

  /// Parses a definition file in JSON: an object with `service`, `services`, `check` or `checks`, or
  /// one service as the API accepts it. The [settings of Consul's agent][FileSyntax#agentSettings]
  /// are skipped.
  public static Definitions parseFile(String text, boolean allowScripts)
      throws InvalidDefinitionException {
    requireSize(text.length());
    return file(Json.parse(text), allowScripts);
  }

  /// Does the same as [#parseFile] for a value that is already parsed.
  public static Definitions file(@Nullable Object document, boolean allowScripts)
      throws InvalidDefinitionException {
    var json = new Fields(document, "");
    if (json.has("Name")) {
      var service = new Fields(FileSyntax.toRequest(document), "");
      return new Definitions(List.of(ServiceParser.read(service, allowScripts)), List.of());
    }
    var services = new ArrayList<ServiceDefinition>();
    for (Fields each : objects(json, "service", "services")) {
      services.add(ServiceParser.read(each, allowScripts));
    }
    var checks = new ArrayList<CheckDefinition>();
    for (Fields each : objects(json, "check", "checks")) {
      checks.add(CheckParser.standalone(each, allowScripts));
    }
    FileSyntax.agentSettings(document).forEach(json::take);
    try {
      json.rejectUnknown();
    } catch (InvalidDefinitionException unknown) {
      throw new InvalidDefinitionException(
          unknown.getMessage() + " (definitions belong in service, services, check or checks)");
    }
    return new Definitions(services, checks);
  }

  /// Returns the objects under `keys`, each of which holds an object or a list of objects.
  private static List<Fields> objects(Fields json, String... keys)
      throws InvalidDefinitionException {
    var objects = new ArrayList<Fields>();
    for (String key : keys) {
      Object value = json.take(key);
      if (value instanceof List<?> list) {
        for (int i = 0; i < list.size(); i++) {
          objects.add(new Fields(FileSyntax.toRequest(list.get(i)), key + "[" + i + "]"));
        }
      } else if (value != null) {
        objects.add(new Fields(FileSyntax.toRequest(value), key));
      }
    }
    return objects;
  }

  public static void requireSize(int size) throws InvalidDefinitionException {
    if (size > DefinitionLimits.DOCUMENT_BYTES_MAX) {
      throw new InvalidDefinitionException(
          "the document is larger than " + (DefinitionLimits.DOCUMENT_BYTES_MAX >> 20) + " MiB");
    }
  }
}
