package dev.verdigris.discovery.registry;

import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.DefinitionLimits;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.text.Secrets;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The status of one check, and the rules by which results change it. Only the health thread changes
/// it, and any thread may read it.
final class CheckState {
  /// The minimum interval between two changes of the output alone.
  static final Duration OUTPUT_INTERVAL = Duration.ofMinutes(5);

  private record Value(Status status, String output, long changedAtMillis) {}

  private volatile Value value;
  private volatile @Nullable String latestOutput;
  private int successes;
  private int failures;
  private boolean hasResult;
  private long outputFrozenUntilMillis;

  CheckState(Status status, String output, long changedAtMillis) {
    value = new Value(status, output, changedAtMillis);
  }

  Status status() {
    return value.status;
  }

  /// Returns the output of the last result, which the row may not have; null before the first one.
  @Nullable String latestOutput() {
    return latestOutput;
  }

  Check toCheck(CheckDefinition definition) {
    Value current = value;
    return new Check(
        definition.id(),
        definition.name(),
        definition.serviceId(),
        definition.probe().type(),
        current.status,
        current.output,
        definition.notes(),
        current.changedAtMillis);
  }

  /// Applies the result of a probe. The first one decides regardless of thresholds, because the
  /// status before it is only a default or a memory. A passing probe's output is kept as it first was, because it
  /// often contains a timestamp, and an idle cluster must not write.
  ///
  /// @return whether the check's row has changed
  boolean onProbe(
      Status result, String newOutput, CheckDefinition.Thresholds thresholds, long nowMillis) {
    Status status = value.status;
    boolean isFirst = !hasResult;
    hasResult = true;
    latestOutput = cleanOutput(newOutput);
    Status next;
    if (result == Status.CRITICAL) {
      successes = 0;
      failures = isFirst ? thresholds.critical() : Math.min(failures + 1, thresholds.critical());
      if (failures < thresholds.warning()) {
        return false;
      }
      next = failures == thresholds.critical() ? result : status.worst(Status.WARNING);
    } else {
      failures = 0;
      successes = isFirst ? thresholds.passing() : Math.min(successes + 1, thresholds.passing());
      if (successes < thresholds.passing()) {
        return false;
      }
      next = result;
    }
    boolean isUnchanged = next == Status.PASSING && status == next && !value.output.isEmpty();
    return !isUnchanged && set(next, newOutput, nowMillis);
  }

  /// Sets the status, regardless of thresholds.
  ///
  /// @return whether the check's row has changed
  boolean set(Status newStatus, String newOutput, long nowMillis) {
    String text = cleanOutput(newOutput);
    latestOutput = text;
    Value before = value;
    long changedAt = before.changedAtMillis;
    if (newStatus != before.status) {
      changedAt =
          Math.max(nowMillis, changedAt + 1); // peers order its rows and announcements by it
      outputFrozenUntilMillis = 0;
    } else if (text.equals(before.output) || nowMillis < outputFrozenUntilMillis) {
      return false;
    } else if (!before.output.isEmpty()) {
      outputFrozenUntilMillis = nowMillis + OUTPUT_INTERVAL.toMillis();
    }
    value = new Value(newStatus, text, changedAt);
    return true;
  }

  /// Lets the next result replace the output, which describes a probe that has been replaced.
  void clearOutput() {
    latestOutput = null;
    value = new Value(value.status, "", value.changedAtMillis);
    outputFrozenUntilMillis = 0;
  }

  /// Also redacts URLs, before a row or an announcement can spread or truncate their secrets.
  static String cleanOutput(String text) {
    int end = Math.min(text.length(), 2 * DefinitionLimits.TEXT_CHARS_MAX);
    return clean(Secrets.redactUrls(text.substring(0, end)));
  }

  /// Truncates text, and makes it survive a round trip through UTF-8 unchanged.
  static String clean(String text) {
    String start = text.substring(0, Math.min(text.length(), DefinitionLimits.TEXT_CHARS_MAX));
    return new String(start.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8)
        .replace('\0', ' ');
  }
}
