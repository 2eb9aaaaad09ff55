package dev.verdigris.script;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Built-in functions for strings. Positions count code points, not UTF-16 units.
///
/// Unlike in Rhai, a function that modifies a string in place also returns it, so `name.trim()`
/// produces output where Rhai would print nothing.
final class TextFunctions {
  private TextFunctions() {}

  static @Nullable Value call(Invocation call) {
    String text = call.text(0);
    reserveMemory(call, text);
    return switch (call.signature()) {
      case "len/1" -> new Value.Int(text.codePointCount(0, text.length()));
      case "bytes/1" -> new Value.Int(text.getBytes(StandardCharsets.UTF_8).length);
      case "get/2" -> character(text, call.integer(1));
      case "pop/1", "pop/2" -> pop(call, text);
      case "is_empty/1" -> new Value.Bool(text.isEmpty());
      case "to_upper/1" -> new Value.Text(text.toUpperCase(Locale.ROOT));
      case "to_lower/1" -> new Value.Text(text.toLowerCase(Locale.ROOT));
      case "contains/2" -> new Value.Bool(text.contains(call.text(1)));
      case "starts_with/2" -> new Value.Bool(text.startsWith(call.text(1)));
      case "ends_with/2" -> new Value.Bool(text.endsWith(call.text(1)));
      case "index_of/2" -> indexOf(text, call.text(1), 0);
      case "index_of/3" -> indexOf(text, call.text(1), offset(call, 2, text));
      case "sub_string/2", "sub_string/3" -> new Value.Text(substring(call, text));
      case "split/1" -> stringArray(text.isBlank() ? new String[0] : text.strip().split("\\s+"));
      case "split/2" -> split(call, text);
      case "split/3" ->
          stringArray(
              text.split(
                  Pattern.quote(call.text(1)),
                  Math.toIntExact(Math.clamp(call.integer(2), 1, Integer.MAX_VALUE))));
      case "split_rev/2" -> splitFromEnd(text, call.text(1), Long.MAX_VALUE);
      case "split_rev/3" -> splitFromEnd(text, call.text(1), call.integer(2));
      case "parse_json/1" -> JsonValues.parse(call, text);
      case "chars/1", "to_chars/1" -> new Value.Array(characters(text));
      case "parse_int/1" -> parseInteger(call, text, 10);
      case "parse_int/2" -> parseInteger(call, text, radix(call));
      case "parse_float/1" -> parseFloat(call, text);
      case "to_int/1" -> parseInteger(call, text, 10);
      case "to_float/1" -> parseFloat(call, text);
      default -> callMutating(call, text);
    };
  }

  /// Accounts in advance for the results that can be many times as large as the arguments.
  private static void reserveMemory(Invocation call, String text) {
    long partBytes = 2L * HeapMeter.VALUE_BYTES;
    switch (call.signature()) {
      case "chars/1", "to_chars/1" -> call.allocate((long) HeapMeter.VALUE_BYTES * text.length());
      case "split/1" ->
          call.allocate(partBytes * text.chars().filter(Character::isWhitespace).count());
      case "split/2", "split/3", "split_rev/2", "split_rev/3" -> {
        long parts = call.value(1) instanceof Value.Int ? 2 : occurrences(text, call.text(1));
        long partsMax = call.arguments().size() == 3 ? call.integer(2) : parts;
        call.allocate(partBytes * Math.clamp(partsMax, 0, parts));
      }
      case "replace/3" ->
          call.allocate(Character.BYTES * occurrences(text, call.text(1)) * call.text(2).length());
      default -> {}
    }
  }

  private static long occurrences(String text, String part) {
    if (part.isEmpty()) {
      return text.length() + 1L;
    }
    long count = 0;
    for (int at = text.indexOf(part); at >= 0; at = text.indexOf(part, at + part.length())) {
      count++;
    }
    return count;
  }

  /// Splits at the last separators, and returns at most `partsMax` parts, the last one first.
  private static Value splitFromEnd(String text, String separator, long partsMax) {
    var parts = new ArrayList<Value>();
    int end = text.length();
    int found = text.lastIndexOf(separator);
    while (found >= 0 && parts.size() + 1 < partsMax) {
      parts.add(new Value.Text(text.substring(found + separator.length(), end)));
      end = found;
      if (separator.isEmpty()) { // matches between code points, and at both ends
        found = end == 0 ? -1 : text.offsetByCodePoints(end, -1);
      } else {
        found = text.lastIndexOf(separator, end - separator.length());
      }
    }
    parts.add(new Value.Text(text.substring(0, end)));
    return new Value.Array(parts);
  }

  private static @Nullable Value callMutating(Invocation call, String text) {
    String result =
        switch (call.signature()) {
          case "trim/1" -> text.strip();
          case "make_upper/1" -> text.toUpperCase(Locale.ROOT);
          case "make_lower/1" -> text.toLowerCase(Locale.ROOT);
          case "replace/3" -> text.replace(call.text(1), call.text(2));
          case "crop/2", "crop/3" -> substring(call, text);
          case "truncate/2" -> text.substring(0, offset(call, 1, text));
          case "remove/2" -> text.replace(call.text(1), "");
          case "append/2", "push/2" -> text + ValueFormat.plain(call.value(1));
          case "clear/1" -> "";
          case "pad/3" -> padded(call, text);
          default -> null;
        };
    return result == null ? null : call.replaceReceiver(new Value.Text(result));
  }

  /// Returns the character at an index, or `()` if it is out of bounds. A negative index counts
  /// from the end.
  private static Value character(String text, long index) {
    int characters = text.codePointCount(0, text.length());
    long position = index < 0 ? index + characters : index;
    return position < 0 || position >= characters
        ? Value.Unit.UNIT
        : new Value.Char(text.codePointAt(text.offsetByCodePoints(0, (int) position)));
  }

  /// Removes and returns the last character, or the requested number of characters.
  private static Value pop(Invocation call, String text) {
    int characters = text.codePointCount(0, text.length());
    boolean isOne = call.arguments().size() == 1;
    int count = Math.clamp(isOne ? 1 : call.integer(1), 0, characters);
    int end = text.offsetByCodePoints(0, characters - count);
    Value removed = isOne ? character(text, -1) : new Value.Text(text.substring(end));
    call.replaceReceiver(new Value.Text(text.substring(0, end)));
    return removed;
  }

  private static Value indexOf(String text, String part, int from) {
    int found = text.indexOf(part, from);
    return new Value.Int(found < 0 ? -1 : text.codePointCount(0, found));
  }

  /// Converts an argument that is a code point index to an offset in `text`.
  private static int offset(Invocation call, int argument, String text) {
    return text.offsetByCodePoints(
        0, call.position(argument, text.codePointCount(0, text.length())));
  }

  private static String substring(Invocation call, String text) {
    int characters = text.codePointCount(0, text.length());
    int begin;
    int end = characters;
    if (call.value(1) instanceof Value.Range(long from, long to, _)) {
      begin = Math.clamp(from, 0, characters);
      end = Math.clamp(to, begin, characters);
    } else {
      begin = call.position(1, characters);
      if (call.arguments().size() == 3) {
        end = begin + Math.clamp(call.integer(2), 0, characters - begin);
      }
    }
    int first = text.offsetByCodePoints(0, begin);
    return text.substring(first, text.offsetByCodePoints(first, end - begin));
  }

  private static Value split(Invocation call, String text) {
    if (call.value(1) instanceof Value.Int) {
      int at = offset(call, 1, text);
      return stringArray(text.substring(0, at), text.substring(at));
    }
    String[] parts = text.split(Pattern.quote(call.text(1)), -1);
    return stringArray(
        call.text(1).isEmpty() // Rust also matches the empty string before the first character
            ? Stream.concat(Stream.of(""), Arrays.stream(parts)).toArray(String[]::new)
            : parts);
  }

  private static Value stringArray(String... parts) {
    return Value.Array.of(Arrays.stream(parts).map(Value.Text::new).toList());
  }

  private static List<Value> characters(String text) {
    var characters = new ArrayList<Value>();
    text.codePoints().forEach(one -> characters.add(new Value.Char(one)));
    return characters;
  }

  private static int radix(Invocation call) {
    long radix = call.integer(1);
    if (radix < Character.MIN_RADIX || radix > Character.MAX_RADIX) {
      throw call.failure("the radix must be between 2 and 36, not " + radix);
    }
    return (int) radix;
  }

  private static Value parseInteger(Invocation call, String text, int radix) {
    try {
      return new Value.Int(Long.parseLong(text.strip(), radix));
    } catch (NumberFormatException _) {
      throw call.failure("'" + text + "' is not an integer");
    }
  }

  private static Value parseFloat(Invocation call, String text) {
    try {
      return new Value.Real(Double.parseDouble(text.strip()));
    } catch (NumberFormatException _) {
      throw call.failure("'" + text + "' is not a number");
    }
  }

  private static String padded(Invocation call, String text) {
    String filler = call.text(2);
    long targetLength = call.integer(1);
    if (targetLength > call.textCharsMax()) {
      throw call.failure("a string of " + targetLength + " characters is too long");
    }
    var padded = new StringBuilder(text);
    int missing = (int) Math.max(0, targetLength) - text.codePointCount(0, text.length());
    int fillerLength = filler.codePointCount(0, filler.length());
    for (; missing > 0 && fillerLength > 0; missing -= fillerLength) {
      padded.append(filler, 0, filler.offsetByCodePoints(0, Math.min(fillerLength, missing)));
    }
    return padded.toString();
  }
}
