/// The key-value store behind `/v1/kv`, which is the replicated table `discovery_kv`.
///
/// Start with [KvStore], which any thread may call. Values are read from the table; memory holds
/// only the index of each key.
@NullMarked
package dev.verdigris.discovery.consulapi.kv;

import org.jspecify.annotations.NullMarked;
