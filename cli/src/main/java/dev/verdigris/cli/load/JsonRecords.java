package dev.verdigris.cli.load;

import dev.verdigris.cli.load.InputRecord.Blank;
import dev.verdigris.cli.load.InputRecord.Json;
import dev.verdigris.json.JsonTrees;
import java.io.Reader;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.json.JsonFactory;

/// Reads JSON and JSON Lines: any sequence of objects and of arrays of objects. Numbers keep their
/// digits, also inside nested values.
final class JsonRecords implements RecordReader {
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(RECORD_CHARS_MAX).build())
          .build();

  private final JsonParser json;
  private final @Nullable String rowsKey;
  private final List<String> names = new ArrayList<>();
  private final Map<String, Integer> positions = new HashMap<>();
  private long namesLine = 1;
  private long line = 1;
  private int chars;

  /// Whether the next object may be a document that wraps the rows, instead of a row.
  private boolean mayBeWrapper;

  /// The key of the current object that looks like the rows of such a document.
  private @Nullable String wrappedKey;

  private boolean isEmpty = true;
  private boolean isInArray;
  private boolean hasFoundRows;

  /// @param isDocument false for JSON Lines
  /// @param rowsKey the key of a top-level object that contains the rows, if any
  JsonRecords(Reader text, boolean isDocument, @Nullable String rowsKey) {
    this.json = FACTORY.createParser(ObjectReadContext.empty(), text);
    this.mayBeWrapper = isDocument;
    this.rowsKey = rowsKey;
  }

  @Override
  public List<String> names() {
    return names;
  }

  @Override
  public long namesLine() {
    return namesLine;
  }

  @Override
  public boolean impliesDecimalPoint() {
    return true;
  }

  @Override
  public @Nullable InputRecord next() {
    try {
      return advanceToRow() ? row() : null;
    } catch (UnexpectedEndOfInputException _) {
      throw LoadException.inLine(
          json.currentLocation().getLineNr(),
          "the JSON ends inside a value; check whether the input is complete");
    } catch (JacksonException malformed) {
      var at = malformed.getLocation() == null ? json.currentLocation() : malformed.getLocation();
      // Remove references to the parser's settings, which mean nothing to users.
      String detail = JsonTrees.reasonOf(malformed);
      throw LoadException.inLine(
          at.getLineNr(),
          "invalid JSON at character "
              + at.getColumnNr()
              + (at.getLineNr() == line ? "" : ", in or after the row from line " + line)
              + ": "
              + LoadException.printable(detail));
    }
  }

  private boolean advanceToRow() {
    for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
      isEmpty = false;
      line = json.currentTokenLocation().getLineNr();
      if (token == JsonToken.START_OBJECT && (isInArray || rowsKey == null)) {
        return true;
      }
      if (!isInArray && rowsKey != null) {
        enterRows(token);
      } else if (token == (isInArray ? JsonToken.END_ARRAY : JsonToken.START_ARRAY)) {
        isInArray = !isInArray;
      } else {
        throw LoadException.inLine(
            line,
            "expected a JSON object for each row, but found "
                + (token == JsonToken.START_ARRAY
                    ? "an array"
                    : LoadException.quote(json.getString())));
      }
    }
    if (isEmpty) {
      throw new LoadException("the input is empty; expected JSON objects, or [] for no rows");
    }
    if (rowsKey != null && !hasFoundRows) {
      throw new LoadException(
          "the JSON has no top-level key "
              + LoadException.quote(rowsKey)
              + " with an array; correct --rows-key");
    }
    return false;
  }

  /// Handles a token of the document outside the array of rows.
  private void enterRows(JsonToken token) {
    if (token == JsonToken.PROPERTY_NAME) {
      boolean isRowsKey = json.currentName().equals(rowsKey);
      isInArray = json.nextToken() == JsonToken.START_ARRAY && isRowsKey;
      hasFoundRows |= isInArray;
    }
    if (!isInArray && token != JsonToken.START_OBJECT) {
      json.skipChildren();
    }
  }

  private InputRecord row() {
    mayBeWrapper &= !isInArray;
    var fields = new Object[names.size()];
    Arrays.fill(fields, Blank.ABSENT);
    chars = 0;
    while (json.nextToken() != JsonToken.END_OBJECT) {
      String name = json.currentName();
      int position = position(name);
      if (position == fields.length) {
        fields = Arrays.copyOf(fields, position + 1);
      } else if (fields[position] != Blank.ABSENT) {
        throw LoadException.inLine(
            line, "the key " + LoadException.quote(name) + " occurs twice in one object");
      }
      fields[position] = value(name);
    }
    if (wrappedKey != null) {
      throw wrapped(wrappedKey);
    }
    mayBeWrapper = false;
    return new InputRecord(line, fields, chars);
  }

  private int position(String name) {
    Integer known = positions.get(name);
    if (known != null) {
      return known;
    }
    if (names.size() == FIELDS_MAX) {
      throw LoadException.inLine(line, "the objects have more than " + FIELDS_MAX + " keys");
    }
    positions.put(name, names.size());
    names.add(name.isBlank() ? "column_" + (names.size() + 1) : name);
    namesLine = line;
    return names.size() - 1;
  }

  private Object value(String name) {
    JsonToken token = json.nextToken();
    if (token == JsonToken.VALUE_NULL) {
      return Blank.NULL;
    }
    String text = token.isStructStart() ? structure(name) : json.getString();
    chars += text.length();
    requireWithinLimit(0);
    if (token.isNumeric() || token.isBoolean()) {
      return new Json(token.isNumeric() ? Json.Kind.NUMBER : Json.Kind.BOOLEAN, text);
    }
    if (hasUnpairedSurrogate(text)) {
      throw LoadException.inLine(
          line, "the value of " + LoadException.quote(name) + " has an unpaired surrogate escape");
    }
    return token.isStructStart() ? new Json(Json.Kind.STRUCTURE, text) : text;
  }

  private static boolean hasUnpairedSurrogate(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))
          && Character.isBmpCodePoint(text.codePointAt(i++))) {
        return true;
      }
    }
    return false;
  }

  /// Copies an array or object as compact JSON.
  private String structure(String name) {
    var text = new StringWriter();
    boolean isArray = json.currentToken() == JsonToken.START_ARRAY;
    try (JsonGenerator copy = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
      int depth = 0;
      do {
        JsonToken token = json.currentToken();
        if (mayBeWrapper && isArray && depth == 1 && token == JsonToken.START_OBJECT) {
          wrappedKey = name;
        }
        if (token.isNumeric()) {
          copy.writeNumber(json.getString());
        } else {
          copy.copyCurrentEvent(json);
        }
        depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        requireWithinLimit(text.getBuffer().length());
      } while (depth > 0 && json.nextToken() != null);
    }
    return text.toString();
  }

  private void requireWithinLimit(int pendingChars) {
    if (chars + pendingChars > RECORD_CHARS_MAX) {
      throw wrappedKey == null
          ? LoadException.inLine(line, "the row is longer than the limit of 8 MiB")
          : wrapped(wrappedKey);
    }
  }

  private LoadException wrapped(String key) {
    return LoadException.inLine(
        line,
        "the object has an array of objects under "
            + LoadException.quote(key)
            + "; specify that key with --rows-key to load them as rows, or --format jsonl if the"
            + " object itself is a row");
  }
}
