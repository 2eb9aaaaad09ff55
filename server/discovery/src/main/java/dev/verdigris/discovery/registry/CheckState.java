package dev.verdigris.discovery.registry;

import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.DefinitionLimits;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Status;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/// The status of one check, and the rules by which results change it. Not thread-safe.
final class CheckState {
  /// The minimum interval between two changes of the output alone.
  static final Duration OUTPUT_INTERVAL = Duration.ofMinutes(5);

  private Status status;
  private String output;
  private long changedAtMillis;
  private int successes;
  private int failures;
  private long outputFrozenUntilMillis;

  CheckState(Status status, String output, long changedAtMillis) {
    this.status = status;
    this.output = output;
    this.changedAtMillis = changedAtMillis;
  }

  Status status() {
    return status;
  }

  Check toCheck(CheckDefinition definition) {
    return new Check(
        definition.id(),
        definition.name(),
        definition.serviceId(),
        definition.probe().type(),
        status,
        output,
        definition.notes(),
        changedAtMillis);
  }

  /// Applies the result of a probe. A passing probe's output is kept as it first was, because it
  /// often contains a timestamp, and an idle cluster must not write.
  ///
  /// @return whether the check's row has changed
  boolean onProbe(
      Status result, String newOutput, CheckDefinition.Thresholds thresholds, long nowMillis) {
    Status next;
    if (result == Status.CRITICAL) {
      successes = 0;
      failures = Math.min(failures + 1, thresholds.critical());
      if (failures < thresholds.warning()) {
        return false;
      }
      next = failures == thresholds.critical() ? result : status.worst(Status.WARNING);
    } else {
      failures = 0;
      successes = Math.min(successes + 1, thresholds.passing());
      if (successes < thresholds.passing()) {
        return false;
      }
      next = result;
    }
    boolean isUnchanged = next == Status.PASSING && status == next && !output.isEmpty();
    return !isUnchanged && set(next, newOutput, nowMillis);
  }

  /// Sets the status, regardless of thresholds.
  ///
  /// @return whether the check's row has changed
  boolean set(Status newStatus, String newOutput, long nowMillis) {
    String text = clean(newOutput);
    if (newStatus != status) {
      status = newStatus;
      changedAtMillis = nowMillis;
      outputFrozenUntilMillis = 0;
    } else if (text.equals(output) || nowMillis < outputFrozenUntilMillis) {
      return false;
    } else if (!output.isEmpty()) {
      outputFrozenUntilMillis = nowMillis + OUTPUT_INTERVAL.toMillis();
    }
    output = text;
    return true;
  }

  /// Lets the next result replace the output, which describes a probe that has been replaced.
  void clearOutput() {
    output = "";
    outputFrozenUntilMillis = 0;
  }

  /// Truncates text, and makes it survive a round trip through UTF-8 unchanged.
  static String clean(String text) {
    String start = text.substring(0, Math.min(text.length(), DefinitionLimits.TEXT_CHARS_MAX));
    return new String(start.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8)
        .replace('\0', ' ');
  }
}
