package dev.verdigris.discovery.definition;

import java.time.Duration;

/// The limits on one definition. `docs/reference/discovery.md` lists them.
public final class DefinitionLimits {
  /// The size of a request or a file.
  public static final int DOCUMENT_BYTES_MAX = 16 << 20;

  /// The length of a name, an ID or an address.
  public static final int NAME_CHARS_MAX = 255;

  /// The length of the name or ID of a check, whose defaults contain those of its service.
  public static final int CHECK_NAME_CHARS_MAX = 300;

  public static final int TAG_CHARS_MAX = 64 << 10;
  public static final int TAGS_MAX = 4096;
  public static final int META_ENTRIES_MAX = 64;
  public static final int META_KEY_CHARS_MAX = 128;
  public static final int META_VALUE_CHARS_MAX = 512;
  public static final int CHECKS_PER_SERVICE_MAX = 1024;

  /// The length of a check's output. Longer output is truncated.
  public static final int TEXT_CHARS_MAX = 4096;

  /// The length of a check's request body, notes, URL, header values and arguments.
  public static final int BODY_CHARS_MAX = 64 << 10;

  /// The number of headers, arguments, named ports or tagged addresses.
  public static final int ELEMENTS_MAX = 1024;

  /// A shorter interval is raised to this, as in Consul.
  public static final Duration INTERVAL_MIN = Duration.ofSeconds(1);

  /// A longer duration is lowered to this, so that adding it to a time cannot overflow.
  public static final Duration DURATION_MAX = Duration.ofDays(100 * 365);

  private DefinitionLimits() {}
}
