package dev.verdigris.http.statement;

import dev.verdigris.http.message.HttpStatusException;
import dev.verdigris.http.message.RequestMemory;
import dev.verdigris.json.JsonBytes;
import dev.verdigris.json.RealText;
import dev.verdigris.model.SqlValue;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/// Reads the value of one SQL parameter from JSON.
///
/// An array of integers from 0 to 255 becomes a blob. Any other array, and any object, becomes
/// compact JSON text. Integers that do not fit in 64 bits become reals.
final class ParameterReader {
  private static final SqlValue TRUE = SqlValue.of(1);
  private static final SqlValue FALSE = SqlValue.of(0);

  private static final Set<String> TAGS = Set.of("$int", "$real", "$blob");
  private static final Pattern REAL =
      Pattern.compile("-?(Infinity|[0-9]+(\\.[0-9]+)?([eE][-+]?[0-9]+)?)");

  private final boolean isLossless;
  private final Set<SqlValue> taggedBlobs;
  private final JsonParser json;
  private final RequestMemory.Reservation memory;

  /// @param isLossless whether an object with the key `$int`, `$real` or `$blob` is a tagged value
  ParameterReader(JsonParser json, RequestMemory.Reservation memory, boolean isLossless) {
    this.isLossless = isLossless;
    this.taggedBlobs = isLossless ? Collections.newSetFromMap(new IdentityHashMap<>()) : Set.of();
    this.json = json;
    this.memory = memory;
  }

  /// Reads the value that starts at the current token.
  SqlValue value() {
    memory.chargeValue();
    return switch (json.currentToken()) {
      case VALUE_NULL -> SqlValue.NULL;
      case VALUE_TRUE -> TRUE;
      case VALUE_FALSE -> FALSE;
      case VALUE_NUMBER_INT -> integer();
      case VALUE_NUMBER_FLOAT -> real();
      case VALUE_STRING -> text();
      case START_ARRAY -> array();
      case START_OBJECT -> object();
      default ->
          throw new IllegalStateException(
              "expected a JSON value, but found " + json.currentToken());
    };
  }

  /// Returns the current string.
  ///
  /// @throws HttpStatusException if it contains an unpaired surrogate, which cannot be stored as
  ///     UTF-8
  String string() {
    String text = json.getString();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (Character.isSurrogate(c)) {
        boolean isPair =
            Character.isHighSurrogate(c)
                && i + 1 < text.length()
                && Character.isLowSurrogate(text.charAt(i + 1));
        if (!isPair) {
          throw HttpStatusException.text(
              400, "Failed to parse the request body as JSON: lone" + " surrogate in a string");
        }
        i++;
      }
    }
    return text;
  }

  /// See [SqlStatement#taggedBlobs].
  Set<SqlValue> taggedBlobs() {
    return taggedBlobs;
  }

  private SqlValue object() {
    if (json.nextToken() != JsonToken.PROPERTY_NAME
        || !isLossless
        || !TAGS.contains(json.currentName())) {
      return jsonText(new JsonBytes().raw('{'));
    }
    String tag = json.currentName();
    String text = json.nextToken() == JsonToken.VALUE_STRING ? json.getString() : null;
    if (text == null || json.nextToken() != JsonToken.END_OBJECT) {
      throw invalidTag(tag);
    }
    try {
      return switch (tag) {
        case "$int" -> SqlValue.of(Long.parseLong(text));
        case "$real" -> taggedReal(text);
        default -> taggedBlob(Base64.getDecoder().decode(text));
      };
    } catch (IllegalArgumentException _) {
      throw invalidTag(tag);
    }
  }

  private static SqlValue taggedReal(String text) {
    if (!REAL.matcher(text).matches()) {
      throw invalidTag("$real");
    }
    return SqlValue.of(Double.parseDouble(text));
  }

  private SqlValue taggedBlob(byte[] bytes) {
    memory.chargeRetained(bytes.length);
    SqlValue blob = SqlValue.ofBlob(bytes);
    taggedBlobs.add(blob);
    return blob;
  }

  private static HttpStatusException invalidTag(String tag) {
    String content =
        switch (tag) {
          case "$int" -> "a 64-bit integer";
          case "$real" -> "a number, Infinity or -Infinity";
          default -> "Base64";
        };
    return HttpStatusException.text(
        400,
        "invalid "
            + tag
            + " parameter: it must be the only key of its object, and its value must be a string"
            + " that contains "
            + content);
  }

  private SqlValue text() {
    byte[] utf8 = string().getBytes(StandardCharsets.UTF_8);
    memory.chargeRetained(utf8.length);
    return new SqlValue.Text(utf8);
  }

  private SqlValue integer() {
    return switch (json.getNumberType()) {
      case INT, LONG -> SqlValue.of(json.getLongValue());
      default -> real();
    };
  }

  private SqlValue real() {
    double value = json.getDoubleValue();
    if (Double.isInfinite(value) && !RealText.isInfinite(json.getString())) {
      throw HttpStatusException.text(
          400, "Failed to parse the request body as JSON: number out of range");
    }
    return SqlValue.of(value);
  }

  private SqlValue array() {
    var blob = new ByteList(memory);
    while (json.nextToken() != JsonToken.END_ARRAY) {
      if (!isByte()) {
        return jsonText(textOf(blob));
      }
      blob.add((byte) json.getIntValue());
    }
    SqlValue value = SqlValue.ofBlob(blob.toByteArray());
    blob.releaseSurplus();
    return value;
  }

  private boolean isByte() {
    if (json.currentToken() != JsonToken.VALUE_NUMBER_INT
        || json.getNumberType() != JsonParser.NumberType.INT) {
      return false;
    }
    int value = json.getIntValue();
    return value >= 0 && value <= 255;
  }

  /// Converts the elements read so far to JSON text, after the array turned out not to be a blob.
  private static JsonBytes textOf(ByteList blob) {
    var text = new JsonBytes().raw('[');
    for (int i = 0; i < blob.size(); i++) {
      text.number(blob.at(i) & 0xffL).raw(',');
    }
    return text;
  }

  /// Reads the rest of an array or object as JSON text. The current token is inside it.
  private SqlValue jsonText(JsonBytes text) {
    int depth = 1;
    boolean needsComma = false;
    do {
      JsonToken token = json.currentToken();
      boolean ends = token == JsonToken.END_ARRAY || token == JsonToken.END_OBJECT;
      if (needsComma && !ends) {
        text.raw(',');
      }
      append(token, text);
      depth += ends ? -1 : token.isStructStart() ? 1 : 0;
      needsComma = !token.isStructStart() && token != JsonToken.PROPERTY_NAME;
    } while (depth > 0 && json.nextToken() != null);
    memory.chargeRetained(text.length());
    return new SqlValue.Text(text.toByteArray());
  }

  private void append(JsonToken token, JsonBytes text) {
    switch (token) {
      case START_ARRAY -> text.raw('[');
      case END_ARRAY -> text.raw(']');
      case START_OBJECT -> text.raw('{');
      case END_OBJECT -> text.raw('}');
      case PROPERTY_NAME -> text.string(json.currentName()).raw(':');
      case VALUE_STRING -> text.string(string());
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT ->
          text.raw(json.getString().getBytes(StandardCharsets.US_ASCII));
      case VALUE_TRUE -> text.raw("true");
      case VALUE_FALSE -> text.raw("false");
      default -> text.raw("null");
    }
  }

  /// A growable byte array that is charged to the request's memory reservation.
  private static final class ByteList {
    /// Memory is charged in steps of this size.
    private static final int CHARGE_STEP_BYTES = 4 * 1024;

    /// Up to three copies exist: the array, the larger array that replaces it, and the final value.
    private static final int COPIES = 3;

    private final RequestMemory.Reservation memory;
    private byte[] bytes = new byte[16];
    private int size;
    private long chargedBytes;

    private ByteList(RequestMemory.Reservation memory) {
      this.memory = memory;
    }

    void add(byte b) {
      if (size == bytes.length) {
        bytes = Arrays.copyOf(bytes, size * 2);
      }
      bytes[size++] = b;
      if (size % CHARGE_STEP_BYTES == 0) {
        memory.chargeRetained(COPIES * CHARGE_STEP_BYTES);
        chargedBytes += COPIES * CHARGE_STEP_BYTES;
      }
    }

    /// Reduces the charge to the size of the final value.
    void releaseSurplus() {
      memory.chargeRetained(size - chargedBytes);
    }

    int size() {
      return size;
    }

    byte at(int index) {
      return bytes[index];
    }

    byte[] toByteArray() {
      return Arrays.copyOf(bytes, size);
    }
  }
}
