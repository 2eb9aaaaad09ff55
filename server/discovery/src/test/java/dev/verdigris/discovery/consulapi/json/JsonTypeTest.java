package dev.verdigris.discovery.consulapi.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.consulapi.http.Response;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JsonTypeTest {
  private static final ObjectType<String> TYPE =
      new ObjectType<String>()
          .optional("Optional", JsonType.STRING, text -> text, String::isEmpty)
          .field("List", JsonType.listOf(JsonType.STRING), text -> List.of(text, text))
          .field("Map", JsonType.mapOf(JsonType.BOOLEAN), text -> Map.of(text, true))
          .integer("Number", text -> -text.length())
          .field("NoList", JsonType.listOf(JsonType.STRING), _ -> List.of())
          .field("NoMap", JsonType.mapOf(JsonType.STRING), _ -> Map.of())
          .field("NoFields", new ObjectType<>(), text -> text);

  @Test
  void writesTheSameBytesAsJackson() {
    Stream.concat(
            IntStream.rangeClosed(0, 0x200).mapToObj(c -> "a" + Character.toString(c) + "b"),
            Stream.of(
                "", Character.toString(0x1f600), Character.toString(0xd800), "x".repeat(70_000)))
        .forEach(text -> assertThat(Response.json(TYPE, text).body()).isEqualTo(byJackson(text)));
  }

  private static byte[] byJackson(String text) {
    return Response.json(
            out -> {
              out.writeStartObject();
              if (!text.isEmpty()) {
                out.writeStringProperty("Optional", text);
              }
              out.writeArrayPropertyStart("List")
                  .writeString(text)
                  .writeString(text)
                  .writeEndArray();
              out.writeObjectPropertyStart("Map").writeBooleanProperty(text, true).writeEndObject();
              out.writeNumberProperty("Number", -text.length());
              out.writeArrayPropertyStart("NoList").writeEndArray();
              out.writeObjectPropertyStart("NoMap").writeEndObject();
              out.writeObjectPropertyStart("NoFields").writeEndObject();
              out.writeEndObject();
            })
        .body();
  }
}
