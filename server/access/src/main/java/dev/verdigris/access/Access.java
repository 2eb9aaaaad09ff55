package dev.verdigris.access;

import java.util.Locale;

/// What a rule allows. Of two rules for the same name, the later constant takes precedence.
public enum Access {
  READ,
  /// Includes reading. Only rules for keys have it.
  LIST,
  /// Includes reading and listing.
  WRITE,
  DENY;

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  boolean includes(Access needed) {
    return this != DENY && compareTo(needed) >= 0;
  }
}
