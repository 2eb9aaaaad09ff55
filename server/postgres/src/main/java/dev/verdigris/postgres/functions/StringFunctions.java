package dev.verdigris.postgres.functions;

import static dev.verdigris.postgres.functions.Registrar.string;

import dev.verdigris.memory.MemoryPlan;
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
  static final int CHARS_MAX = Math.clamp(MemoryPlan.PROCESS.heapBytes() / 32, 1 << 20, 16 << 20);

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
    functions.strict("pg_repeat", 2, a -> repeat(string(a, 0), Math.max(0, a.longAt(1))));
    functions.strict("pg_reverse", 1, a -> new StringBuilder(string(a, 0)).reverse().toString());
    functions.strict("pg_left", 2, a -> left(string(a, 0), a.longAt(1)));
    functions.strict("pg_right", 2, a -> right(string(a, 0), a.longAt(1)));
    functions.strict("pg_lpad", 2, 3, a -> padded(a, true));
    functions.strict("pg_rpad", 2, 3, a -> padded(a, false));
    functions.strict("pg_initcap", 1, a -> initcap(string(a, 0)));
    functions.strict("pg_split_part", 3, a -> splitPart(string(a, 0), string(a, 1), a.longAt(2)));
    functions.strict("pg_starts_with", 2, a -> string(a, 0).startsWith(string(a, 1)));
    functions.strict("pg_translate", 3, a -> translated(string(a, 0), string(a, 1), string(a, 2)));
    functions.strict("pg_overlay", 3, 4, a -> overlaid(string(a, 0), a));
    functions.strict("pg_to_hex", 1, a -> Long.toHexString(a.longAt(0)));
    functions.nonDeterministic("pg_random_uuid", _ -> UUID.randomUUID().toString());
    functions.strict("pg_quote_ident", 1, a -> quotedName(string(a, 0)));
    functions.strict("pg_parse_ident", 1, 2, a -> Json.text(names(string(a, 0))));
    functions.strict("pg_quote_literal", 1, a -> quoted(string(a, 0)));
    functions.nonStrict("pg_quote_nullable", a -> a.isNull(0) ? "NULL" : quoted(string(a, 0)));
    functions.strict("pg_md5", 1, a -> HexFormat.of().formatHex(digest("MD5", bytes(a))));
    functions.strict("pg_sha256", 1, a -> digest("SHA-256", bytes(a)));
    functions.strict("pg_encode", 2, a -> encoded(bytes(a), string(a, 1)));
    functions.strict("pg_decode", 2, a -> decoded(string(a, 0), string(a, 1)));
  }

  private static String repeat(String text, long times) {
    requireSize(
        Math.multiplyHigh(times, text.length()) != 0 ? Long.MAX_VALUE : times * text.length());
    return text.isEmpty() ? "" : text.repeat((int) times);
  }

  private static String left(String text, long count) {
    return substring(text, 0, end(text, count));
  }

  private static String right(String text, long count) {
    int length = text.codePointCount(0, text.length());
    return substring(text, length - end(text, count), length);
  }

  private static String padded(Arguments arguments, boolean isLeft) {
    String text = string(arguments, 0);
    requireSize(arguments.longAt(1));
    int length = (int) Math.max(0, arguments.longAt(1));
    String padding = padding(text, length, arguments);
    return isLeft ? padding + substring(text, 0, length) : substring(text, 0, length) + padding;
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
    String fill = arguments.count() > 2 ? string(arguments, 2) : " ";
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
    String replacement = string(arguments, 1);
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
