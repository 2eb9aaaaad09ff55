package dev.verdigris.discovery.definition;

import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// A prepared query, as Consul's API defines it.
///
/// @param name may be empty; of a template, the prefix that it matches
/// @param template null unless the query is one
/// @param ttl of its DNS records, as the client wrote it; empty for the default
public record QueryDefinition(
    String name, @Nullable Template template, Selection service, String ttl) {
  /// The length of a definition as JSON.
  public static final int CHARS_MAX = 4096;

  private static final String PREFIX_MATCH = "name_prefix_match";
  private static final int ELEMENTS_MAX = 128;
  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^}]*)(}|$)");
  private static final Pattern MATCH = Pattern.compile("match\\(\\s*(\\d{1,4})\\s*\\)");

  /// @param regexp in RE2's syntax; may be empty
  public record Template(String regexp, boolean removesEmptyTags) {}

  /// The instances that a query returns.
  ///
  /// @param tags those that an instance must have or, after a `!`, must not have
  /// @param nearest how many of the nearest datacenters it fails over to, before `datacenters`
  /// @param ignoredChecks the IDs of the checks that do not count
  public record Selection(
      String service,
      boolean onlyPassing,
      String near,
      List<String> tags,
      Map<String, String> nodeMeta,
      Map<String, String> serviceMeta,
      int nearest,
      List<String> datacenters,
      List<String> ignoredChecks) {
    public boolean matches(Instance instance) {
      Service found = instance.service();
      return instance.node().meta().entrySet().containsAll(nodeMeta.entrySet())
          && found.meta().entrySet().containsAll(serviceMeta.entrySet())
          && tags.stream()
              .allMatch(
                  tag -> tag.startsWith("!") ? !found.hasTag(tag.substring(1)) : found.hasTag(tag));
    }
  }

  /// Parses the body of a request, or the parsed result of [#toJson].
  public static QueryDefinition parse(@Nullable Object body) throws InvalidDefinitionException {
    var json = new Fields(body, "");
    json.rejectIfSet("sessions need consensus", "Session");
    json.take("Token"); // A query runs with the permissions of its caller.
    String name = json.name("Name");
    if (isId(name)) {
      throw json.invalid("Name", "different from an ID", name);
    }
    Fields template = json.object("Template");
    String type = template.name("Type");
    if (!type.isEmpty() && !type.equals(PREFIX_MATCH)) {
      throw template.invalid("Type", PREFIX_MATCH, type);
    }
    Fields dns = json.object("DNS");
    String ttl = dns.name("TTL");
    Duration time = ttl.isEmpty() ? Duration.ZERO : GoDuration.parse(ttl);
    if (time == null || time.isNegative()) {
      throw dns.invalid("TTL", "a duration with a unit, such as \"10s\"", ttl);
    }
    var query =
        new QueryDefinition(
            name,
            type.isEmpty()
                ? null
                : new Template(template.name("Regexp"), template.flag("RemoveEmptyTags")),
            selection(json.object("Service")),
            ttl);
    if (query.toJson().length() > CHARS_MAX) {
      throw new InvalidDefinitionException("the query is longer than " + CHARS_MAX + " characters");
    }
    try {
      query.render(name, List.of());
    } catch (IllegalArgumentException unknown) {
      throw new InvalidDefinitionException(String.valueOf(unknown.getMessage()));
    }
    return query;
  }

  /// Returns whether text has the form of a query's ID.
  public static boolean isId(String text) {
    return UUID.matcher(text).matches();
  }

  private static Selection selection(Fields json) throws InvalidDefinitionException {
    json.requireDefaultScope();
    json.rejectIfSet(
        "there is no service mesh or cluster peering", "Connect", "Peer", "SamenessGroup");

    Fields failover = json.object("Failover");

    String service = json.name("Service");
    if (service.isEmpty()) {
      throw new InvalidDefinitionException(json.pathOf("Service") + " is required");
    }
    return new Selection(
        service,
        json.flag("OnlyPassing"),
        json.name("Near"),
        json.texts("Tags", ELEMENTS_MAX, CHARS_MAX),
        pairs(json, "NodeMeta"),
        pairs(json, "ServiceMeta"),
        failover.integer("NearestN", 0, Integer.MAX_VALUE, 0),
        datacenters(failover),
        json.texts("IgnoreCheckIDs", ELEMENTS_MAX, DefinitionLimits.CHECK_NAME_CHARS_MAX));
  }

  /// `Targets` that are datacenters mean the same as `Datacenters`.
  private static List<String> datacenters(Fields failover) throws InvalidDefinitionException {
    var names =
        new ArrayList<>(
            failover.texts("Datacenters", ELEMENTS_MAX, DefinitionLimits.NAME_CHARS_MAX));
    for (Object each : failover.list("Targets", ELEMENTS_MAX)) {
      var target = new Fields(each, failover.pathOf("Targets"));
      target.rejectIfSet("there is no cluster peering", "Peer", "PeerName");
      target.requireDefaultScope();
      String name = target.name("Datacenter");
      target.rejectUnknown();
      if (!name.isEmpty()) {
        names.add(name);
      }
    }
    return List.copyOf(names);
  }

  private static Map<String, String> pairs(Fields json, String key)
      throws InvalidDefinitionException {
    var pairs = new TreeMap<String, String>();
    for (var each : json.map(key, ELEMENTS_MAX).entrySet()) {
      pairs.put(each.getKey(), Fields.text(json.pathOf(key), each.getValue(), CHARS_MAX));
    }
    return pairs;
  }

  /// Returns the query that a template stands for, or this one if it is not a template.
  ///
  /// @param requested a name that starts with this query's
  /// @param groups those of the template's regular expression in that name
  public QueryDefinition render(String requested, List<String> groups) {
    if (template == null) {
      return this;
    }
    UnaryOperator<String> expand =
        text ->
            VARIABLE
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(valueOf(found, requested, groups)));
    UnaryOperator<Map<String, String>> expandValues =
        pairs -> {
          var copy = new TreeMap<>(pairs);
          copy.replaceAll((_, value) -> expand.apply(value));
          return copy;
        };
    boolean keepsEmptyTags = !template.removesEmptyTags;
    var rendered =
        new Selection(
            expand.apply(service.service),
            service.onlyPassing,
            expand.apply(service.near),
            service.tags.stream()
                .map(expand)
                .filter(tag -> keepsEmptyTags || !tag.isEmpty())
                .toList(),
            expandValues.apply(service.nodeMeta),
            expandValues.apply(service.serviceMeta),
            service.nearest,
            service.datacenters.stream().map(expand).toList(),
            service.ignoredChecks);
    return new QueryDefinition(name, template, rendered, ttl);
  }

  private String valueOf(MatchResult found, String requested, List<String> groups) {
    String variable = found.group(2).isEmpty() ? "" : found.group(1).strip();
    Matcher match = MATCH.matcher(variable);
    if (match.matches()) {
      int group = Integer.parseInt(match.group(1));
      return group < groups.size() ? groups.get(group) : "";
    }
    return switch (variable) {
      case "name.full" -> requested;
      case "name.prefix" -> name;
      case "name.suffix" -> requested.substring(Math.min(name.length(), requested.length()));
      case "agent.segment" -> "";
      default ->
          throw new IllegalArgumentException(
              "the template has "
                  + found.group()
                  + "; use ${name.full}, ${name.prefix}, ${name.suffix} or ${match(N)}");
    };
  }

  /// Returns the JSON text with Consul's fields, in alphabetical order. The order must not change,
  /// because an import from Consul stores a hash of this text.
  public String toJson() {
    return Json.generate(json -> {
      json.writeStartObject();
      writeDns(json);
      writeOtherFields(json);
      json.writeEndObject();
    });
  }

  /// Writes the same object with the fields that the API adds to a stored query.
  public void writeStored(JsonGenerator json, String id, long index) {
    json.writeStartObject().writeNumberProperty("CreateIndex", index);
    writeDns(json);
    json.writeStringProperty("ID", id).writeNumberProperty("ModifyIndex", index);
    writeOtherFields(json);
    json.writeEndObject();
  }

  private void writeDns(JsonGenerator json) {
    json.writeObjectPropertyStart("DNS").writeStringProperty("TTL", ttl).writeEndObject();
  }

  private void writeOtherFields(JsonGenerator json) {
    json.writeStringProperty("Name", name);
    writeSelection(json.writeName("Service"));
    json.writeStringProperty("Session", "");
    json.writeObjectPropertyStart("Template");
    json.writeStringProperty("Regexp", template == null ? "" : template.regexp);
    json.writeBooleanProperty("RemoveEmptyTags", template != null && template.removesEmptyTags);
    json.writeStringProperty("Type", template == null ? "" : PREFIX_MATCH);
    json.writeEndObject();
    json.writeStringProperty("Token", "");
  }

  private void writeSelection(JsonGenerator json) {
    json.writeStartObject().writeBooleanProperty("Connect", false);
    json.writeObjectPropertyStart("Failover");
    Json.writeTexts(json, "Datacenters", service.datacenters);
    json.writeNumberProperty("NearestN", service.nearest);
    json.writeEndObject();
    Json.writeTexts(json, "IgnoreCheckIDs", service.ignoredChecks);
    json.writeStringProperty("Near", service.near);
    Json.writeTextsByKey(json, "NodeMeta", service.nodeMeta);
    json.writeBooleanProperty("OnlyPassing", service.onlyPassing);
    json.writeStringProperty("Service", service.service);
    Json.writeTextsByKey(json, "ServiceMeta", service.serviceMeta);
    Json.writeTexts(json, "Tags", service.tags);
    json.writeEndObject();
  }
}
