package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.types.TextValues;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.ValueType;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's string and binary string functions.
final class StringFunctions {
  /// The maximum length of a string that a function builds by repeating or padding.
  static final int CHARS_MAX = Math.clamp(Runtime.getRuntime().maxMemory() / 32, 1 << 20, 16 << 20);

  private static final Pattern PLAIN_NAME = Pattern.compile("[a-z_][a-z0-9_$]*");

  /// Matches one identifier and the dot after it.
  private static final Pattern NAME =
      Pattern.compile("\\s*(?:\"((?:[^\"]|\"\")+)\"|([\\p{L}_][\\p{L}\\d_$]*))\\s*(\\.?)");

  /// The keywords that PostgreSQL does not accept as unquoted identifiers.
  private static final Set<String> RESERVED =
      Set.of(
          ("all analyse analyze and any array as asc asymmetric both case cast check collate column"
               + " constraint create current_catalog current_date current_role current_time"
               + " current_timestamp current_user default deferrable desc distinct do else end"
               + " except false fetch for foreign from grant group having in initially intersect"
               + " into lateral leading limit localtime localtimestamp not null offset on only or"
               + " order placing primary references returning select session_user some symmetric"
               + " table then to trailing true union unique user using variadic when where window"
               + " with")
              .split(" "));

  private StringFunctions() {}

  static void add(Registrar functions) {
    functions.text(
        "pg_repeat",
        2,
        2,
        (text, arguments) -> {
          long times = Math.max(0, arguments.longAt(1));
          requireSize(
              Math.multiplyHigh(times, text.length()) != 0
                  ? Long.MAX_VALUE
                  : times * text.length());
          return text.isEmpty() ? "" : text.repeat((int) times);
        });
    functions.text("pg_reverse", 1, 1, (text, _) -> new StringBuilder(text).reverse().toString());
    functions.text(
        "pg_left", 2, 2, (text, arguments) -> substring(text, 0, end(text, arguments.longAt(1))));
    functions.text(
        "pg_right",
        2,
        2,
        (text, arguments) -> {
          int length = text.codePointCount(0, text.length());
          return substring(text, length - end(text, arguments.longAt(1)), length);
        });
    functions.text(
        "pg_lpad",
        2,
        3,
        (text, arguments) -> {
          int length = length(arguments.longAt(1));
          return padding(text, length, arguments) + substring(text, 0, length);
        });
    functions.text(
        "pg_rpad",
        2,
        3,
        (text, arguments) -> {
          int length = length(arguments.longAt(1));
          return substring(text, 0, length) + padding(text, length, arguments);
        });
    functions.text("pg_initcap", 1, 1, (text, _) -> initcap(text));
    functions.text(
        "pg_split_part",
        3,
        3,
        (text, arguments) -> splitPart(text, Registrar.string(arguments, 1), arguments.longAt(2)));
    functions.strict(
        "pg_starts_with",
        2,
        2,
        (arguments, result) ->
            Registrar.put(
                result, Registrar.string(arguments, 0).startsWith(Registrar.string(arguments, 1))));
    functions.text(
        "pg_translate",
        3,
        3,
        (text, arguments) ->
            translated(text, Registrar.string(arguments, 1), Registrar.string(arguments, 2)));
    functions.text("pg_overlay", 3, 4, StringFunctions::overlaid);
    functions.text("pg_to_hex", 1, 1, (_, arguments) -> Long.toHexString(arguments.longAt(0)));
    functions.nonDeterministic(
        "pg_random_uuid", (_, result) -> result.setText(UUID.randomUUID().toString()));
    functions.text("pg_quote_ident", 1, 1, (text, _) -> quotedName(text));
    functions.strict(
        "pg_parse_ident",
        1,
        2,
        (arguments, result) -> Json.putJson(names(Registrar.string(arguments, 0)), result));
    functions.text("pg_quote_literal", 1, 1, (text, _) -> quoted(text));
    functions.nonStrict(
        "pg_quote_nullable",
        (arguments, result) -> {
          String text = arguments.textAt(0);
          result.setText(text == null ? "NULL" : quoted(text));
        });
    functions.strict(
        "pg_md5",
        1,
        1,
        (arguments, result) ->
            result.setText(HexFormat.of().formatHex(digest("MD5", bytes(arguments)))));
    functions.strict(
        "pg_sha256",
        1,
        1,
        (arguments, result) -> result.setBlob(digest("SHA-256", bytes(arguments))));
    functions.strict(
        "pg_encode",
        2,
        2,
        (arguments, result) ->
            result.setText(encoded(bytes(arguments), Registrar.string(arguments, 1))));
    functions.strict(
        "pg_decode",
        2,
        2,
        (arguments, result) ->
            result.setBlob(
                decoded(Registrar.string(arguments, 0), Registrar.string(arguments, 1))));
  }

  private static byte[] bytes(Arguments arguments) {
    byte[] bytes = arguments.blobAt(0);
    return bytes == null ? new byte[0] : bytes;
  }

  /// Rejects a result that has outgrown both the limit and the input from which it is built.
  static void requireSize(long chars, Arguments arguments) {
    if (chars > arguments.lengthAt(0)) {
      requireSize(chars);
    }
  }

  static void requireSize(long chars) {
    if (chars > CHARS_MAX) {
      throw TextValues.error(
          "54000", "the resulting string would be longer than " + CHARS_MAX + " characters");
    }
  }

  private static int length(long requested) {
    requireSize(requested);
    return (int) Math.max(0, requested);
  }

  /// Converts a character count to an end position. A negative count is relative to the end.
  private static int end(String text, long count) {
    int length = text.codePointCount(0, text.length());
    return Math.clamp(count < 0 ? length + count : count, 0, length);
  }

  /// Returns a substring by code point positions.
  private static String substring(String text, int from, int to) {
    int length = text.codePointCount(0, text.length());
    int start = text.offsetByCodePoints(0, Math.clamp(from, 0, length));
    return text.substring(start, text.offsetByCodePoints(0, Math.clamp(to, 0, length)));
  }

  private static String padding(String text, int length, Arguments arguments) {
    String fill = arguments.count() > 2 ? Registrar.string(arguments, 2) : " ";
    int missing = length - text.codePointCount(0, text.length());
    if (missing <= 0 || fill.isEmpty()) {
      return "";
    }
    return substring(fill.repeat(missing / fill.codePointCount(0, fill.length()) + 1), 0, missing);
  }

  private static String initcap(String text) {
    var result = new StringBuilder();
    boolean inside = false;
    for (int c : text.codePoints().toArray()) {
      result.appendCodePoint(inside ? Character.toLowerCase(c) : Character.toUpperCase(c));
      inside = Character.isLetterOrDigit(c);
    }
    return result.toString();
  }

  private static String splitPart(String text, String separator, long position) {
    if (position == 0) {
      throw new IllegalArgumentException("field position must not be zero");
    }
    String[] parts =
        separator.isEmpty() ? new String[] {text} : text.split(Pattern.quote(separator), -1);
    long index = position > 0 ? position - 1 : parts.length + position;
    return index >= 0 && index < parts.length ? parts[(int) index] : "";
  }

  private static String translated(String text, String from, String to) {
    var translated = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      int position = from.indexOf(text.charAt(i));
      if (position < 0) {
        translated.append(text.charAt(i));
      } else if (position < to.length()) {
        translated.append(to.charAt(position));
      }
    }
    return translated.toString();
  }

  private static String overlaid(String text, Arguments arguments) {
    String replacement = Registrar.string(arguments, 1);
    int start = Math.clamp(arguments.longAt(2) - 1, 0, text.length());
    long count =
        arguments.count() > 3
            ? arguments.longAt(3)
            : replacement.codePointCount(0, replacement.length());
    return substring(text, 0, start)
        + replacement
        + substring(text, (int) Math.min(start + count, Integer.MAX_VALUE), Integer.MAX_VALUE);
  }

  /// Quotes an identifier if necessary.
  static String quotedName(String name) {
    boolean plain = PLAIN_NAME.matcher(name).matches() && !RESERVED.contains(name);
    return plain ? name : '"' + name.replace("\"", "\"\"") + '"';
  }

  /// Splits a qualified name such as `public."Order"` into its parts.
  private static List<String> names(String qualifiedName) {
    var names = new ArrayList<String>();
    Matcher name = NAME.matcher(qualifiedName.strip());
    int at = 0;
    while (name.find(at) && name.start() == at) {
      names.add(
          name.group(1) == null
              ? name.group(2).toLowerCase(Locale.ROOT)
              : name.group(1).replace("\"\"", "\""));
      at = name.end();
      if (name.group(3).isEmpty()) {
        break;
      }
    }
    if (names.isEmpty() || at < qualifiedName.strip().length()) {
      throw new IllegalArgumentException(
          "string is not a valid identifier: \"" + qualifiedName + '"');
    }
    return names;
  }

  static String quoted(String text) {
    String quoted = '\'' + text.replace("'", "''") + '\'';
    return text.indexOf('\\') < 0 ? quoted : 'E' + quoted.replace("\\", "\\\\");
  }

  private static byte[] digest(String algorithm, byte[] bytes) {
    try {
      return MessageDigest.getInstance(algorithm).digest(bytes);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // every JDK provides both algorithms
    }
  }

  private static String encoded(byte[] bytes, String format) {
    return switch (format.toLowerCase(Locale.ROOT)) {
      case "hex" -> HexFormat.of().formatHex(bytes);
      case "base64" -> Base64.getMimeEncoder(76, new byte[] {'\n'}).encodeToString(bytes);
      case "escape" -> new String(bytes, StandardCharsets.ISO_8859_1);
      default -> throw unknown(format);
    };
  }

  private static byte @Nullable [] decoded(String text, String format) {
    return switch (format.toLowerCase(Locale.ROOT)) {
      case "hex" -> HexFormat.of().parseHex(text);
      case "base64" -> Base64.getMimeDecoder().decode(text);
      case "escape" -> text.getBytes(StandardCharsets.UTF_8);
      default -> throw unknown(format);
    };
  }

  private static IllegalArgumentException unknown(String encoding) {
    return new IllegalArgumentException("unrecognized encoding: \"" + encoding + '"');
  }

  static boolean isNumber(Arguments arguments, int index) {
    ValueType type = arguments.type(index);
    return type == ValueType.INTEGER || type == ValueType.FLOAT;
  }
}
