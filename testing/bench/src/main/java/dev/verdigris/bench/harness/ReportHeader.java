package dev.verdigris.bench.harness;

import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// The metadata common to all reports.
///
/// @param bench the subcommand name
/// @param elapsed the duration of the whole run
public record ReportHeader(String bench, Machine machine, Instant start, Duration elapsed) {
  private static final JsonFactory FACTORY = new JsonFactory();

  /// Returns a JSON object with this metadata, followed by the properties that `body` writes.
  public String json(Consumer<JsonGenerator> body) {
    var out = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
      json.writeStartObject();
      json.writeStringProperty("bench", bench);
      json.writeStringProperty("date", start.toString());
      json.writeNumberProperty("seconds", elapsed.toSeconds());
      machine.write(json);
      body.accept(json);
      json.writeEndObject();
    }
    return out.append('\n').toString();
  }
}
