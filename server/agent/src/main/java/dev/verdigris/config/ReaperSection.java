package dev.verdigris.config;

import static dev.verdigris.component.config.Types.number;

import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Section;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.config.Config.Reaper;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// `[reaper]`: how long the tombstones of deleted rows are retained.
final class ReaperSection implements Section<Reaper> {
  private static final String TABLES = "reaper.tables";
  private static final Map<String, Duration> UNITS =
      Map.of(
          "s",
          Duration.ofSeconds(1),
          "m",
          Duration.ofMinutes(1),
          "h",
          Duration.ofHours(1),
          "d",
          Duration.ofDays(1),
          "w",
          Duration.ofDays(7),
          "y",
          Duration.ofDays(365));
  private static final Pattern RETENTION_TEXT = Pattern.compile("(\\d{1,18})([smhdwy])");
  private static final Duration RETENTION_MAX = Duration.ofDays(100 * 365);

  private static final Key<Duration> RETENTION =
      Key.of("reaper.retention", ReaperSection::retention)
          .reloadable()
          .describeDefault(
              "inherited from the cluster, or else 7 days for the service catalog and forever"
                  + " for other tables")
          .describe(
              "Retention for tables without their own. Other nodes inherit it within about a"
                  + " minute. It must be above zero and at most 100 years; less than a day counts"
                  + " as a day.");
  private static final Key<Duration> TABLE_RETENTION =
      Key.of(TABLES + ".*.retention", ReaperSection::retention)
          .required()
          .reloadable()
          .describeDefault("required in `[reaper.tables.NAME]`")
          .describe("Retention for one table.");
  private static final Key<String> MATCH_FILTER =
      Key.of(TABLES + ".*.match_filter", Types.TEXT)
          .reloadable()
          .describe("SQL condition on the key columns. Only matching tombstones are collected.");
  private static final Key<Duration> CHECK_INTERVAL =
      Key.of("reaper.check_interval", Types.seconds(1, 31_536_000))
          .orElse(Reaper.CHECK_INTERVAL)
          .reloadable()
          .describe("Seconds between the starts of two scans, at least 1.");
  private static final Key<Long> ROW_LIMIT =
      Key.of("reaper.row_limit", number(1, 1_000_000))
          .orElse(Reaper.ROW_LIMIT)
          .reloadable()
          .describe("Tombstones removed per transaction.");

  @Override
  public Class<Reaper> type() {
    return Reaper.class;
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(RETENTION, TABLE_RETENTION, MATCH_FILTER, CHECK_INTERVAL, ROW_LIMIT);
  }

  private static Duration retention(Setting setting) throws InvalidValueException {
    Matcher text = RETENTION_TEXT.matcher(setting.value().toString().strip());
    if (text.matches()) {
      BigInteger seconds =
          new BigInteger(text.group(1))
              .multiply(
                  BigInteger.valueOf(Objects.requireNonNull(UNITS.get(text.group(2))).toSeconds()));
      if (seconds.signum() > 0
          && seconds.compareTo(BigInteger.valueOf(RETENTION_MAX.toSeconds())) <= 0) {
        return Duration.ofSeconds(seconds.longValueExact());
      }
    }
    throw new InvalidValueException(
        setting, "a number followed by s, m, h, d, w or y, such as \"30d\", and at most 100 years");
  }

  @Override
  public void check(Values values) {
    warnIfShort("reaper.retention", values.find(RETENTION), values);
    for (String name : values.names(TABLES)) {
      warnIfShort(TABLES + "." + name + ".retention", values.find(TABLE_RETENTION, name), values);
    }
  }

  private static void warnIfShort(String key, Optional<Duration> retention, Values values) {
    if (retention.filter(time -> time.compareTo(Reaper.RETENTION_MIN) < 0).isPresent()) {
      values.warn(
          key + " is less than the minimum of one day: tombstones are retained for one day");
    }
  }

  @Override
  public Reaper read(Values values) {
    var tables = new TreeMap<String, Reaper.Table>();
    for (String name : values.names(TABLES)) {
      tables.put(
          name,
          new Reaper.Table(
              values.get(TABLE_RETENTION, name), values.find(MATCH_FILTER, name).orElse(null)));
    }
    return new Reaper(
        values.find(RETENTION).orElse(null),
        tables,
        values.get(CHECK_INTERVAL),
        values.get(ROW_LIMIT).intValue());
  }
}
