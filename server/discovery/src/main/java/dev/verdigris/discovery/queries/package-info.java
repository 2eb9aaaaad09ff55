/// Consul's prepared queries (`docs/design/discovery.md#prepared-queries`), which the Consul API
/// and DNS execute.
///
/// Start with [QueryStore], whose thread `discovery-queries` follows the table and publishes an
/// immutable [QueryIndex].
@NullMarked
package dev.verdigris.discovery.queries;

import org.jspecify.annotations.NullMarked;
