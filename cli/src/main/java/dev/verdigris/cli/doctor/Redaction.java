package dev.verdigris.cli.doctor;

import dev.verdigris.admin.JsonFields;
import dev.verdigris.json.JsonTrees;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// Removes from a node's output what could be a secret or a user's data. A secret cannot be recognized, so
/// the rules list what is kept.
final class Redaction {
  private static final String OMITTED = "[omitted]";

  /// The fields of log lines that hold only names, addresses, numbers and constants.
  private static final String SAFE_FIELDS =
      """
      actor new_actor address addresses peer peers by name node other cluster incarnation session end
      changesets seconds millis count bytes wal_bytes free_mib total_mib rows version versions table
      queue problem code state status check checks service services instances file directory
      api gossip admin valid_until id source user client
      """
          .strip()
          .replaceAll("\\s+", "|");

  /// A message is a fixed phrase up to a colon, a quotation, a list, a URL or another field.
  private static final Pattern END_OF_PHRASE =
      Pattern.compile(
          ":[\\s/]|[\"{(?\\\\\\n]|(?<![\\p{L}&&[^xX]])'|(?<!=)\\[|\\b(?!(?:"
              + SAFE_FIELDS
              + ")=|reason=(?:UNRESPONSIVE|REPORTED|LEFT)$)\\w+=");

  private static final Pattern EVENT = Pattern.compile("(\\d{4}-\\S+ [A-Z]+ +\\S+: )(.*)");
  private static final Pattern FRAME = Pattern.compile("\\s+at [\\w.$/<>@]+\\([\\w .:]*\\)");
  private static final Pattern EXCEPTION =
      Pattern.compile("\\s*(?:Caused by: |Suppressed: )?[\\w.$]+(?:Exception|Error)\\b");
  private static final Pattern COLOR = Pattern.compile("\\e\\[[\\d;]*m");
  private static final Pattern SETTING = Pattern.compile("(\\S+) = (.*)");
  private static final Pattern PLAIN_VALUE = Pattern.compile("(?:true|false|[-\\d.]+|\\[]) +#.*");
  private static final Pattern SAFE_KEY =
      Pattern.compile(
          ".*[._](?:addr|path|paths|file|directory|name|bootstrap|datacenter|region|role|level|format|ddl|dialect|migration|interval|timeout|ttl)");

  private Redaction() {}

  /// Returns the fixed phrase at the start of a message, and the safe fields that follow it.
  static String message(String text) {
    Matcher end = END_OF_PHRASE.matcher(text);
    return end.find() ? text.substring(0, end.start()).stripTrailing() + " " + OMITTED : text;
  }

  /// Treats each string in a JSON value as a [#message].
  static @Nullable Object json(@Nullable Object value) {
    return switch (value) {
      case String text -> text.matches("\\[[\\p{XDigit}:.]+]:\\d+") ? text : message(text);
      case List<?> list -> {
        var elements = new ArrayList<@Nullable Object>();
        list.forEach(each -> elements.add(json(each)));
        yield elements;
      }
      case Map<?, ?> object -> {
        var fields = new LinkedHashMap<String, @Nullable Object>();
        object.forEach((name, each) -> fields.put(String.valueOf(name), json(each)));
        yield fields;
      }
      case null, default -> value;
    };
  }

  /// @param settings the output of `config show`, whose comments have only defaults and names of keys
  static String config(String settings) {
    return eachLine(settings, line -> line.startsWith("#") ? line : setting(line));
  }

  private static String setting(String line) {
    Matcher setting = SETTING.matcher(line);
    if (!setting.matches()) {
      return "# " + OMITTED;
    }
    boolean isSafe =
        PLAIN_VALUE.matcher(setting.group(2)).matches()
            || (SAFE_KEY.matcher(setting.group(1)).matches() && !line.contains("://"));
    return isSafe ? line : "# " + setting.group(1) + " is set and not shown";
  }

  /// Accepts both log formats, and returns text. Exceptions keep their classes and frames.
  static String log(String log) {
    return eachLine(COLOR.matcher(log).replaceAll(""), Redaction::logLine);
  }

  private static String logLine(String line) {
    Matcher event = EVENT.matcher(line);
    Matcher exception = EXCEPTION.matcher(line);
    if (event.matches()) {
      return event.group(1) + message(event.group(2));
    } else if (line.startsWith("{")) {
      return jsonEvent(line);
    } else if (exception.lookingAt()) {
      return exception.group();
    }
    return FRAME.matcher(line).matches() ? line : OMITTED;
  }

  private static String jsonEvent(String line) {
    Object event;
    try {
      event = JsonTrees.parseFirst(line.getBytes(StandardCharsets.UTF_8));
    } catch (JacksonException _) {
      return OMITTED;
    }
    var text =
        new StringBuilder(
            "%s %s %s: %s"
                .formatted(
                    Instant.ofEpochMilli(JsonFields.number(event, "timestamp")),
                    JsonFields.text(event, "level"),
                    JsonFields.text(event, "loggerName"),
                    message(JsonFields.text(event, "message"))));
    for (Object cause = JsonFields.at(event, "throwable");
        cause != null;
        cause = JsonFields.at(cause, "cause")) {
      text.append("\n  ").append(JsonFields.text(cause, "className"));
      for (Map<?, ?> frame : JsonFields.objects(JsonFields.at(cause, "stepArray"))) {
        text.append(
            "\n    at %s.%s:%s"
                .formatted(
                    frame.get("className"), frame.get("methodName"), frame.get("lineNumber")));
      }
    }
    return text.toString();
  }

  private static String eachLine(String text, UnaryOperator<String> redact) {
    return text.lines().map(redact).collect(Collectors.joining("\n", "", "\n"));
  }
}
