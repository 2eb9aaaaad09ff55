package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.sql.typed.LikePatterns;
import dev.verdigris.postgres.sql.typesystem.Signature;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.types.InvalidValueException;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.types.TextValues;
import dev.verdigris.postgres.types.ValueReader;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.IntUnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The string functions of the `postgres` dialect.
///
/// Sources: postgresql.org/docs/current/functions-string.html.
final class TypedStrings {
  /// The functions that SQLite or [StringFunctions] and [Patterns] already compute correctly.
  private static final String IN_SQLITE =
      """
      length(text) int4                           length
      length(bytea) int4                          length
      char_length(text) int4                      length
      character_length(text) int4                 length
      octet_length(text) int4                     octet_length
      octet_length(bytea) int4                    length
      trim(text) text                             trim
      trim(text,text) text                        trim
      btrim(text) text                            trim
      btrim(text,text) text                       trim
      ltrim(text) text                            ltrim
      ltrim(text,text) text                       ltrim
      rtrim(text) text                            rtrim
      rtrim(text,text) text                       rtrim
      strpos(text,text) int4                      instr
      repeat(text,int4) text                      pg_repeat
      reverse(text) text                          pg_reverse
      left(text,int4) text                        pg_left
      right(text,int4) text                       pg_right
      lpad(text,int4) text                        pg_lpad
      lpad(text,int4,text) text                   pg_lpad
      rpad(text,int4) text                        pg_rpad
      rpad(text,int4,text) text                   pg_rpad
      initcap(text) text                          pg_initcap
      split_part(text,text,int4) text             pg_split_part
      starts_with(text,text) bool                 pg_starts_with
      md5(text) text                              pg_md5
      md5(bytea) text                             pg_md5
      sha256(bytea) bytea                         pg_sha256
      quote_ident(text) text                      pg_quote_ident
      parse_ident(text) text[]                    pg_parse_ident
      gen_random_uuid() uuid                      pg_random_uuid
      uuid_generate_v4() uuid                     pg_random_uuid
      ~(text,text) bool                           pg_matches
      regexp_like(text,text) bool                 pg_matches
      regexp_like(text,text,text) bool            pg_matches
      $similar(text,text) bool                    pg_similar
      $similar(text,text,text) bool               pg_similar
      substring(text,text) text                   pg_regexp_part
      regexp_replace(text,text,text) text         pg_regexp_replace
      regexp_replace(text,text,text,text) text    pg_regexp_replace
      regexp_match(text,text) text[]              pg_regexp_match
      regexp_match(text,text,text) text[]         pg_regexp_match
      regexp_split_to_array(text,text) text[]     pg_regexp_split
      regexp_split_to_array(text,text,text) text[] pg_regexp_split
      regexp_count(text,text) int4                pg_regexp_count
      regexp_substr(text,text) text               pg_regexp_substr
      $format(text,any...) text                   pg_format
      pg_sleep(float8) text                       pg_sleep
      """;

  /// The patterns of `to_char` for numbers that [NumberFormat] formats as PostgreSQL does.
  private static final Pattern NUMBER_PATTERN =
      Pattern.compile("(?:FM)?[90](?:[90,G]{0,60}[90])?(?:[.D][90]{1,60})?");

  private TypedStrings() {}

  static void addTo(FunctionTable table) {
    table.inSqlite(Signature.Form.SCALAR, IN_SQLITE);
    table.strict("lower(text) text", a -> mapped(a.text(0), Character::toLowerCase));
    table.strict("upper(text) text", a -> mapped(a.text(0), Character::toUpperCase));
    for (String name : List.of("substr", "substring")) {
      table.strict(
          name + "(text,int4) text", a -> substring(a.text(0), a.integer(1), Long.MAX_VALUE / 2));
      table.strict(
          name + "(text,int4,int4) text", a -> substring(a.text(0), a.integer(1), a.integer(2)));
      table.strict(
          name + "(bytea,int4) bytea", a -> substring(a.bytes(0), a.integer(1), Integer.MAX_VALUE));
      table.strict(
          name + "(bytea,int4,int4) bytea", a -> substring(a.bytes(0), a.integer(1), a.integer(2)));
    }
    table.strict("overlay(text,text,int4) text", a -> overlay(a, a.text(1).codePoints().count()));
    table.strict("overlay(text,text,int4,int4) text", a -> overlay(a, a.integer(3)));
    table.strict("replace(text,text,text) text", TypedStrings::replace);
    table.strict("translate(text,text,text) text", TypedStrings::translate);
    table.strict(
        "octet_length(bpchar) int4", a -> a.text(0).getBytes(StandardCharsets.UTF_8).length);
    table.strict(
        "bit_length(text) int4", a -> 8L * a.text(0).getBytes(StandardCharsets.UTF_8).length);
    table.strict("ascii(text) int4", a -> a.text(0).isEmpty() ? 0 : a.text(0).codePointAt(0));
    table.strict("chr(int4) text", a -> character(a.integer(0)));
    table.strict("to_hex(int4) text", a -> Integer.toHexString((int) a.integer(0)));
    table.strict("to_hex(int8) text", a -> Long.toHexString(a.integer(0)));
    table.nonStrict("concat(any,any...) text", a -> joined(a, 0, ""));
    table.nonStrict(
        "concat_ws(text,any,any...) text",
        a -> a.nullable(0) == null ? null : joined(a, 1, a.text(0)));
    table.strict("quote_literal(any) text", TypedStrings::quoted);
    table.nonStrict("quote_nullable(any) text", a -> a.hasNull() ? "NULL" : quoted(a));
    table.strict("$glob(text,text) text", a -> glob(a.text(0), a.text(1)));
    table.strict(
        "$bytes(bytea,bytea) bytea",
        a -> {
          byte[] both = Arrays.copyOf(a.bytes(0), a.bytes(0).length + a.bytes(1).length);
          System.arraycopy(a.bytes(1), 0, both, a.bytes(0).length, a.bytes(1).length);
          return both;
        });
    table.strict("encode(bytea,text) text", a -> encode(a.bytes(0), a.text(1)));
    table.strict("decode(text,text) bytea", a -> decode(a.text(0), a.text(1)));
    table.strict(
        "convert_to(text,text) bytea",
        a -> a.text(requireUtf8(a)).getBytes(StandardCharsets.UTF_8));
    table.strict(
        "convert_from(bytea,text) text",
        a -> {
          byte[] bytes = a.bytes(requireUtf8(a));
          return ValueReader.read(PgType.TEXT, bytes, 0, bytes.length, false);
        });
    table.forTypes("int4 int8 numeric float8", "to_char(T,text) text", TypedStrings::formatNumber);
    table.strict("to_number(text,text) numeric", TypedStrings::parseNumber);
  }

  /// Maps each character on its own, as PostgreSQL does with a libc locale.
  static String mapped(String text, IntUnaryOperator mapping) {
    var mapped = new StringBuilder(text.length());
    text.codePoints().map(mapping).forEach(mapped::appendCodePoint);
    return mapped.toString();
  }

  private static String substring(String text, long start, long count) {
    if (count < 0) {
      throw negativeLength();
    }
    int length = text.codePointCount(0, text.length());
    return text.substring(
        text.offsetByCodePoints(0, Math.clamp(start - 1, 0, length)),
        text.offsetByCodePoints(0, Math.clamp(start - 1 + count, 0, length)));
  }

  private static byte[] substring(byte[] bytes, long start, long count) {
    return substring(new String(bytes, StandardCharsets.ISO_8859_1), start, count)
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  private static InvalidValueException negativeLength() {
    return TextValues.error("22011", "negative substring length not allowed");
  }

  private static String overlay(Operands a, long count) {
    long start = a.integer(2);
    long end = TypedValues.requireInRange(start + count, SqlType.INT4);
    return substring(a.text(0), 1, start - 1)
        + a.text(1)
        + substring(a.text(0), end, Long.MAX_VALUE / 2);
  }

  private static String replace(Operands a) {
    String text = a.text(0);
    String from = a.text(1);
    if (from.isEmpty()) {
      return text;
    }
    long length = text.length();
    for (int at = text.indexOf(from); at >= 0; at = text.indexOf(from, at + from.length())) {
      length += a.text(2).length() - from.length();
    }
    if (length > Math.max(text.length(), StringFunctions.CHARS_MAX)) {
      throw TextValues.error(
          "54000",
          "the result of replace would be longer than "
              + StringFunctions.CHARS_MAX
              + " characters");
    }
    return text.replace(from, a.text(2));
  }

  private static String translate(Operands a) {
    List<Integer> from = a.text(1).codePoints().boxed().toList();
    int[] to = a.text(2).codePoints().toArray();
    var translated = new StringBuilder();
    a.text(0)
        .codePoints()
        .forEach(c -> {
          int index = from.indexOf(c);
          if (index < to.length) {
            translated.appendCodePoint(index < 0 ? c : to[index]);
          }
        });
    return translated.toString();
  }

  private static String character(long code) {
    if (code <= 0
        || code > Character.MAX_CODE_POINT
        || Character.getType((int) code) == Character.SURROGATE) {
      throw TextValues.error(
          code < 0 ? "22023" : "54000", "requested character " + code + " is not valid");
    }
    return Character.toString((int) code);
  }

  private static String joined(Operands a, int first, String separator) {
    return IntStream.range(first, a.count())
        .mapToObj(a::output)
        .filter(Objects::nonNull)
        .collect(Collectors.joining(separator));
  }

  private static String quoted(Operands a) {
    return StringFunctions.quoted(
        (String) Conversions.convert(a.get(0), a.type(0), SqlType.TEXT, a.zone()));
  }

  /// Converts a `LIKE` pattern to a pattern for `GLOB`, which is case-sensitive.
  private static String glob(String pattern, String escape) {
    if (escape.codePoints().count() > 1) {
      throw TextValues.error("22025", "invalid escape string: it must be empty or one character");
    }
    String glob = LikePatterns.toGlob(pattern, escape);
    if (glob == null) {
      throw TextValues.error("22025", "LIKE pattern must not end with escape character");
    }
    return glob;
  }

  private static String encode(byte[] bytes, String format) {
    return switch (format.toLowerCase(Locale.ROOT)) {
      case "hex" -> HexFormat.of().formatHex(bytes);
      case "base64" -> Base64.getMimeEncoder(76, new byte[] {'\n'}).encodeToString(bytes);
      case "escape" -> {
        var text = new StringBuilder();
        for (byte b : bytes) {
          text.append(
              b <= 0
                  ? "\\" + Integer.toOctalString(01000 + (b & 0xff)).substring(1)
                  : b == '\\' ? "\\\\" : Character.toString(b));
        }
        yield text.toString();
      }
      default -> throw unknownEncoding(format);
    };
  }

  private static Object decode(String text, String format) {
    try {
      return switch (format.toLowerCase(Locale.ROOT)) {
        case "hex" -> HexFormat.of().parseHex(text.replaceAll("\\s", ""));
        case "base64" -> Base64.getDecoder().decode(text.replaceAll("\\s", ""));
        case "escape" -> TextValues.parse(text, PgType.BYTEA, ZoneOffset.UTC);
        default -> throw unknownEncoding(format);
      };
    } catch (IllegalArgumentException _) {
      throw TextValues.error("22023", "invalid " + format + " data");
    }
  }

  private static InvalidValueException unknownEncoding(String name) {
    return TextValues.error("22023", "unrecognized encoding: \"" + name + '"');
  }

  /// @return the index of the argument to convert
  private static int requireUtf8(Operands a) {
    if (!a.text(1).replace("-", "").equalsIgnoreCase("utf8")) {
      throw TextValues.error("0A000", "encoding \"" + a.text(1) + "\" is not supported; use UTF8");
    }
    return 0;
  }

  private static String formatNumber(Operands a) {
    String pattern = requireSupported(a.text(1));
    var number = (BigDecimal) Conversions.convert(a.get(0), a.type(0), SqlType.NUMERIC, a.zone());
    int point = Math.max(pattern.indexOf('.'), pattern.indexOf('D'));
    int scale = point < 0 ? 0 : pattern.length() - point - 1;
    BigDecimal rounded =
        a.get(0) instanceof Double real
            ? new BigDecimal(real).setScale(scale, RoundingMode.HALF_EVEN)
            : number.setScale(scale, RoundingMode.HALF_UP);
    String text = NumberFormat.format(rounded, pattern);
    if (text.indexOf('#') >= 0) {
      throw TextValues.error(
          "0A000",
          "to_char of "
              + number.toPlainString()
              + " is not supported with the pattern \""
              + pattern
              + "\"; add digits to the pattern");
    }
    return pattern.startsWith("FM")
            && text.endsWith(".")
            && rounded.signum() == 0
            && text.length() == 1
        ? "0."
        : text;
  }

  private static BigDecimal parseNumber(Operands a) {
    String pattern = requireSupported(a.text(1)).replace('G', ',').replace('D', '.');
    String shape = a.text(0).strip().replaceFirst("^-", "").replaceAll("\\d", "9");
    if (!shape.equals(pattern.replace('0', '9'))
        && !(shape.matches("9+") && pattern.replace('0', '9').startsWith(shape))) {
      throw TextValues.error(
          "0A000",
          "to_number is supported only for text that fills its pattern; cast the text to numeric");
    }
    return NumberFormat.parse(a.text(0));
  }

  private static String requireSupported(String pattern) {
    if (!NUMBER_PATTERN.matcher(pattern).matches()) {
      throw TextValues.error(
          "0A000",
          "number pattern \""
              + pattern
              + "\" is not supported; use FM, 9, 0, commas and a decimal point");
    }
    return pattern;
  }
}
