package dev.verdigris.wire;

/// The version and size limits of the wire format.
///
/// `docs/internals/wire.md` describes every field. When a limit is exceeded, decoders throw
/// [dev.verdigris.model.MalformedMessageException] and encoders throw [IllegalArgumentException],
/// so code that batches outgoing data must stay within the limits.
public final class WireFormat {
  /// Incremented only for a change that older nodes cannot skip.
  public static final int VERSION = 1;

  /// The QUIC application protocol ID for [#VERSION]. Both endpoints must support the same one.
  public static final String ALPN = "verdigris/" + VERSION;

  /// The maximum size of a SWIM packet that a decoder accepts.
  public static final int DATAGRAM_BYTES_MAX = 1_200;

  /// The datagram payload that fits on every path that supports QUIC: 1,200 bytes minus QUIC and
  /// transport overhead. Senders fill packets up to this size, or to what their transport allows.
  public static final int DATAGRAM_BYTES_SAFE = 1_150;

  /// The maximum size of a push.
  public static final int PUSH_BYTES_MAX = 10 * 1024 * 1024;

  /// The maximum size of a sync message.
  public static final int SYNC_BYTES_MAX = 16 * 1024 * 1024;

  /// The maximum size of the changes in one changeset. Rows are never split, so this also limits
  /// the size of a row. It leaves enough space in a push for the overhead around one changeset.
  public static final int CHANGES_BYTES_MAX = 9 * 1024 * 1024;

  /// The most updates in a SWIM packet. The count always fits in one byte, so update sizes are
  /// additive.
  public static final int UPDATES_PER_PACKET_MAX = 127;

  /// The most zone assignments in a SWIM packet. The count always fits in one byte.
  public static final int LOCALITY_UPDATES_PER_PACKET_MAX = 127;

  /// The most rumors in a push.
  public static final int RUMORS_PER_PUSH_MAX = 4_096;

  /// The most rumor IDs in each list of a push.
  public static final int RUMOR_IDS_PER_PUSH_MAX = 8_192;

  /// The most changes in all rumors of a push combined. A decoded change can use many times more
  /// memory than its encoding. Pushes smaller than 1 MiB cannot reach this limit.
  public static final int CHANGES_PER_PUSH_MAX = 1 << 20;

  /// The most changes in a changeset. It exceeds what an 8 KiB chunk or one row of any table can
  /// contain.
  public static final int CHANGES_PER_CHANGESET_MAX = 1 << 16;

  /// The most distinct table and column names in a message.
  public static final int NAMES_PER_MESSAGE_MAX = 1 << 16;

  /// The maximum length of a table or column name, in UTF-8 bytes.
  public static final int NAME_BYTES_MAX = 1_024;

  /// The maximum size of a packed primary key.
  public static final int KEY_BYTES_MAX = 256 * 1024;

  /// The maximum size of a TEXT or BLOB value.
  public static final int VALUE_BYTES_MAX = 8 * 1024 * 1024;

  /// The maximum size of a snapshot part, both compressed and uncompressed.
  public static final int SNAPSHOT_PART_BYTES_MAX = 1024 * 1024;

  /// The most epochs in a push or a sync message.
  public static final int EPOCHS_PER_MESSAGE_MAX = 4_096;

  /// The most needs in a sync request.
  public static final int NEEDS_PER_REQUEST_MAX = 4_096;

  /// The most actors in a sync state.
  public static final int ACTORS_PER_STATE_MAX = 1 << 16;

  /// The most partial versions in a sync state, for all actors combined.
  public static final int PARTIALS_PER_STATE_MAX = 1 << 16;

  /// The most ranges in a message, counting both version gaps and sequence numbers.
  public static final int RANGES_PER_MESSAGE_MAX = 1 << 20;

  /// The maximum version, sequence number, causal length, column version, incarnation or hop count:
  /// 2⁶² - 1. Incrementing a received number or adding two of them therefore cannot overflow.
  public static final long COUNTER_MAX = (1L << 62) - 1;

  /// The message kinds, which are the first byte of each message. All transport channels share this
  /// numbering, so a message on the wrong channel decodes as unknown. Never reuse a number.
  static final int SWIM_PACKET = 1;

  static final int PUSH = 2;

  /// A compressed message of another kind. The driver handles compression and uses it only with
  /// peers that negotiated it.
  public static final int COMPRESSED = 3;

  static final int HEALTH_PACKET = 4;

  static final int SYNC_START = 16;
  static final int SYNC_STATE = 17;
  static final int SYNC_EQUAL = 18;
  static final int SYNC_REJECTED = 19;
  static final int SYNC_REQUEST = 20;
  static final int SYNC_CHANGES = 21;
  static final int SYNC_REQUEST_DONE = 22;
  // Kind 23 is retired.
  static final int SYNC_WANT_SNAPSHOT = 24;
  static final int SYNC_SNAPSHOT_PART = 25;
  static final int SYNC_SNAPSHOT_DONE = 26;
  static final int SYNC_EPOCHS = 27;
  static final int SYNC_GROUP_DIGESTS = 44;
  static final int SYNC_SPLIT_GROUPS = 45;
  static final int SYNC_LIST_GROUPS = 46;
  static final int SYNC_RETENTION = 47;
  static final int SYNC_HORIZON = 48;
  static final int SYNC_DEPENDS_ON = 49;
  static final int SYNC_PROVISIONAL = 56;
  static final int SYNC_STOPPING = 57;
  static final int SYNC_BACKLOG = 58;
  static final int SYNC_CATCHING_UP = 40;
  static final int SYNC_REMOVALS = 41;
  static final int ACK_REQUEST = 50;
  static final int ACK = 51;
  static final int RECOVERY_REQUEST = 52;
  static final int RECOVERY_REPORT = 53;
  static final int INDIRECT_ACK_REQUEST = 54;
  static final int FORWARDED_ACKS = 55;

  // The driver uses the kinds 70 and 71 for the records that it relays past the database.

  private WireFormat() {}
}
