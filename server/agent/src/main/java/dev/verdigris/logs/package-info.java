/// Configures which events the node logs, and in which format. The code that emits events uses
/// `System.Logger` and does not depend on this package.
///
/// Start with [LogFilter#parse], then read [Logging]. Filters are immutable, and `Logging` is
/// thread-safe. The filter syntax follows Rust's `tracing-subscriber` 0.3, which Corrosion uses.
@NullMarked
package dev.verdigris.logs;

import org.jspecify.annotations.NullMarked;
