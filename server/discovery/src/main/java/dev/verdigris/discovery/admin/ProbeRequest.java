package dev.verdigris.discovery.admin;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.list;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.texts;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.FieldWriter;
import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.DefinitionWriter;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.model.Status;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Request `{"Service":{"Probe":{"ids":["c"],"paths":[],"definitions":[]}}}`: Runs these checks
/// once without registering them, and returns one `{id, status, output}` for each within 2 minutes.
/// They are defined in the files and directories of `paths` or, except for scripts, in
/// `definitions`.
///
/// See [Result].
///
/// @param ids the checks to run
/// @param paths the files and directories that define them. Only those can define a script
/// @param definitions further checks, each sent as the body of `agent/check/register`
public record ProbeRequest(List<String> ids, List<String> paths, List<CheckDefinition> definitions)
    implements AdminRequest {

  public record Result(String id, Status status, String output) implements AdminReply {
    public static Result fromJson(@Nullable Object json) {
      return new Result(
          text(json, "id"),
          Objects.requireNonNullElse(Status.parse(text(json, "status")), Status.CRITICAL),
          text(json, "output"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("id", id);
      json.put("status", status.label());
      json.put("output", output);
    }
  }

  @Override
  public Object toJson() {
    return Map.of(
        "Service",
        Map.of(
            "Probe",
            Map.of(
                "ids",
                ids,
                "paths",
                paths,
                "definitions",
                definitions.stream().map(DefinitionWriter::check).toList())));
  }

  /// Returns the request that `json` encodes, or null if it encodes another.
  public static @Nullable ProbeRequest fromJson(Object json) {
    Object fields = at(json, "Service", "Probe");
    return fields == null
        ? null
        : new ProbeRequest(
            texts(fields, "ids"),
            texts(fields, "paths"),
            list(fields, "definitions", ProbeRequest::definition));
  }

  private static CheckDefinition definition(Object json) {
    try {
      return Definitions.check(json);
    } catch (InvalidDefinitionException invalid) {
      throw new IllegalArgumentException(invalid.getMessage(), invalid);
    }
  }
}
