package dev.verdigris.config;

import java.util.List;
import java.util.Optional;

/// Corrosion keys that Verdigris does not need. They are accepted, and the node logs once why they
/// have no effect. `docs/reference/configuration.md` is generated from this list.
///
/// @param keys the paths of the keys; the path of a table covers all keys in it
record IgnoredCorrosionKeys(List<String> keys, String reason) {
  static final List<IgnoredCorrosionKeys> ALL =
      List.of(
          new IgnoredCorrosionKeys(
              List.of("gossip.broadcast.plumtree"),
              "the broadcast tree is computed from round-trip times and has no parameters"),
          new IgnoredCorrosionKeys(
              List.of(
                  "gossip.compression.level",
                  "gossip.compression.dict_dir",
                  "gossip.compression.dict_file"),
              "the compression level is fixed, and dictionaries are not used"),
          new IgnoredCorrosionKeys(
              List.of("gossip.disable_gso"), "segmentation offload is not used"),
          new IgnoredCorrosionKeys(
              List.of(
                  "perf.apply_channel_len",
                  "perf.bcast_channel_len",
                  "perf.changes_channel_len",
                  "perf.clearbuf_channel_len",
                  "perf.empties_channel_len",
                  "perf.foca_channel_len",
                  "perf.notifications_channel_len",
                  "perf.processing_queue_len",
                  "perf.schedule_channel_len",
                  "perf.to_send_channel_len"),
              "queues have fixed limits"),
          new IgnoredCorrosionKeys(
              List.of(
                  "perf.apply_queue_batch_threshold_ratio",
                  "perf.apply_queue_max_batch_size",
                  "perf.apply_queue_min_batch_size",
                  "perf.apply_queue_step_base"),
              "queued changes are merged in batches of a fixed size"),
          new IgnoredCorrosionKeys(
              List.of(
                  "perf.max_sync_backoff", "perf.min_sync_backoff", "perf.partial_retry_backoff"),
              "the sync interval adapts to the versions that are missing"),
          new IgnoredCorrosionKeys(
              List.of("perf.sql_tx_timeout"),
              "the node's own transactions are short; clients set a timeout per request"),
          new IgnoredCorrosionKeys(
              List.of("reaper.check_orphaned_pks"),
              "primary keys are stored with the CRDT metadata of their rows and cannot be"
                  + " orphaned"));

  static Optional<String> reason(String path) {
    return ALL.stream()
        .filter(ignored -> ignored.keys().stream().anyMatch(key -> ConfigSchema.isIn(key, path)))
        .map(IgnoredCorrosionKeys::reason)
        .findFirst();
  }
}
