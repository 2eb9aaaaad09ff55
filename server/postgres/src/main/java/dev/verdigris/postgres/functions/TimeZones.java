package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.types.TextValues;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Resolves PostgreSQL's names of time zones.
///
/// Sources: postgresql.org/docs/current/datatype-datetime.html#DATATYPE-TIMEZONES.
public final class TimeZones {
  /// A POSIX zone without daylight saving time, such as `UTC+3`, `+03:00` or `<-03>+03`. Its
  /// offset is positive west of Greenwich.
  private static final Pattern POSIX =
      Pattern.compile("(?:<[^>]*>|[A-Za-z]{3,10})?([+-]?)(\\d{1,2})(?::([0-5]\\d))?");

  private static final Pattern HOURS = Pattern.compile("[+-]?\\d{1,2}(?:\\.\\d{1,20})?");

  /// Common abbreviations with their fixed offsets in hours.
  private static final Map<String, Integer> ABBREVIATIONS =
      Map.ofEntries(
          Map.entry("z", 0),
          Map.entry("est", -5),
          Map.entry("edt", -4),
          Map.entry("cst", -6),
          Map.entry("cdt", -5),
          Map.entry("mst", -7),
          Map.entry("mdt", -6),
          Map.entry("pst", -8),
          Map.entry("pdt", -7),
          Map.entry("hst", -10),
          Map.entry("wet", 0),
          Map.entry("bst", 1),
          Map.entry("cet", 1),
          Map.entry("met", 1),
          Map.entry("cest", 2),
          Map.entry("eet", 2),
          Map.entry("eest", 3),
          Map.entry("jst", 9));

  private TimeZones() {}

  /// Loaded when the first zone other than UTC is used.
  private static final class Regions {
    static final Map<String, String> BY_FOLDED_NAME =
        ZoneId.getAvailableZoneIds().stream()
            .collect(Collectors.toUnmodifiableMap(id -> id.toLowerCase(Locale.ROOT), id -> id));
  }

  /// Returns the name under which `SHOW TimeZone` reports a setting.
  ///
  /// @throws InvalidValueException if there is no such zone
  public static String normalize(String setting) {
    if (setting.equalsIgnoreCase("utc") || setting.equalsIgnoreCase("local")) {
      return "UTC";
    }
    String name = setting;
    if (HOURS.matcher(setting).matches()) { // a number of hours is positive east of Greenwich
      long minutes = Math.round(Double.parseDouble(setting) * 60);
      String offset =
          TextValues.time(Math.abs(minutes) * 60 * IntervalValue.SECOND_MICROS)
              .substring(0, minutes % 60 == 0 ? 2 : 5);
      name = minutes < 0 ? "<-" + offset + ">+" + offset : "<+" + offset + ">-" + offset;
    }
    ofSetting(name);
    return Regions.BY_FOLDED_NAME.getOrDefault(name.toLowerCase(Locale.ROOT), name);
  }

  /// Resolves the session's time zone. Every zone that is always at UTC becomes [ZoneOffset#UTC].
  ///
  /// @throws InvalidValueException if there is no such zone
  public static ZoneId ofSetting(String name) {
    if (name.equals("UTC")) {
      return ZoneOffset.UTC;
    }
    String folded = name.toLowerCase(Locale.ROOT);
    String region = Regions.BY_FOLDED_NAME.get(folded);
    if (region != null) {
      return ZoneId.of(region).normalized();
    }
    Integer hours = ABBREVIATIONS.get(folded);
    if (hours != null) {
      return ZoneOffset.ofHours(hours);
    }
    var posix = POSIX.matcher(name);
    if (!posix.matches() || Integer.parseInt(posix.group(2)) > 15) {
      throw TextValues.error("22023", "time zone \"" + name + "\" not recognized");
    }
    int minutes =
        60 * Integer.parseInt(posix.group(2))
            + (posix.group(3) == null ? 0 : Integer.parseInt(posix.group(3)));
    return ZoneOffset.ofTotalSeconds(posix.group(1).equals("-") ? 60 * minutes : -60 * minutes);
  }

  /// Resolves the operand of `AT TIME ZONE`, for which abbreviations take precedence.
  static ZoneId ofOperand(String name) {
    Integer hours = ABBREVIATIONS.get(name.toLowerCase(Locale.ROOT));
    return hours == null ? ofSetting(name) : ZoneOffset.ofHours(hours);
  }

  static LocalDateTime toLocal(LocalDateTime utc, ZoneId zone) {
    return utc.plusSeconds(offset(utc, zone));
  }

  static LocalDateTime toUtc(LocalDateTime local, ZoneId zone) {
    return local.minusSeconds(TextValues.offsetOfLocal(local, zone).getTotalSeconds());
  }

  /// Returns the seconds east of UTC.
  static int offset(LocalDateTime utc, ZoneId zone) {
    return zone.getRules().getOffset(utc.toInstant(ZoneOffset.UTC)).getTotalSeconds();
  }
}
