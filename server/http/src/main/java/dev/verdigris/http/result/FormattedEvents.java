package dev.verdigris.http.result;

import dev.verdigris.http.message.ErrorCode;
import dev.verdigris.http.message.ErrorFormat;
import dev.verdigris.http.message.RequestHead;
import dev.verdigris.json.JsonBytes;
import dev.verdigris.live.EventStream;
import dev.verdigris.live.Subscription;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/// Converts the lines of a subscription to what its client requested: another [RowFormat],
/// structured errors or Server-Sent Events.
///
/// Sources: html.spec.whatwg.org, "Server-sent events".
public final class FormattedEvents implements EventStream {
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
          .build();

  /// The length of `{"`, with which every line starts.
  private static final int NAME_OFFSET = 2;

  private final Subscription source;
  private final EventStream events;
  private final RowFormat format;
  private final ErrorFormat errorFormat;
  private final boolean isEventStream;
  private @Nullable RowTranscoder rows;

  private FormattedEvents(Subscription source, RowFormat format, RequestHead head) {
    this.source = source;
    this.events = source.events();
    this.format = format;
    this.errorFormat = head.errorFormat();
    this.isEventStream = head.acceptsEventStream();
  }

  /// Returns the events of a subscription in the format that a request specifies.
  public static EventStream of(Subscription source, RowFormat format, RequestHead head) {
    return format.isDefault()
            && head.errorFormat() != ErrorFormat.STRUCTURED
            && !head.acceptsEventStream()
        ? source.events()
        : new FormattedEvents(source, format, head);
  }

  @Override
  public byte @Nullable [] next(Runnable wake) {
    return convert(events.next(wake));
  }

  @Override
  public byte @Nullable [] tryNext(Runnable wake) {
    byte[] lines = events.tryNext(wake);
    return lines == WOULD_BLOCK ? lines : convert(lines);
  }

  private byte @Nullable [] convert(byte @Nullable [] lines) {
    if (lines == null) {
      return null;
    }
    var out = new JsonBytes();
    for (int start = 0; start < lines.length; ) {
      int end = indexOf(lines, '\n', start);
      convertLine(lines, start, end, out);
      start = end + 1;
    }
    return out.toByteArray();
  }

  /// Converts the line `{"NAME":VALUE}`, which ends before `end`.
  private void convertLine(byte[] in, int start, int end, JsonBytes out) {
    int nameEnd = indexOf(in, '"', start + NAME_OFFSET);
    String name = ascii(in, start + NAME_OFFSET, nameEnd);
    int from = nameEnd + 2;
    int to = end - 1;
    out.raw(isEventStream ? "event: " + name + "\ndata: " : "{\"" + name + "\":");
    if (name.equals("error") && errorFormat == ErrorFormat.STRUCTURED) {
      out.raw("{\"code\":")
          .string(errorCode().text())
          .raw(",\"message\":")
          .raw(in, from, to)
          .raw('}');
    } else if (in[from] == '[' && !name.equals("columns") && !format.isDefault()) {
      int values = indexOf(in, '[', from + 1);
      RowTranscoder transcoder = transcoder();
      transcoder.begin(out.raw(in, from, values));
      out.raw(in, transcoder.convert(in, values + 1, to, out), to);
    } else {
      out.raw(in, from, to);
    }
    out.raw(isEventStream ? idField(name, in, to) + "\n\n" : "}\n");
  }

  /// Returns the `id` field of an event whose value ends before `to`. The ID is empty while rows
  /// are sent, because a client that has only some of them cannot resume.
  private String idField(String name, byte[] in, int to) {
    if (!name.equals("eoq") && !name.equals("eob") && !name.equals("change")) {
      return name.equals("columns") ? "\nid:" : "";
    }
    int end = to - 1; // The change ID is the last member of these values, except for a sort key.
    if (in[end - 1] == '"') {
      while (in[end] != ',') {
        end--;
      }
    }
    int digits = end;
    while (Character.isDigit(in[digits - 1])) {
      digits--;
    }
    return "\nid: " + source.id() + ":" + ascii(in, digits, end);
  }

  private RowTranscoder transcoder() {
    if (rows == null) {
      List<String> columns = columnNames(source.columns().get());
      rows =
          new RowTranscoder(
              new RowFormat(format.hasNames() && !columns.isEmpty(), format.isLossless()), columns);
    }
    return rows;
  }

  private static List<String> columnNames(byte[] line) {
    var names = new ArrayList<String>();
    try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), line)) {
      for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
        if (token == JsonToken.VALUE_STRING) {
          names.add(json.getString());
        }
      }
    }
    return names;
  }

  private ErrorCode errorCode() {
    return switch (failure()) {
      case CHANGES_LOST -> ErrorCode.CHANGES_EXPIRED;
      case UNAVAILABLE -> ErrorCode.UNAVAILABLE;
      case QUERY_FAILED -> ErrorCode.INVALID_SQL;
    };
  }

  private static int indexOf(byte[] bytes, char wanted, int from) {
    int at = from;
    while (bytes[at] != wanted) {
      at++;
    }
    return at;
  }

  private static String ascii(byte[] bytes, int from, int to) {
    return new String(bytes, from, to - from, StandardCharsets.US_ASCII);
  }

  @Override
  public boolean isEnded() {
    return events.isEnded();
  }

  @Override
  public Failure failure() {
    return events.failure();
  }

  @Override
  public void close() {
    events.close();
  }
}
