package dev.verdigris.discovery.definition;

import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the definition of a check.
final class CheckParser {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration DEFAULT_SCRIPT_TIMEOUT = Duration.ofSeconds(30);
  private static final int THRESHOLD_MAX = 1_000_000_000;
  private static final int TEXT_MAX = DefinitionLimits.BODY_CHARS_MAX;
  private static final Pattern HTTP_TOKEN = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(?:\\[([\\p{XDigit}:.]+)]|([\\w.-]*)):(\\d{1,5})");

  private CheckParser() {}

  /// Reads a check that is registered separately.
  static CheckDefinition standalone(Fields json, boolean allowScripts)
      throws InvalidDefinitionException {
    String name = json.name("Name", DefinitionLimits.CHECK_NAME_CHARS_MAX);
    String id = id(json, name);
    if (id.isEmpty()) {
      throw new InvalidDefinitionException(json.pathOf("Name") + " is required");
    }
    return read(json, id, name.isEmpty() ? id : name, json.name("ServiceID"), allowScripts);
  }

  /// Reads a check inside the definition of `service`.
  static CheckDefinition embedded(
      Fields json, Service service, String defaultId, boolean allowScripts)
      throws InvalidDefinitionException {
    String name = json.name("Name", DefinitionLimits.CHECK_NAME_CHARS_MAX);
    json.take("ServiceID"); // As in Consul, the check belongs to the enclosing service.
    return read(
        json,
        id(json, defaultId),
        name.isEmpty() ? "Service '" + service.name() + "' check" : name,
        service.id(),
        allowScripts);
  }

  private static String id(Fields json, String absent) throws InvalidDefinitionException {
    String checkId = json.name("CheckID", DefinitionLimits.CHECK_NAME_CHARS_MAX);
    String id = json.name("ID", DefinitionLimits.CHECK_NAME_CHARS_MAX);
    return !checkId.isEmpty() ? checkId : id.isEmpty() ? absent : id;
  }

  private static CheckDefinition read(
      Fields json, String id, String name, String serviceId, boolean allowScripts)
      throws InvalidDefinitionException {
    if (id.equals(Check.LIVENESS_ID) || Check.of(id, "", Status.CRITICAL).isMaintenance()) {
      throw json.invalid("CheckID", "an ID that is not reserved", id);
    }
    String label = json.name("Status");
    Status status = label.isEmpty() ? Status.CRITICAL : Status.parse(label);
    if (status == null) {
      throw json.invalid("Status", "passing, warning or critical", label);
    }
    json.rejectIfSet(
        "use an HTTP, TCP, gRPC, TTL, alias or script check",
        "UDP",
        "H2PING",
        "DockerContainerID",
        "OSService");
    json.rejectIfSet("list the program and its arguments in Args", "Script");
    json.requireDefaultScope();
    // These affect only unsupported check types, Consul's ACLs, or a limit that is fixed here.
    List.of("Shell", "H2PingUseTLS", "Token", "OutputMaxSize").forEach(json::take);
    Probe probe = probe(json, id, allowScripts);
    CheckDefinition.Thresholds thresholds = thresholds(json);
    var definition =
        new CheckDefinition(
            id,
            name.intern(),
            serviceId,
            json.text("Notes", TEXT_MAX),
            status,
            probe,
            probe instanceof Probe.Alias ? CheckDefinition.Thresholds.IMMEDIATE : thresholds,
            json.duration("DeregisterCriticalServiceAfter"));
    json.rejectUnknown();
    return definition;
  }

  private static CheckDefinition.Thresholds thresholds(Fields json)
      throws InvalidDefinitionException {
    int passing = Math.max(1, threshold(json, "SuccessBeforePassing"));
    int critical = Math.max(1, threshold(json, "FailuresBeforeCritical"));
    int warning = Math.max(0, threshold(json, "FailuresBeforeWarning"));
    if (warning > critical) {
      throw json.invalid("FailuresBeforeWarning", "at most FailuresBeforeCritical", warning);
    }
    return passing == 1 && critical == 1
        ? CheckDefinition.Thresholds.IMMEDIATE
        : new CheckDefinition.Thresholds(passing, warning == 0 ? critical : warning, critical);
  }

  private static int threshold(Fields json, String key) throws InvalidDefinitionException {
    return json.integer(key, -THRESHOLD_MAX, THRESHOLD_MAX, 0);
  }

  /// Of several targets, Consul uses the first in the order HTTP, TCP, gRPC and program.
  private static Probe probe(Fields json, String id, boolean allowScripts)
      throws InvalidDefinitionException {
    String http = json.text("HTTP", TEXT_MAX);
    String tcp = json.name("TCP", TEXT_MAX);
    String grpc = json.text("GRPC", TEXT_MAX);
    Duration ttl = json.duration("TTL");
    var arguments = new ArrayList<>(json.texts("Args", DefinitionLimits.ELEMENTS_MAX, TEXT_MAX));
    arguments.addAll(json.texts("ScriptArgs", DefinitionLimits.ELEMENTS_MAX, TEXT_MAX));
    Duration interval = json.duration("Interval");
    Duration timeout = json.duration("Timeout");
    var tls = new Probe.Tls(json.name("TLSServerName"), json.flag("TLSSkipVerify"));
    boolean tcpUsesTls = json.flag("TCPUseTLS");
    boolean grpcUsesTls = json.flag("GRPCUseTLS");
    String method = json.name("Method");
    Map<String, List<String>> headers = headers(json);
    String body = json.text("Body", DefinitionLimits.BODY_CHARS_MAX);
    boolean followRedirects = !json.flag("DisableRedirects");

    boolean hasTarget = !(http + tcp + grpc).isEmpty() || !arguments.isEmpty();
    var alias = new Probe.Alias(json.name("AliasNode"), json.name("AliasService"));
    boolean isAlias = !(alias.node() + alias.serviceId()).isEmpty();
    if (isAlias && !hasTarget && ttl.isZero()) {
      return alias;
    }
    if (isAlias || hasTarget != ttl.isZero()) {
      json.take("SuccessBeforePassing");
      json.take("FailuresBeforeCritical");
      json.take("FailuresBeforeWarning");
      json.take("DeregisterCriticalServiceAfter");
      json.rejectUnknown(); // a misspelled field is the more likely cause
      throw new InvalidDefinitionException(
          "check " + id + " must have either a TTL, an alias, or one of HTTP, TCP, GRPC and Args");
    }
    if (!ttl.isZero()) {
      if (!interval.isZero()) {
        throw new InvalidDefinitionException(
            "check " + id + " has both TTL and Interval; remove Interval");
      }
      return new Probe.Ttl(ttl);
    }
    if (!arguments.isEmpty() && !allowScripts) {
      throw new InvalidDefinitionException(
          "check "
              + id
              + " runs a program, which is allowed only in a file in discovery.service_paths");
    }
    if (interval.isZero()) {
      throw new InvalidDefinitionException("check " + id + " needs an Interval, such as \"10s\"");
    }
    Duration defaultTimeout = arguments.isEmpty() ? DEFAULT_TIMEOUT : DEFAULT_SCRIPT_TIMEOUT;
    var schedule =
        new Probe.Schedule(
            Collections.max(List.of(interval, DefinitionLimits.INTERVAL_MIN)),
            timeout.isZero() ? defaultTimeout : timeout);
    if (!http.isEmpty()) {
      return new Probe.Http(
          schedule, url(json, http), method(json, method), headers, body, followRedirects, tls);
    }
    if (!tcp.isEmpty()) {
      InetSocketAddress target = target(json, "TCP", tcp);
      return new Probe.Tcp(
          schedule, target.getHostString(), target.getPort(), tcpUsesTls ? tls : null);
    }
    if (!grpc.isEmpty()) {
      String[] parts = grpc.split("/", 2);
      InetSocketAddress target = target(json, "GRPC", parts[0]);
      return new Probe.Grpc(
          schedule,
          target.getHostString(),
          target.getPort(),
          parts.length == 2 ? parts[1] : "",
          grpcUsesTls ? tls : null);
    }
    return new Probe.Script(schedule, List.copyOf(arguments));
  }

  private static String method(Fields json, String method) throws InvalidDefinitionException {
    if (!method.isEmpty() && !HTTP_TOKEN.matcher(method).matches()) {
      throw json.invalid("Method", "an HTTP method", method);
    }
    return method.isEmpty() ? "GET" : method;
  }

  static Map<String, List<String>> headers(Fields json) throws InvalidDefinitionException {
    var headers = new TreeMap<String, List<String>>();
    for (var header : json.map("Header", DefinitionLimits.ELEMENTS_MAX).entrySet()) {
      if (!HTTP_TOKEN.matcher(header.getKey()).matches()) {
        throw json.invalid("Header", "keyed by HTTP header names", header.getKey());
      }
      String path = json.pathOf("Header." + header.getKey());
      if (header.getValue().equals("")) {
        continue; // null in the JSON
      }
      if (!(header.getValue() instanceof List<?> list)
          || list.size() > DefinitionLimits.ELEMENTS_MAX) {
        throw new InvalidDefinitionException(
            path + " must be a list of at most " + DefinitionLimits.ELEMENTS_MAX + " strings");
      }
      var values = new ArrayList<String>();
      for (Object each : list) {
        String value = Fields.text(path, each, TEXT_MAX);
        if (value.chars().anyMatch(c -> c != '\t' && Character.isISOControl(c))) {
          throw new InvalidDefinitionException(path + " must not contain control characters");
        }
        values.add(value);
      }
      headers.put(header.getKey(), List.copyOf(values));
    }
    return headers.isEmpty() ? Map.of() : Collections.unmodifiableMap(headers);
  }

  private static URI url(Fields json, String text) throws InvalidDefinitionException {
    URI url = HttpUrl.parse(text);
    if (url == null) {
      throw json.invalid("HTTP", "a URL such as \"http://127.0.0.1:8080/health\"", text);
    }
    return url;
  }

  private static InetSocketAddress target(Fields json, String key, String text)
      throws InvalidDefinitionException {
    Matcher parts = HOST_AND_PORT.matcher(text);
    int port = parts.matches() ? Integer.parseInt(parts.group(3)) : 0;
    if (port < 1 || port > Names.PORT_MAX) {
      throw json.invalid(
          key, "a host and a port from 1 to 65535, such as \"127.0.0.1:8080\"", text);
    }
    String host = Objects.requireNonNullElse(parts.group(1), parts.group(2));
    return InetSocketAddress.createUnresolved(host.isEmpty() ? "localhost" : host, port);
  }
}
