package dev.verdigris.discovery.history;

import java.util.regex.Pattern;

/// Why an instance was in a state; see [InstanceChange].
public record Cause(String reason, String detail) {

  /// The IDs, times and other numbers that differ between two outputs for one fault. The group is an HTTP
  /// status, which does tell faults apart.
  private static final Pattern VARIABLE =
      Pattern.compile("(: [1-5]\\d\\d(?= [A-Z]|$))|[\\p{XDigit}-]{8,}|(?<![\\p{L}\\d])\\d+");

  static Cause of(InstanceChange change) {
    return new Cause(change.reason(), change.detail());
  }

  /// Returns a value that is equal for repetitions of this cause.
  Cause normalized() {
    return new Cause(reason, VARIABLE.matcher(detail).replaceAll("$1#"));
  }

  String describe() {
    return detail.isEmpty() ? reason : reason + ": " + detail;
  }
}
