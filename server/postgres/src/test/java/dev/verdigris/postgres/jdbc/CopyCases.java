package dev.verdigris.postgres.jdbc;

import static dev.verdigris.postgres.jdbc.Server.query;
import static dev.verdigris.postgres.jdbc.Server.update;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/// Cases for `COPY` in both directions, compared byte for byte with PostgreSQL's output.
final class CopyCases {
  private static final List<String> SPECIAL =
      List.of("tab\tline\n\"quoted\" it's \\ \\n", "", "null");

  private CopyCases() {}

  private record Place(String shelf, long level, @Nullable Long item) {
    static Place at(int level) {
      return new Place(
          level < SPECIAL.size() ? SPECIAL.get(level) : "shelf " + level,
          level,
          level % 3 == 0 ? null : Long.valueOf(level));
    }
  }

  static List<Case> all() {
    var places = IntStream.range(0, 1000).mapToObj(Place::at).toList();
    return List.of(
        copyCase("text", places, text(places)),
        copyCase("csv", places, csv(places)),
        copyCase("binary", places, binary(places)));
  }

  private static Case copyCase(String format, List<Place> places, byte[] data) {
    return Case.connected(
        "copy-" + format,
        connection -> {
          update(connection, "DELETE FROM place");
          var copying = connection.unwrap(PGConnection.class).getCopyAPI();
          long copied =
              copying.copyIn(
                  "COPY place (shelf, level, item) FROM STDIN (FORMAT " + format + ")",
                  new ByteArrayInputStream(data));
          assertThat(copied).isEqualTo(places.size());
          assertThat(
                  query(
                      connection,
                      row ->
                          new Place(row.getString(1), row.getLong(2), row.getObject(3, Long.class)),
                      "SELECT * FROM place ORDER BY level"))
              .isEqualTo(places);

          var out = new ByteArrayOutputStream();
          copying.copyOut(
              "COPY (SELECT * FROM place ORDER BY level) TO STDOUT (FORMAT " + format + ")", out);
          assertThat(out.toString(StandardCharsets.ISO_8859_1))
              .isEqualTo(new String(data, StandardCharsets.ISO_8859_1));
        });
  }

  private static byte[] text(List<Place> places) {
    return lines(
        places,
        "\t",
        "\\N",
        shelf -> shelf.replace("\\", "\\\\").replace("\t", "\\t").replace("\n", "\\n"));
  }

  private static byte[] csv(List<Place> places) {
    return lines(
        places,
        ",",
        "",
        shelf -> shelf.matches("[^\",\n\r]+") ? shelf : "\"" + shelf.replace("\"", "\"\"") + "\"");
  }

  private static byte[] lines(
      List<Place> places, String delimiter, String nullText, UnaryOperator<String> write) {
    return places.stream()
        .map(place ->
            write.apply(place.shelf())
                + delimiter
                + place.level()
                + delimiter
                + (place.item() == null ? nullText : place.item())
                + "\n")
        .collect(Collectors.joining())
        .getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] binary(List<Place> places) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      out.writeBytes("PGCOPY\n\u00ff\r\n\0");
      out.writeLong(0); // no flags, no extension
      for (var place : places) {
        out.writeShort(3);
        byte[] shelf = place.shelf().getBytes(StandardCharsets.UTF_8);
        out.writeInt(shelf.length);
        out.write(shelf);
        writeLong(out, place.level());
        writeLong(out, place.item());
      }
      out.writeShort(-1);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
    return bytes.toByteArray();
  }

  private static void writeLong(DataOutputStream out, @Nullable Long value) throws IOException {
    if (value == null) {
      out.writeInt(-1);
    } else {
      out.writeInt(Long.BYTES);
      out.writeLong(value);
    }
  }
}
